using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Host.Modules;

/// <summary>Lets a module act for an account (the peer id of a client or node) that is not connected. Valid once the module runs.</summary>
internal interface IAccounts
{
    /// <summary>The certificate of this node; empty if it has none.</summary>
    ReadOnlyMemory<byte> OwnCertificate { get; }

    /// <summary>Learns the revocations, the certificates and the policy from a majority. A node that has just started may have missed some.</summary>
    Task RefreshAsync();

    /// <summary>Returns the current rights of an account.</summary>
    /// <exception cref="WetwareException">It is not admitted, or has no rights.</exception>
    Task<SessionRights> AdmitAsync(PeerId account, ReadOnlyMemory<byte> certificate);

    /// <summary>Opens a session. The caller must dispose it.</summary>
    HeldSession OpenSession(SessionRights rights);
}
