using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Rpc;

namespace Wetware.Host.Sessions;

/// <summary>A session whose services are being opened, one after another.</summary>
public sealed class SessionContext
{
    private readonly NodeSession _session;

    internal SessionContext(NodeSession session, string? reservedKeys)
    {
        _session = session;
        ReservedKeys = reservedKeys;
    }

    /// <summary>The account that logged in. Its identity has been proved.</summary>
    public PeerId Account => Rights.Account;

    /// <summary>Canceled when the rights of the account have changed.</summary>
    public CancellationToken Revoked => Rights.Changed;

    /// <summary>
    /// Completes when everything that the session has started, through the services that have been opened so far, has ended.
    /// </summary>
    public Task Ended => _session.Ended;

    /// <summary>What the account of the session can do.</summary>
    internal SessionRights Rights => _session.Rights;

    /// <inheritdoc cref="LocalNode.HasTextPeerIds"/>
    internal bool HasTextPeerIds => _session.Node.HasTextPeerIds;

    /// <summary>
    /// The prefix of the reserved (internal) keys that the session can use; null for none. Such a session never leaves the node.
    /// </summary>
    internal string? ReservedKeys { get; }

    /// <summary>Creates a further object of the session, which refuses calls once it is <see cref="Revoked"/>. The caller must dispose it.</summary>
    public Capability Serve(ICapabilityServer server) => Rights.Serve(server);

    /// <summary>
    /// Returns the session with the capabilities of the services that have been opened so far, for use inside the session itself. It does
    /// not keep the session alive. The caller must dispose it.
    /// </summary>
    internal HeldSession Borrow() => HeldSession.Make(_session.WriteBorrowed);
}
