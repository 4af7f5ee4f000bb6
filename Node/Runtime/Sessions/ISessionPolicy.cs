using Wetware.Core;

namespace Wetware.Host.Sessions;

/// <summary>
/// Decides which services a peer or client gets after it has proved its identity. Called at each login and, for nodes, at each frame of
/// gossip, so it must be fast. A node without <see cref="Client.ServiceNames.Peering"/> in its grant is not admitted to the cluster as a
/// node. Safe for concurrent use.
/// </summary>
public interface ISessionPolicy
{
    /// <summary>Returns the granted services of an account.</summary>
    SessionGrant Decide(PeerId account);

    /// <summary>Returns the granted services of an account that has a certificate of the cluster's authority.</summary>
    /// <param name="account">The account.</param>
    /// <param name="roles">The roles in its certificate; empty without a certificate.</param>
    SessionGrant Decide(PeerId account, IReadOnlyList<string> roles) => Decide(account);
}
