using Wetware.Client;
using Wetware.Core;
using Wetware.Rpc;

namespace Wetware.Host.Sessions;

/// <summary>
/// A service of the application that embeds a node. It is granted to sessions by its name, like the services that every node has. Clients
/// get it with <see cref="WetwareSession.GetService{TClient}(string)"/>. Safe for concurrent use.
/// </summary>
public interface IWetwareService
{
    /// <summary>The name for policies and clients. Not one of <see cref="ServiceNames"/>.</summary>
    string Name { get; }

    /// <summary>Creates the capability for one session. Called once per session.</summary>
    /// <param name="account">The account that logged in. Its identity has been proved.</param>
    /// <returns>The capability. The node disposes it. The server behind it is disposed when the last reference is released.</returns>
    Capability Open(PeerId account);
}
