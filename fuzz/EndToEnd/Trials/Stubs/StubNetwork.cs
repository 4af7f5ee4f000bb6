using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Host.Consensus;
using Wetware.Host.Platform.Net;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Trial;

namespace Wetware.Fuzz.EndToEnd.Trials.Stubs;

/// <summary>Connects the production dialer to stub nodes in memory, and records their calls.</summary>
internal sealed class StubNetwork : IConnectionSecurity
{
    private readonly Dictionary<int, StubNode> _nodes = [];

    public Dialer Dialer => field ??= new(PeerKey.Create(), "trial", this, Seconds(5));

    public PeerPool Pool => field ??= new(Dialer, TimeProvider.System, NullLogger.Instance);

    /// <summary>The loop of node 1, which is not started.</summary>
    public RaftLoop Loop =>
        field ??= new(
            new(1),
            Seconds(60),
            new StubOutputs(),
            TimeProvider.System,
            new(NullLogger.Instance, TimeProvider.System),
            NullLogger.Instance
        );

    public List<(StubCall Call, int Node, double Time)> Calls { get; } = [];

    /// <summary>The node of each open connection.</summary>
    public IEnumerable<int> Connected => _nodes.SelectMany(static one => Enumerable.Repeat(one.Key, one.Value.Connections));

    public StubNode this[int number] => _nodes.TryGetValue(number, out var node) ? node : _nodes[number] = new(this, number);

    public static (PeerId Peer, IReadOnlyList<Multiaddr> Addresses)? Find(NodeId node) =>
        (PeerOf(NumberOf(node)), [AddressOf(NumberOf(node))]);

    /// <summary>Returns, in order, the nodes that have received this kind of call since it was last taken.</summary>
    public int[] Take(StubCall call)
    {
        int[] nodes = [.. from one in Calls where one.Call == call select one.Node];
        Calls.RemoveAll(one => one.Call == call);
        return nodes;
    }

    public double[] Intervals(StubCall call, int node)
    {
        var calls = Calls.FindAll(one => one.Call == call && one.Node == node);
        return [.. calls.Zip(calls.Skip(1), static (one, next) => next.Time - one.Time)];
    }

    public Task<PeerConnection> ConnectAsync(EndPoint endPoint, PeerId expected, CancellationToken cancellationToken) =>
        Task.FromResult(new PeerConnection(this[((IPEndPoint)endPoint).Port].Accept(), PeerId.None, ChannelBinding.None));

    public Task<PeerConnection> ConnectAsync(Stream stream, string name, PeerId expected, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task<PeerConnection> AcceptAsync(Socket socket, CancellationToken cancellationToken) => throw new NotSupportedException();

    void IDisposable.Dispose() => _nodes.Values.ToList().ForEach(static node => node.Kill());
}
