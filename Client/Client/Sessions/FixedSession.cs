using Wetware.Client.Net;

namespace Wetware.Client;

/// <summary>A session with one node. It ends with that node.</summary>
/// <param name="held">The session. Borrowed until this object is no longer used.</param>
/// <param name="incarnation">
/// The cluster incarnation (an identity that a restore or recovery changes) that the session continues; null for a new one.
/// </param>
internal sealed class FixedSession(HeldSession held, Incarnation? incarnation = null) : ISessionSource
{
    public GrantedServices Current { get; } = new(held, incarnation ?? new Incarnation());

    public SessionOwner? Owner { get; init; }

    public TimeSpan OutageMax { get; init; } = WetwareClientOptions.Default.OutageMax;

    public Func<IReadOnlyList<ulong>> ReadLineage { get; init; } = static () => [];

    public Task<IReadOnlyList<ulong>> GetLineageAsync(CancellationToken cancellationToken) => Task.FromResult(ReadLineage());

    public ValueTask<bool> RenewAsync(GrantedServices lost, CancellationToken cancellationToken) => ValueTask.FromResult(false);
}
