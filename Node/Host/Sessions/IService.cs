using Wetware.Client;

namespace Wetware.Host.Sessions;

/// <summary>
/// A service that a node offers to sessions. It creates the part of each session, writes it to the session's message, and ends it.
/// Safe for concurrent use.
/// </summary>
internal interface IService
{
    /// <summary>The name in policies: one of <see cref="ServiceNames"/>.</summary>
    string Name { get; }

    /// <summary>Creates the service's part of a session.</summary>
    /// <param name="session">The session, with the parts of the services before this one.</param>
    IServiceSession Open(SessionOpening session);

    /// <summary>All names in policies, if there are several.</summary>
    IEnumerable<string> Names => [Name];

    /// <summary>Whether a session has a part of this service.</summary>
    bool IsGranted(SessionRights rights) => rights.Includes(Name);
}
