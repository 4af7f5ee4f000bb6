using Wetware.Client.Net;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Sessions;

/// <summary>A session whose services are being opened, one after another.</summary>
/// <param name="node">This node.</param>
/// <param name="rights">What the account can do.</param>
/// <param name="describe">Writes the account and its rights into a session.</param>
/// <param name="opened">The parts of the services before this one.</param>
internal sealed class SessionOpening(
    LocalNode node,
    SessionRights rights,
    Action<Session.Account.Builder> describe,
    IReadOnlyList<IServiceSession> opened
)
{
    /// <summary>What the account of the session can do. The objects of the session are made with them.</summary>
    public SessionRights Rights => rights;

    /// <inheritdoc cref="LocalNode.HasTextPeerIds"/>
    public bool HasTextPeerIds => node.HasTextPeerIds;

    /// <summary>The start of the reserved keys that the session can use; null for none. Such a session never leaves the node.</summary>
    public string? ReservedKeys { get; init; }

    /// <summary>Completes when everything that the session started through the earlier services has ended.</summary>
    public Task Ended => Task.WhenAll(opened.Select(static part => part.Ended));

    /// <summary>
    /// Returns the session with the parts of the earlier services, for use inside the session itself. It does not keep the session alive.
    /// The caller must dispose it.
    /// </summary>
    public HeldSession Borrow() => HeldSession.Make(Bind);

    private void Bind(Session.Builder wire)
    {
        node.Write(wire.InitLocal());
        describe(wire.InitAccount());
        foreach (var part in opened)
        {
            part.Bind(wire, isOwner: false);
        }
    }
}
