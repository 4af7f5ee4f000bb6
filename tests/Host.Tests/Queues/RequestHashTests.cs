using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

public sealed class RequestHashTests
{
    [Fact]
    public void A_message_has_the_same_hash_with_and_without_the_names_of_its_enums()
    {
        var plain = QueueOperation.Enqueue(default, "1"u8.ToArray());
        var other = plain with { Headers = HeaderCodec.Encode(new Dictionary<string, string> { ["a"] = "b" }) };

        Assert.NotEqual(HashOf(plain), HashOf(other));
        Assert.All([plain, other], static one => Assert.Equal(HashOf(one), HashOf(Named(one))));
    }

    [Fact]
    public void Messages_with_the_names_form_a_run_and_lose_them_only_to_fit_a_command()
    {
        QueueOperation[] small = [.. Enumerable.Repeat(Named(QueueOperation.Enqueue(default, new byte[9])), 9)];
        QueueOperation[] large = [.. Enumerable.Repeat(Named(QueueOperation.Enqueue(default, new byte[(1 << 20) - 200])), 9)];
        EnumHeader.MakeRoom(small);
        EnumHeader.MakeRoom(large);

        Assert.Equal(9, RunCodec.CountJoined(small));
        Assert.All(small, static one => Assert.False(EnumHeader.Find(one.Headers).IsEmpty));
        Assert.All(large, static one => Assert.True(one.Headers.IsEmpty));
    }

    private static QueueOperation Named(QueueOperation message) =>
        message with
        {
            Headers = new EnumHeader("E:A,B").AddTo(message.Headers, int.MaxValue),
        };

    private static byte[] HashOf(QueueOperation message)
    {
        using var hash = new RequestHash();
        hash.Add(message);
        return hash.Finish().ToArray();
    }
}
