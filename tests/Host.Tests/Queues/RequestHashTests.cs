using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

public sealed class RequestHashTests
{
    [Fact]
    public void A_message_has_the_same_hash_with_and_without_the_names_of_its_enums()
    {
        var plain = HashOf("""{"state":1}"""u8);

        Assert.Equal(plain, HashOf("""{"state":1,"ww:enums":"names"}"""u8));
        Assert.NotEqual(plain, HashOf("""{"state":2,"ww:enums":"names"}"""u8));
    }

    private static byte[] HashOf(ReadOnlySpan<byte> payload)
    {
        using var hash = new RequestHash();
        hash.Add(QueueOperation.Enqueue(default, payload.ToArray()));
        return hash.Finish().ToArray();
    }
}
