using Wetware.Client.Net;

namespace Wetware.Client;

/// <summary>A session with one node. It ends with that node.</summary>
/// <param name="held">The session. Borrowed until this object is no longer used.</param>
internal sealed class FixedSession(HeldSession held) : ISessionSource
{
    public GrantedServices Current { get; } = new(held, new Incarnation());

    public ValueTask<bool> RenewAsync(GrantedServices lost, CancellationToken cancellationToken) => ValueTask.FromResult(false);
}
