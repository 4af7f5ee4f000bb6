using Wetware.Rpc;

namespace Wetware.Host.Sessions;

/// <summary>What a service gives to one session. Its objects refuse calls once the rights of the account have changed.</summary>
/// <param name="server">The object that the session calls. It is disposed, if it is <see cref="IDisposable"/>, with its last reference.</param>
public sealed class SessionPart(ICapabilityServer server)
{
    /// <summary>The object that the session calls.</summary>
    public ICapabilityServer Server { get; } = server ?? throw new ArgumentNullException(nameof(server));

    /// <summary>
    /// The object for copies of the session that must not keep the session alive, such as a copy that the session stores in one of its own
    /// services. Null to use <c>Server</c> for those too.
    /// </summary>
    public ICapabilityServer? Borrowed { get; init; }

    /// <summary>Completes when everything that the session has started through the service has ended.</summary>
    public Task Ended { get; init; } = Task.CompletedTask;
}
