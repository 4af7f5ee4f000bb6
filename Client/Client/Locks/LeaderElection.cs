using System.Runtime.CompilerServices;
using Wetware.Core;

namespace Wetware.Client;

/// <summary>Elects one of the candidates at a time, in the order of their campaigns. Safe for concurrent use.</summary>
public sealed class LeaderElection
{
    private readonly LockClient _locks;
    private readonly TicketStore _store;

    internal LeaderElection(LockClient locks, string name) => (_locks, _store, Name) = (locks, locks.StoreOf(name), name);

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>
    /// Waits until the caller is the leader, even through an outage of any length. It reports outages like <see cref="ObserveAsync"/>.
    /// </summary>
    /// <param name="candidate">What observers see as the <see cref="LockLease.Owner"/>, such as an address.</param>
    /// <param name="timeToLive">How long a crashed leader remains the leader; null for 15 seconds.</param>
    /// <param name="cancellationToken">Ends the campaign. It does not end the leadership.</param>
    /// <returns>Dispose it to resign.</returns>
    /// <exception cref="WetwareException">An option is invalid, or the policy denies the election.</exception>
    public Task<LockHandle> CampaignAsync(string candidate, TimeSpan? timeToLive = null, CancellationToken cancellationToken = default)
    {
        var options = new LockOptions { Owner = candidate, TimeToLive = timeToLive ?? LockOptions.Default.TimeToLive };
        var outages = new OutageWait($"the campaign in election '{Name}'", _store.Owner);
        return OutageWait.ReadAsync(outages, () => _locks.AcquireAsync(Name, options, cancellationToken), cancellationToken);
    }

    /// <summary>The current leader; null if there is no candidate.</summary>
    /// <exception cref="WetwareException">No quorum answered.</exception>
    public async Task<LockLease?> GetLeaderAsync(CancellationToken cancellationToken = default) =>
        await _locks.GetHoldersAsync(Name, cancellationToken).ConfigureAwait(false) is [var leader, ..] ? leader : null;

    /// <summary>
    /// The current leader, and then each new one; null while there is none. An observer that falls far behind skips some leaders. The
    /// sequence waits through an outage of any length, and reports the outage to the logger of the node or client, or else to standard
    /// error.
    /// </summary>
    /// <param name="cancellationToken">Ends the sequence with <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="WetwareException">The account lacks the right to read the election's keys.</exception>
    public async IAsyncEnumerable<LockLease?> ObserveAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var outages = new OutageWait($"the observer of election '{Name}'", _store.Owner);
        var (isFirst, last) = (true, default(LockLease));
        while (true)
        {
            var leaders = LeadersAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
            await using (leaders.ConfigureAwait(false))
            {
                while (await TryMoveAsync(leaders).ConfigureAwait(false))
                {
                    outages.End();
                    if (isFirst || leaders.Current?.FencingToken != last?.FencingToken)
                    {
                        (isFirst, last) = (false, leaders.Current);
                        yield return last;
                    }
                }
            }
        }

        async ValueTask<bool> TryMoveAsync(IAsyncEnumerator<LockLease?> leaders)
        {
            try
            {
                return await leaders.MoveNextAsync().ConfigureAwait(false);
            }
            catch (WetwareException failure) when (outages.Covers(failure))
            {
                await outages.PauseAsync(failure, cancellationToken).ConfigureAwait(false);
                return false;
            }
        }
    }

    /// <summary>Yields the leader after each change of a ticket (the key that stands for one candidate).</summary>
    private async IAsyncEnumerable<LockLease?> LeadersAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            var (tickets, from) = await _store.ListAsync(cancellationToken).ConfigureAwait(false);
            var leader = tickets.Values.MinBy(static ticket => ticket.Token);
            yield return leader?.Lease;
            await foreach (
                var (key, ticket) in _store.WatchAsync(_store.Prefix, from, window: default, cancellationToken).ConfigureAwait(false)
            )
            {
                if (ticket is null)
                {
                    tickets.Remove(key);
                }
                else if (ticket.Token >= from)
                {
                    // Add only new tickets. An older one is in the listing already, or was removed while the listing was read.
                    tickets[key] = ticket;
                }

                leader = leader is not null && tickets.ContainsKey(leader.Key) ? leader : tickets.Values.MinBy(static one => one.Token);
                yield return leader?.Lease;
            }
        }
    }
}
