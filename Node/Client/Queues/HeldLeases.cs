using System.Collections.Concurrent;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The leases that are not settled yet, for a test that moves the clock of the cluster. Their holders renew them in real time, and so would
/// notice a jump late. Safe for concurrent use.
/// </summary>
internal sealed class HeldLeases
{
    private readonly ConcurrentDictionary<LeaseKeeper, bool> _keepers = new();

    public void Add(LeaseKeeper keeper) => _keepers[keeper] = true;

    public void Remove(LeaseKeeper keeper) => _keepers.TryRemove(keeper, out _);

    /// <summary>Renews each lease now. Those that have expired count as lost when this returns.</summary>
    public Task RenewAsync() => Task.WhenAll(_keepers.Keys.Select(RenewAsync));

    private async Task RenewAsync(LeaseKeeper keeper)
    {
        if (!await keeper.RenewAsync().ConfigureAwait(false))
        {
            Remove(keeper);
        }
    }
}
