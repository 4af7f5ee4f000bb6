using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Membership;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Anchors;

/// <summary>
/// What one session, the owner, can reach through anchors: the registers (named slots for data or a capability) of all nodes, and further
/// sessions with those nodes. The further sessions are restricted to the owner's services. There is one per node, so that all programs
/// started on that node share one budget. They end once the owner has ended, and so have the programs that it started on this node.
/// Reference-counted. Safe for concurrent use.
/// </summary>
internal sealed class AnchorScope : IDisposable
{
    private readonly HeldSession _own;
    private readonly Lazy<AnchorTree> _tree;
    private readonly SemaphoreSlim _gate = new(1);
    private readonly Dictionary<PeerId, RemoteSession> _sessions = [];
    private int _users;
    private bool _isOver;

    private AnchorScope(IHosts hosts, Lazy<AnchorTree> tree, SessionContext session)
    {
        Hosts = hosts;
        _tree = tree;
        _own = session.Borrow();
        Rights = session.Rights;
    }

    /// <summary>The nodes of the cluster.</summary>
    public IHosts Hosts { get; }

    /// <summary>The registers of this node.</summary>
    public AnchorTree Tree => _tree.Value;

    /// <summary>The rights of the owning session.</summary>
    public SessionRights Rights { get; }

    /// <summary>Creates the root anchor for a new session. The caller must dispose it.</summary>
    /// <param name="hosts">The nodes of the cluster.</param>
    /// <param name="tree">The registers of this node.</param>
    /// <param name="session">The session that receives the root.</param>
    public static ClusterAnchorServer NewRoot(IHosts hosts, Lazy<AnchorTree> tree, SessionContext session)
    {
        var scope = new AnchorScope(hosts, tree, session);
        var root = new ClusterAnchorServer(scope);
        var ended = session.Ended;
        if (!ended.IsCompleted)
        {
            _ = scope.Use().EndAsync(ended);
        }

        return root;
    }

    public Anchor.Client ServeRoot() => Rights.Serve<Anchor.Client>(new ClusterAnchorServer(this));

    public AnchorScope Use()
    {
        Invariant.Check(Interlocked.Increment(ref _users) > 0);
        return this;
    }

    /// <summary>Releases a reference. The last release frees everything.</summary>
    public void Dispose()
    {
        var left = Interlocked.Decrement(ref _users);
        Invariant.Check(left >= 0);
        if (left == 0)
        {
            DropSessions();
            _own.Dispose();
            _gate.Dispose();
        }
    }

    /// <summary>
    /// Writes the capabilities of the session with <c>peer</c> to an RPC message. For this node, that is the owning session.
    /// </summary>
    /// <exception cref="RpcException">The node cannot be reached.</exception>
    public async Task WriteSessionAsync(PeerId peer, Func<Session.Builder> wire, CancellationToken cancellationToken)
    {
        using var root = ServeRoot();
        if (peer == Hosts.Self)
        {
            var own = wire();
            _own.WriteTo(own);
            own.SetAnchor(root);
            SessionParts.Keep(own, Rights.Includes);
            return;
        }

        await UseSessionAsync(peer, session => session.Write(wire(), Rights, root), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the root anchor of another node, with the rights that the account has there. The caller must dispose it.</summary>
    /// <exception cref="RpcException">The node cannot be reached, or does not grant anchors.</exception>
    public async Task<Anchor.Client> RootOfAsync(PeerId peer, CancellationToken cancellationToken)
    {
        var root = default(Anchor.Client);
        await UseSessionAsync(peer, session => root = session.Anchor.AddRef(), cancellationToken).ConfigureAwait(false);
        return root.Capability.IsNull ? throw new WetwareException(FailureReason.Denied, $"node {peer} does not grant anchors") : root;
    }

    /// <summary>Passes the session with another node to <c>use</c>. Opens that session first if the current connection has none.</summary>
    private async Task UseSessionAsync(PeerId peer, Action<RemoteSession> use, CancellationToken cancellationToken)
    {
        var remote = await ConnectAsync(peer).ConfigureAwait(false);
        await _gate.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_isOver)
            {
                throw new WetwareException(FailureReason.Closed, "the session has ended");
            }

            if (!_sessions.TryGetValue(peer, out var known) || !ReferenceEquals(known.Remote, remote))
            {
                var session = await remote.NewSessionAsync(Request(), cancellationToken).ConfigureAwait(false);
                known?.Dispose();
                _sessions[peer] = known = new RemoteSession(remote, session);
            }

            use(known);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>
    /// The session request for another node. It carries the account and its restrictions; that node decides the rights itself.
    /// </summary>
    private SessionRequest Request() =>
        Rights.Account == Hosts.Self
            ? SessionRequest.Own with
            {
                Grants = Rights.PartTexts,
            }
            : new SessionRequest(Rights.Account, Rights.Certificate?.Bytes ?? default, Rights.PartTexts);

    private async Task EndAsync(Task ended)
    {
        await ended.ConfigureAwait(false);
        await _gate.WaitAsync().ConfigureAwait(false);
        Invariant.Check(!_isOver);
        _isOver = true;
        DropSessions();
        _gate.Release();
        Dispose();
    }

    private void DropSessions()
    {
        foreach (var session in _sessions.Values)
        {
            session.Dispose();
        }

        _sessions.Clear();
    }

    /// <exception cref="RpcException">The node cannot be reached.</exception>
    private async Task<RemoteNode> ConnectAsync(PeerId peer)
    {
        try
        {
            return await Hosts.ConnectAsync(peer).ConfigureAwait(false);
        }
        catch (WetwareException failure)
        {
            throw new RpcException(RpcErrorType.Disconnected, failure.Message);
        }
    }
}
