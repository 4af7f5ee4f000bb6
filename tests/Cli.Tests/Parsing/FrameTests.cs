using Wetware.Cli.Queues;

namespace Wetware.Cli.Tests.Parsing;

/// <summary>The messages of <c>--framed</c>.</summary>
public sealed class FrameTests
{
    [Fact]
    public async Task Messages_of_any_content_and_size_come_back_unchanged()
    {
        byte[][] messages =
        [
            [],
            [0, 0xff, 13, 10],
            [.. Enumerable.Range(0, 600_000).Select(static i => (byte)i)],
            [10],
            [],
        ];
        Assert.Equal(messages, await ReadAsync([.. messages.SelectMany(static message => Frames.Of(message))]));
    }

    [Theory]
    [InlineData("0000000161000000", "message 2 is incomplete")]
    [InlineData("0000000261", "message 1 is incomplete")]
    [InlineData("68656c6c6f", "Is the input framed?")]
    public async Task A_damaged_stream_is_refused(string hex, string why) =>
        Assert.Contains(
            why,
            (await Assert.ThrowsAsync<CommandException>(() => ReadAsync(Convert.FromHexString(hex)))).Message,
            StringComparison.Ordinal
        );

    private static async Task<byte[][]> ReadAsync(byte[] bytes)
    {
        using var input = new MemoryStream(bytes);
        var stop = TestContext.Current.CancellationToken;
        return await Frames.ReadAsync(input, stop).SelectMany(static arrived => arrived).ToArrayAsync(stop);
    }
}
