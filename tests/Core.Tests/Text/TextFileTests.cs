using System.Text;
using Wetware.Core.Files;

namespace Wetware.Core.Tests.Text;

public sealed class TextFileTests
{
    private const string Content = "a = \"gr\u00fc\u00df \U0001F600\"\n\nb = 2\n";

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    [InlineData("utf-32BE")]
    public void Every_encoding_and_line_end_gives_the_same_text(string name)
    {
        string[] marks = name == "utf-8" ? ["", "\ufeff"] : ["\ufeff"];
        foreach (var (mark, end) in from mark in marks from end in new[] { "\n", "\r\n", "\r" } select (mark, end))
        {
            var bytes = Encoding.GetEncoding(name).GetBytes(mark + Content.ReplaceLineEndings(end));
            Assert.Equal(Content, TextFile.Read(new MemoryStream(bytes), "f", bytes.Length));
            Assert.Equal(Content.Split('\n')[..^1], TextFile.Lines(new Trickle(bytes), "f", 100));
        }
    }

    [Theory]
    [InlineData("610a67fc0a", "f:2: the line is not valid UTF-8")]
    [InlineData("61c3", "f:1: the line is not valid UTF-8")]
    [InlineData("fffe610000d86100", "is not valid UTF-16")]
    [InlineData("fffe610062", "is not valid UTF-16")]
    [InlineData("efbbbf61fc", "f:1: the line is not valid UTF-8")]
    [InlineData("fffe00000000110061000000", "is not valid UTF-32")]
    [InlineData("61000a00", "f:1: a zero byte is not text; save the file as UTF-8")]
    [InlineData("61620063", "a zero byte is not text")]
    public void Bytes_that_cannot_be_decoded_are_refused(string hex, string why)
    {
        var bytes = Convert.FromHexString(hex);
        Assert.Contains(
            why,
            Assert.Throws<IOException>(() => TextFile.Read(new MemoryStream(bytes), "f", 100)).Message,
            StringComparison.Ordinal
        );
        Assert.Contains(
            why,
            Assert.Throws<IOException>(() => TextFile.Lines(new Trickle(bytes), "f", 100).ToList()).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Concatenated_files_lose_their_marks_and_keep_a_replacement_character() =>
        Assert.Equal("a\n\nb\ufffd", TextFile.Read(new MemoryStream("\ufeffa\r\n\ufeff\r\n\ufeffb\ufffd"u8.ToArray()), "f", 100));

    [Fact]
    public void An_input_is_read_only_up_to_its_limit()
    {
        using var input = new MemoryStream([.. Enumerable.Repeat((byte)'a', 1 << 20)]);
        Assert.Equal("f is larger than the limit of 1KiB", Assert.Throws<IOException>(() => TextFile.Read(input, "f", 1024)).Message);
        Assert.True(input.Position < input.Length / 10);
        Assert.StartsWith(
            "f:1: the line is longer",
            Assert.Throws<IOException>(() => TextFile.Lines(input, "f", 1024).ToList()).Message,
            StringComparison.Ordinal
        );
    }

    /// <summary>Returns one byte at a time after the first four, as a pipe can.</summary>
    private sealed class Trickle(byte[] bytes) : MemoryStream(bytes)
    {
        public override int Read(byte[] buffer, int offset, int count) => base.Read(buffer, offset, Position == 0 ? 4 : 1);
    }
}
