using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Host.Sessions;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues.Access;

/// <summary>
/// Makes a query take its concurrency permit only while its Raft group answers. Otherwise, a few queries to a group without a quorum would
/// hold all permits of their account, and block its queries to other groups. Waiting queries share one small probe query. Safe for
/// concurrent use.
/// </summary>
internal sealed class GroupProbes(IGroupRouter queues)
{
    /// <summary>
    /// How long a probe's answer is reused. If the group fails meanwhile, the queries that get a permit hold it until they fail.
    /// </summary>
    private static readonly TimeSpan s_fresh = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// How long queries that already have a permit wait for a probe. Then they give the permit back, and wait for the probe's answer
    /// without it.
    /// </summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<GroupId, Probe> _latest = [];

    /// <summary>Waits until the group answers, and then for a permit.</summary>
    /// <exception cref="WetwareException">There is no such group, or it has not answered in time.</exception>
    public async ValueTask<AccountLimiter.Permit> TakePermitAsync(
        GroupId group,
        Func<ValueTask<AccountLimiter.Permit>> take,
        CancellationToken stop
    )
    {
        var probe = Of(group);
        while (true)
        {
            await probe.Answered.WaitAsync(stop).ConfigureAwait(false);
            var permit = await take().ConfigureAwait(false);
            // The group may have failed while this query waited for its permit.
            probe = Of(group);
            await probe.Patience.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (probe.Answered.IsCompletedSuccessfully)
            {
                return permit;
            }

            permit.Dispose();
        }
    }

    /// <summary>The probe that is in progress or was just answered, or else a new one.</summary>
    private Probe Of(GroupId group)
    {
        lock (_gate)
        {
            if (!_latest.TryGetValue(group, out var probe) || probe.IsOutdated(queues.Time))
            {
                var answered = Task.Run(() => AskAsync(group));
                _latest[group] = probe = new(answered, answered.WaitAsync(s_patience, queues.Time));
            }

            return probe;
        }
    }

    private async Task<long> AskAsync(GroupId group)
    {
        await queues.AskAsync(QueueQuery.Get(Outbox.Hold).In(group), CancellationToken.None).ConfigureAwait(false);
        return queues.Time.GetTimestamp();
    }

    /// <param name="Answered">Ends with the timestamp of the answer.</param>
    /// <param name="Patience">Ends with the answer, or when it is overdue.</param>
    private sealed record Probe(Task<long> Answered, Task Patience)
    {
        public bool IsOutdated(TimeProvider time) =>
            Answered.IsCompleted && (!Answered.IsCompletedSuccessfully || time.GetElapsedTime(Answered.Result) > s_fresh);
    }
}
