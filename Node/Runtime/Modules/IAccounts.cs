using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Host.Modules;

/// <summary>Lets a module act for an account (the peer id of a client or node) that is not connected. Valid once the module runs.</summary>
internal interface IAccounts
{
    /// <summary>The certificate of this node; empty if it has none.</summary>
    ReadOnlyMemory<byte> OwnCertificate { get; }

    /// <summary>
    /// Brings this node's copy of the revocations, the certificates and the policy up to date, which needs a quorum. A node that has just
    /// started may have missed changes to them.
    /// </summary>
    Task RefreshAsync();

    /// <summary>Returns the current rights of the owner of stored work; see <c>ClusterAdmission.Adopts</c>.</summary>
    /// <exception cref="WetwareException">The account is not admitted, or has no rights.</exception>
    Task<SessionRights> AdmitOwnerAsync(PeerId account, ReadOnlyMemory<byte> certificate);

    /// <summary>Opens a session. The caller must dispose it.</summary>
    HeldSession OpenSession(SessionRights rights);
}
