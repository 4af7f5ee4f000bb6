using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Membership;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Processes;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;
using Wetware.Testing;

namespace Wetware.Host.Tests.Admission;

[Simulated]
public sealed class BlobOwnerTests
{
    [Fact]
    [Long]
    public async Task A_client_neither_removes_nor_crowds_out_the_blobs_of_another()
    {
        await using var cluster = new TestCluster(WetwareOptions.Default with { BlobBytesMax = 2 << 20 });
        await using var node = await cluster.StartClosedAsync("one");
        await using var one = await ClosedNodes.ConnectAsync(node, cluster.Identity("owner", "client").File);
        await using var two = await ClosedNodes.ConnectAsync(node, cluster.Identity("other", "client").File);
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

    [Fact]
    public async Task Many_searches_of_one_client_at_a_silent_node_leave_turns_to_others()
    {
        await using var cluster = new TestCluster();
        var (folder, cid) = (new BlockFolder(cluster.Folder, 1 << 20), Cid.Of([1]));
        var silent = new SilentHosts(cluster.Authority.Peer);
        var rights = new SessionRights(cluster.Authority.Peer, SessionGrant.All, "the test");
        var exchange = new BlockExchange(folder, silent, TimeProvider.System);
        using var greedy = BlobStore.Client.Serve(new BlobsServer(folder, exchange, null!, null!, rights));
        using var stop = new CancellationTokenSource();
        var searches = Enumerable.Range(0, 200).Select(_ => BlobClient.BlockAsync(greedy, cid, cid, stop.Token)).ToArray();

        var other = new BlockExchange(folder, new SilentHosts(), TimeProvider.System) { Searches = exchange.Searches };
        await Assert.ThrowsAnyAsync<WetwareException>(() => other.GetAsync(cid, cid, TestContext.Current.CancellationToken));
        Assert.InRange(silent.Asked, 0, searches.Length / 2);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<Exception>(() => Task.WhenAll(searches));
    }

    [Fact]
    public async Task A_client_learns_which_right_it_lacks_to_run_a_blob()
    {
        var store = new BytecodeStore(WetwareOptions.Default.Processes) { ReadBlob = static (_, _, _) => Task.FromResult<byte[]>([1]) };
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(() => store.FindAsync(Cid.Of([1]), readsBlobs: false, default));
        Assert.Contains("'blobs.read'", failure.Message, StringComparison.Ordinal);
    }

    private static Task<Cid> PutAsync(BlobClient blobs, int number) => blobs.CacheAsync(new MemoryStream(new byte[(256 << 10) - number]));

    private sealed class SilentHosts(params PeerId[] peers) : IHosts
    {
        private int _asked;

        public int Asked => Volatile.Read(ref _asked);

        public PeerId Self => PeerId.None;

        public IReadOnlyList<PeerId> List() => peers;

        public IReadOnlySet<string> ListLeaving() => new HashSet<string>();

        public PeerId Resolve(string name) => PeerId.None;

        public Task<RemoteNode> ConnectAsync(PeerId peer)
        {
            Interlocked.Increment(ref _asked);
            return new TaskCompletionSource<RemoteNode>().Task;
        }
    }
}
