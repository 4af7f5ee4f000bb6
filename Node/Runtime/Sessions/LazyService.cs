using Wetware.Client;
using Wetware.Rpc;

namespace Wetware.Host.Sessions;

/// <summary>
/// A service that gives each session one object, which is created at its first call. So a node loads no code for a service that nobody uses.
/// </summary>
/// <param name="name">One of <see cref="ServiceNames"/>.</param>
/// <param name="create">Creates the object of a session.</param>
internal sealed class LazyService(string name, Func<SessionContext, ICapabilityServer> create) : ISessionService
{
    public string Name => name;

    /// <summary>Returns a service whose sessions share a state, which is created at the first call of any of them.</summary>
    public static LazyService Of<TShared>(string name, Func<TShared> share, Func<TShared, SessionContext, ICapabilityServer> create)
        where TShared : class
    {
        var shared = new Lazy<object>(share);
        return new(name, session => create((TShared)shared.Value, session));
    }

    public SessionPart Open(SessionContext session) => new(new LazyServer(() => create(session)));
}
