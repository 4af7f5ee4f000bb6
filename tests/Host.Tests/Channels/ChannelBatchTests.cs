using System.Text;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Host.Tests.Channels;

/// <summary>The calls that carry several values of a channel.</summary>
public sealed class ChannelBatchTests : ChannelLab
{
    private static readonly byte[][] s_values = [.. Enumerable.Range(0, 10).Select(static i => Text($"{i}"))];

    [Fact]
    public async Task A_call_sends_as_many_as_the_buffer_takes_and_waits_only_for_its_first()
    {
        var (live, sender, receiver) = Make(4);
        Assert.Equal(4, await sender.SendLeadingAsync(s_values, Limit));
        var waiting = sender.SendLeadingAsync(s_values.AsMemory(4), Limit);
        await UntilAsync(() => live.WaitingSends == 1);

        Assert.Equal(["0", "1", "2"], await ReceiveAsync(receiver, 3));
        Assert.Equal(1, await waiting);
        Assert.Equal(["3", "4"], await ReceiveAsync(receiver, 100));
    }

    [Fact]
    public async Task No_value_passes_one_that_is_refused()
    {
        var (_, sender, receiver) = Make(100);
        byte[][] values = [Text("a"), Text("b"), new byte[1 << 20], Text("c")];
        Assert.Equal(2, await sender.SendLeadingAsync(values, Limit));
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => sender.SendLeadingAsync(values.AsMemory(2), Limit));
        Assert.Equal(FailureReason.TooLarge, refusal.Reason);
        Assert.Equal(["a", "b"], await ReceiveAsync(receiver, 100));

        await sender.CloseAsync(Limit);
        await Assert.ThrowsAsync<RemoteChannelClosedException>(() => sender.SendLeadingAsync(s_values, Limit));
    }

    [Fact]
    public async Task A_receive_stops_before_a_capability_and_before_too_many_bytes()
    {
        var (_, sender, receiver) = Make(100);
        await sender.SendLeadingAsync(s_values.AsMemory(0, 2), Limit);
        await sender.SendAsync(sender.Capability, Limit);
        await sender.SendLeadingAsync(new[] { new byte[40_000], new byte[40_000] }, Limit);

        Assert.Equal(["0", "1"], await ReceiveAsync(receiver, 100));
        var mixed = await receiver.ReceiveSomeAsync(100, Limit);
        Assert.Equal([(true, 0), (false, 40_000)], mixed.Select(static item => (item.Capability is not null, item.Data.Length)));
        mixed.ForEach(static item => item.Dispose());
        Assert.Single(await ReceiveAsync(receiver, 100));
    }

    private static async Task<List<string>> ReceiveAsync(RemoteChannel channel, uint most) =>
        (await channel.ReceiveSomeAsync(most, Limit)).ConvertAll(static item => Encoding.UTF8.GetString(item.Data.Span));
}
