using System.Collections.Concurrent;
using Wetware.Core.Threading;

namespace Wetware.Client;

/// <summary>
/// Tracks the held leases and locks, so that a test can renew them right after it advances the cluster's clock. Their holders renew them in
/// real time, and would notice the jump late. Safe for concurrent use.
/// </summary>
internal sealed class HeldLeases
{
    private readonly ConcurrentDictionary<LeaseRenewer, bool> _renewers = new();
    private readonly ConcurrentDictionary<TicketKeeper, bool> _tickets = new();

    public void Add(LeaseRenewer renewer) => _renewers[renewer] = true;

    public void Add(TicketKeeper keeper)
    {
        _tickets[keeper] = true;
        _ = Guard.Unowned.Register(() => _tickets.TryRemove(keeper, out _), keeper.Ended);
    }

    public void Remove(LeaseRenewer renewer) => _renewers.TryRemove(renewer, out _);

    /// <summary>Renews each lease now. Those that have expired count as lost when this returns.</summary>
    public Task RenewAsync() =>
        Task.WhenAll(
            _renewers
                .Keys.Select(static one => one.RenewAsync(ageMin: TimeSpan.Zero))
                .Concat(_tickets.Keys.Select(static one => one.RenewAsync()))
        );
}
