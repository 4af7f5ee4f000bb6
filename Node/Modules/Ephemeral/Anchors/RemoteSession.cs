using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Anchors;

/// <summary>
/// A session with another node, opened on behalf of a session with this node. Disposing it ends the programs that were started through it,
/// even if others have references to its executor (the capability that starts programs).
/// </summary>
internal sealed class RemoteSession : IDisposable
{
    private readonly HeldSession _session;
    private readonly RevocableCapability? _executor;

    /// <param name="remote">The connection of the session.</param>
    /// <param name="session">The session with the other node. This object takes ownership of it.</param>
    public RemoteSession(RemoteNode remote, HeldSession session)
    {
        Remote = remote;
        _session = session;
        var executor = session.Wire.Executor.Capability;
        _executor = executor.IsNull ? null : new RevocableCapability(executor);
    }

    public RemoteNode Remote { get; }

    /// <summary>The root of the other node's tree of anchors (named slots in memory). Borrowed.</summary>
    public Anchor.Client Anchor => _session.Wire.Anchor;

    /// <summary>
    /// Writes the session's capabilities to an RPC message, leaving out the services that <c>rights</c> does not include.
    /// </summary>
    public void Write(Session.Builder wire, SessionRights rights, Anchor.Client anchor)
    {
        _session.WriteTo(wire);
        wire.SetExecutor(_executor is null ? default : new Executor.Client(_executor.Capability));
        wire.SetAnchor(anchor);
        SessionParts.Keep(wire, rights.Includes);
    }

    public void Dispose()
    {
        _executor?.Revoke("the executor's session has ended");
        _executor?.Dispose();
        _session.Dispose();
    }
}
