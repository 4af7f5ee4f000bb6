using Wetware.Client;

namespace Wetware.Host.Sessions;

/// <summary>
/// A service that a node offers to sessions. The queues, the modules and <see cref="IWetwareService"/> are all served through it. Safe for
/// concurrent use.
/// </summary>
public interface ISessionService
{
    /// <summary>
    /// The name by which policies grant it. A service with one of the <see cref="ServiceNames"/> backs the matching property of a
    /// <see cref="WetwareSession"/>. Clients get any other with <see cref="WetwareSession.GetService{TClient}(string)"/>.
    /// </summary>
    string Name { get; }

    /// <summary>Whether it opens after the other services of a session, because it needs <see cref="SessionContext.Ended"/>.</summary>
    bool OpensLast => false;

    /// <summary>
    /// Creates the service's object for a session that is granted the service. It is called during a login, and must not block.
    /// </summary>
    SessionPart Open(SessionContext session);
}
