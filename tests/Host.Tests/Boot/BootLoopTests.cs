using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Host.Membership.Boot;
using Wetware.Host.Platform.Loops;
using Wetware.Membership.Boot;

namespace Wetware.Host.Tests.Boot;

/// <summary>Searches for peers over the real loopback interface.</summary>
[Long]
public sealed class BootLoopTests : IDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);
    private static readonly WetwareClientOptions s_client = WetwareClientOptions.Default with { Timeout = s_patience };
    private static readonly Multiaddr s_address = Multiaddr.Parse("/ip4/127.0.0.1/tcp/4242");
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;
    private readonly int _port = Fuzz.Processes.Ports.Take();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private string Group => $"/ip4/228.8.8.8/udp/{_port}/multicast/lo";

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("")]
    [InlineData("/survey")]
    public async Task A_node_that_advertises_in_a_group_is_found_there(string suffix)
    {
        await using var answering = Start(PeerKey.Create(), "ww", answers: true, Group);
        answering.Advertise([s_address]);
        await using var watch = BootWatch.WatchAsync(Group, null, Limit).GetAsyncEnumerator(Limit);
        var first = watch.MoveNextAsync();
        var found = await BootFinder.FindAsync([Group + suffix], s_client, Limit);
        Assert.StartsWith(s_address.ToString() + "/p2p/Qm", found[0], StringComparison.Ordinal);
        Assert.True(await first);
        Assert.Equal(BootPacketKind.Survey, watch.Current.Packet!.Kind);
        Assert.InRange(watch.Current.Bytes, 150, Wetware.Membership.Limits.BootDatagramBytesMax);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_watcher_that_asks_sees_a_running_node(bool isNetwork)
    {
        var target = isNetwork ? $"/ip4/127.0.0.0/udp/{_port}/cidr/29" : Group;
        await using var answering = Start(PeerKey.Create(), "ww", answers: true, target);
        answering.Advertise([s_address]);
        var seen = BootWatch
            .WatchAsync(target, s_client, Limit)
            .AnyAsync(sighting => sighting.Packet?.Kind == BootPacketKind.Response, Limit);
        Assert.True(await seen.AsTask().WaitAsync(TimeSpan.FromMinutes(1), Limit));
    }

    [Fact]
    public async Task A_crawl_finds_nodes_at_the_port_of_any_address()
    {
        var target = $"/ip4/127.0.0.0/udp/{_port}/cidr/29";
        await using var answering = Start(PeerKey.Create(), "ww", answers: true, target);
        answering.Advertise([s_address]);
        Assert.NotEmpty(await BootFinder.FindAsync([target], s_client, Limit));
    }

    [Fact]
    public async Task Nodes_of_other_namespaces_are_not_found()
    {
        await using var answering = Start(PeerKey.Create(), "other", answers: true, Group);
        answering.Advertise([s_address]);
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(() =>
            BootFinder.FindAsync([Group], s_client with { Timeout = TimeSpan.FromSeconds(1) }, Limit)
        );
        Assert.Contains("no node of namespace 'ww' answered within 1 s", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Own_forged_oversized_and_foreign_answers_are_ignored_and_the_true_one_is_taken()
    {
        using var self = PeerKey.Create();
        using var stranger = PeerKey.Create();
        using var codec = new BootCodec();
        await using var searching = Start(PeerKey.FromPem(self.ToPem()), "ww", answers: false, Group);
        byte[] Response(PeerKey key, string ns, int port) =>
            codec.Seal(
                key,
                new BootPacket(BootPacketKind.Response, ns, key.Peer, 0, [Multiaddr.Parse($"/ip4/127.0.0.1/tcp/{port}").Bytes.ToArray()])
            );
        var forged = Response(stranger, "ww", 1);
        forged[^1] ^= 1;
        using var socket = BootSocket.Open(Parse(Group), answers: true, network: new(), TimeProvider.System);
        foreach (var datagram in new[] { forged, Response(self, "ww", 2), Response(stranger, "other", 3), new byte[3_000], [] })
        {
            socket.Send(datagram, socket.Group!);
        }

        // The valid response may be lost like any datagram, so it is sent until it is received.
        var met = searching.MeetAsync(Limit);
        while (!met.IsCompleted)
        {
            socket.Send(Response(stranger, "ww", 4), socket.Group!);
            await Task.WhenAny(met, Task.Delay(100, Limit));
        }

        await met;
        Assert.Equal([$"/ip4/127.0.0.1/tcp/4/p2p/{stranger.Peer}"], searching.Found.Select(address => address.ToString()));
    }

    [Fact]
    public async Task Three_nodes_that_know_only_where_to_search_form_one_cluster()
    {
        var starting = Enumerable
            .Range(1, 3)
            .Select(i =>
                WetwareNode.StartAsync(
                    WetwareOptions.Default with
                    {
                        DataFolder = Path.Combine(_folder, $"{i}"),
                        Discover = [Group],
                    },
                    cancellationToken: Limit
                )
            )
            .ToArray();
        var nodes = await Task.WhenAll(starting);
        try
        {
            foreach (var node in nodes)
            {
                await UntilVotersAsync(node, 3);
            }

            // A node also answers at the port of its gossip.
            Assert.True(nodes[0].Addresses[0].TryFind(MultiaddrProtocol.Tcp, out var tcp));
            var found = await BootFinder.FindAsync([$"/ip4/127.0.0.1/udp/{tcp.Port}"], s_client, Limit);
            Assert.Contains(nodes[0].Addresses[0].ToString(), found);
        }
        finally
        {
            foreach (var node in nodes)
            {
                await node.DisposeAsync();
            }
        }
    }

    [Theory]
    [InlineData("/ip4/127.0.0.1/udp/1/multicast/lo", "not a multicast addr")]
    [InlineData("nonsense", "write host:port")]
    public async Task An_invalid_target_is_reported(string target, string why)
    {
        var failure = await Assert.ThrowsAsync<WetwareOptionsException>(() => BootFinder.FindAsync([target], s_client, Limit));
        Assert.Contains(target, failure.Message, StringComparison.Ordinal);
        Assert.Contains(why, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_interface_is_reported_with_the_existing_ones()
    {
        // Opening the socket sends nothing, so the test causes no traffic even if the interface is wrongly accepted.
        var failure = Assert.ThrowsAny<WetwareException>(() =>
            BootSocket.Open(Parse(Group.Replace("/lo", "/nosuch")), answers: false, network: new(), TimeProvider.System)
        );
        Assert.Contains("no network interface 'nosuch'; there are lo", failure.Message, StringComparison.Ordinal);
    }

    private static BootLoop Start(PeerKey key, string ns, bool answers, string target)
    {
        var loop = new BootLoop(
            key,
            ns,
            seed: 1,
            IAdmission.Open,
            new JobSupervisor(NullLogger.Instance, TimeProvider.System),
            NullLogger.Instance
        );
        loop.Add(Parse(target), answers);
        loop.Start(static () => true);
        return loop;
    }

    private static BootTarget Parse(string text) =>
        BootTarget.TryParse(text, out var target, out var error) ? target : throw new InvalidOperationException(error);

    private static async Task UntilVotersAsync(WetwareNode node, int count)
    {
        for (var changed = node.GroupsChanged; node.Groups[0].Voters.Length != count; changed = node.GroupsChanged)
        {
            await changed.WaitAsync(s_patience, Limit);
        }
    }
}
