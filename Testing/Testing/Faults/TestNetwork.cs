using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using Wetware.Client.Net;

namespace Wetware.Testing.Faults;

/// <summary>
/// The links between the nodes of a test cluster, and from its clients to them. Nodes are known by their ports. As in a real network, a cut
/// link drops datagrams and stalls connections, without an error. Safe for concurrent use.
/// </summary>
internal sealed class TestNetwork
{
    /// <summary>Stands for all clients, and for addresses outside the cluster. No partition separates them from a node.</summary>
    public const int Outside = -1;

    private readonly Lock _lock = new();
    private readonly Dictionary<int, int> _nodesByPort = [];
    private readonly HashSet<int> _paused = [];
    private readonly HashSet<int> _dead = [];
    private readonly HashSet<LinkStream> _streams = [];
    private HashSet<int> _apart = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The network as a node or the clients see it.</summary>
    public INetwork Of(int node) => new View(this, node);

    public void Add(int node, int port) => Change(() => _nodesByPort[port] = node);

    /// <summary>Separates some nodes from the others, in place of any earlier partition.</summary>
    public void Partition(IEnumerable<int> apart) => Change(() => _apart = [.. apart]);

    public void SetPaused(int node, bool isPaused) => Change(() => _ = isPaused ? _paused.Add(node) : _paused.Remove(node));

    /// <summary>Breaks the connections of a node, and refuses new ones until <see cref="Revive"/>.</summary>
    public void Kill(int node)
    {
        LinkStream[] broken = [];
        Change(() =>
        {
            _dead.Add(node);
            broken = [.. _streams.Where(stream => stream.From == node || stream.To == node)];
        });
        Array.ForEach(broken, static stream => stream.Dispose());
    }

    public void Revive(int node) => Change(() => _dead.Remove(node));

    /// <summary>Whether a node can exchange data with another one now.</summary>
    public bool IsOpen(int from, int to)
    {
        lock (_lock)
        {
            return !IsDead(from, to) && !IsCut(from, to);
        }
    }

    /// <summary>Waits while a link is cut.</summary>
    /// <exception cref="SocketException">One end is dead.</exception>
    public async ValueTask PassAsync(int from, int to, CancellationToken cancellationToken)
    {
        while (Obstacle() is { } changed)
        {
            await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        [SuppressMessage("Usage", "MA0022", Justification = "Null means that there is nothing to wait for.")]
        Task? Obstacle()
        {
            lock (_lock)
            {
                return IsDead(from, to) ? throw new SocketException((int)SocketError.ConnectionRefused)
                    : IsCut(from, to) ? _changed.Task
                    : null;
            }
        }
    }

    public void Forget(LinkStream stream)
    {
        lock (_lock)
        {
            _streams.Remove(stream);
        }
    }

    private bool IsDead(int from, int to) => _dead.Contains(from) || _dead.Contains(to);

    private bool IsCut(int from, int to) =>
        _paused.Contains(from)
        || _paused.Contains(to)
        || (from != Outside && to != Outside && _apart.Contains(from) != _apart.Contains(to));

    private int NodeAt(EndPoint endPoint)
    {
        lock (_lock)
        {
            return endPoint is IPEndPoint address ? _nodesByPort.GetValueOrDefault(address.Port, Outside) : Outside;
        }
    }

    private void Change(Action change)
    {
        lock (_lock)
        {
            change();
            _changed.SetResult();
            _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    private async Task<Stream> ConnectAsync(int from, EndPoint endPoint, CancellationToken cancellationToken)
    {
        var to = NodeAt(endPoint);
        await PassAsync(from, to, cancellationToken).ConfigureAwait(false);
        var socket =
            endPoint is UnixDomainSocketEndPoint
                ? new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
                : new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(endPoint, cancellationToken).ConfigureAwait(false);
            var stream = new LinkStream(this, from, to, socket);
            lock (_lock)
            {
                _streams.Add(stream);
            }

            return stream;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private sealed class View(TestNetwork network, int from) : INetwork
    {
        public Task<Stream> ConnectAsync(EndPoint endPoint, CancellationToken cancellationToken) =>
            network.ConnectAsync(from, endPoint, cancellationToken);

        public bool Reaches(EndPoint endPoint) => network.IsOpen(from, network.NodeAt(endPoint));
    }
}
