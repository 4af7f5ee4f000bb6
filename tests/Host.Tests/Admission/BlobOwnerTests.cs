using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Host.Tests.Admission;

public sealed class BlobOwnerTests
{
    [Fact]
    public async Task A_client_neither_removes_nor_crowds_out_the_blobs_of_another()
    {
        using var cluster = new ClosedCluster { Options = WetwareOptions.Default with { BlobBytesMax = 2 << 20 } };
        await using var node = await cluster.StartAsync("one");
        await using var one = await ClosedCluster.ConnectAsync(node, cluster.Identity("owner", "client").File);
        await using var two = await ClosedCluster.ConnectAsync(node, cluster.Identity("other", "client").File);
        var (owner, other) = (one.Session.Blobs, two.Session.Blobs);
        var cid = await PutAsync(owner, 0);
        Assert.False(await other.RemoveAsync(cid));
        for (var i = 1; i < 12; i++)
        {
            await PutAsync(other, i);
        }

        await owner.PinAsync(cid, 3);
        Assert.Equal(FailureReason.Denied, (await Assert.ThrowsAnyAsync<WetwareException>(() => other.RemoveAsync(cid))).Reason);
        await other.PinAsync(cid, 1);
        Assert.True(await other.RemoveAsync(cid));
        Assert.Equal(3, Assert.Single(await owner.ListAsync()).Replicas);
        await owner.GetAsync(cid, Stream.Null);

        var pins = Enumerable.Range(20, 6).Select(async i => await other.PinAsync(await PutAsync(other, i), 1)).ToArray();
        Assert.Equal(FailureReason.Exhausted, (await Assert.ThrowsAnyAsync<WetwareException>(() => Task.WhenAll(pins))).Reason);
        Assert.Equal(4, pins.Count(static pin => pin.IsCompletedSuccessfully));
        await owner.PinAsync(await PutAsync(owner, 30), 1);
        Assert.True(await node.Session.Blobs.RemoveAsync(cid));
    }

    private static Task<Cid> PutAsync(BlobClient blobs, int number) => blobs.PutAsync(new MemoryStream(new byte[(256 << 10) - number]));
}
