using System.Collections.Concurrent;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The leases and locks that are held, for a test that moves the clock of the cluster. Their holders renew them in real time, and so would
/// notice a jump late. Safe for concurrent use.
/// </summary>
internal sealed class HeldLeases
{
    private readonly ConcurrentDictionary<LeaseKeeper, bool> _keepers = new();
    private readonly ConcurrentDictionary<TicketKeeper, bool> _tickets = new();

    public void Add(LeaseKeeper keeper) => _keepers[keeper] = true;

    public void Add(TicketKeeper keeper)
    {
        _tickets[keeper] = true;
        _ = keeper.Ended.Register(() => _tickets.TryRemove(keeper, out _));
    }

    public void Remove(LeaseKeeper keeper) => _keepers.TryRemove(keeper, out _);

    /// <summary>Renews each lease now. Those that have expired count as lost when this returns.</summary>
    public Task RenewAsync() => Task.WhenAll(_keepers.Keys.Select(RenewAsync).Concat(_tickets.Keys.Select(static one => one.RenewAsync())));

    private async Task RenewAsync(LeaseKeeper keeper)
    {
        if (!await keeper.RenewAsync().ConfigureAwait(false))
        {
            Remove(keeper);
        }
    }
}
