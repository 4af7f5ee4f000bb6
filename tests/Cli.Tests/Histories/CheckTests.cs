using System.Text;
using Wetware.Cli.Tests.Programs;
using Wetware.Core.Files;
using Wetware.Linearizability;

namespace Wetware.Cli.Tests.Histories;

/// <summary><c>ww check</c> has an exit code for each verdict, and another for bad input.</summary>
public sealed class CheckTests
{
    private const string Start = "0 :invoke :write 1\n1 :invoke :write 2\n0 :ok :write 1\n1 :ok :write 2\n0 :invoke :read nil\n";

    [Theory]
    [InlineData("utf-8", "\uFEFF")]
    [InlineData("utf-16", "\uFEFF")]
    [InlineData("utf-16BE", "\uFEFF")]
    [InlineData("utf-32", "\uFEFF")]
    public void A_history_can_have_any_Unicode_encoding(string encoding, string mark)
    {
        var lines = string.Concat(Enumerable.Repeat("0 :invoke :write \"\u20ac\"\r\n0 :ok :write \"\u20ac\"\r\n", 1_000));
        using var text = new TextFileReader(new MemoryStream(Encoding.GetEncoding(encoding).GetBytes(mark + lines)), "history");
        Assert.Equal(1_999, HistoryFile.Read(text).LineOf(999));
    }

    [Theory]
    [InlineData("0 :ok :read 1", "1GiB", 0, "linearizable: 3 operations")]
    [InlineData("0 :ok :read nil", "1GiB", 1, "line 5, client 0")]
    [InlineData("0 :ok :read \"\u00ff\"", "1GiB", 2, "history:6: the line is not valid UTF-8")]
    [InlineData("0 :ok :read 1", "1", 6, "memory budget")]
    public async Task The_exit_code_is_the_verdict(string last, string memory, int code, string text)
    {
        var folder = Directory.CreateTempSubdirectory("ww-check-");
        try
        {
            var (history, page) = (Path.Combine(folder.FullName, "history"), Path.Combine(folder.FullName, "page.html"));
            await File.WriteAllTextAsync(history, Start + last, Encoding.Latin1);
            var ended = await Ww.RunAsync("check", history, "--model", "register", "--memory-limit", memory, "--html", page);
            Assert.Equal(code, ended.Code);
            Assert.Contains(text, ended.Output + ended.Error, StringComparison.Ordinal);
            Assert.Equal(code != 2, File.Exists(page));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
