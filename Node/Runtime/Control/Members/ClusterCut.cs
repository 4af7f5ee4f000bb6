using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Members;

/// <summary>
/// Captures the states of several groups as one consistent cut: if they hold a write, they hold every write that was acknowledged before it
/// began. The leaders take the steps of <see cref="Consensus.GroupCut"/> together: all pause their writes, and then all capture
/// their states.
/// </summary>
internal sealed class ClusterCut : IDisposable
{
    /// <summary>
    /// The length of the write pause in the first attempts. A leader ends a pause at its next tick, by default up to 50 ms later.
    /// </summary>
    private const uint PauseMillisecondsMin = 150;

    private const int AttemptsMax = 12;

    /// <summary>
    /// The delay between two attempts, which lets the paused writes proceed. All these delays together outlast an election.
    /// </summary>
    private static readonly TimeSpan s_betweenAttempts = TimeSpan.FromSeconds(0.5);

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(20);

    // Keeps a renewal from using a capability that is being released.
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<GroupId, Part> _parts = new();
    private readonly GroupRouter _router;
    private readonly ReplicaCopies _own;
    private readonly ITimer _renewal;

    public ClusterCut(GroupRouter router, ReplicaCopies own)
    {
        _router = router;
        _own = own;
        _renewal = router.First.Replica.Loop.Jobs.Guard.CreateTimer(router.Time, Renew);
        _renewal.Change(CutServer.Life / 4, CutServer.Life / 4);
    }

    private GroupPeers Peers => _router.Peers;

    /// <summary>Captures the states.</summary>
    /// <exception cref="WetwareException">A group has no leader, or the leaders are too slow to pause at the same time.</exception>
    public async Task TakeAsync(IReadOnlyList<GroupId> groups, CancellationToken stop)
    {
        var late = 0;
        for (var attempt = 1; ; attempt++)
        {
            var trouble = "the leaders took too long to answer while writes paused";
            try
            {
                var leaders = await FindLeadersAsync(groups, stop).ConfigureAwait(false);

                // Distant members need a longer pause, so it grows with the attempts that were too slow: 150 ms twice, then 300 ms, 600 ms,
                // and so on.
                var pause = Math.Min(PauseMillisecondsMin << Math.Max(0, late - 1), Consensus.Limits.BackupPauseMillisecondsMax);
                if (await AttemptAsync(leaders, pause, stop).ConfigureAwait(false))
                {
                    return;
                }

                late++;
            }
            catch (WetwareException failure) when (failure.Reason == FailureReason.Unavailable)
            {
                trouble = failure.Message;
            }

            Release();
            if (attempt == AttemptsMax)
            {
                throw new WetwareException(FailureReason.Unavailable, $"the groups could not be copied at one moment: {trouble}");
            }

            await Task.Delay(s_betweenAttempts, Peers.Time, stop).ConfigureAwait(false);
        }
    }

    /// <summary>Makes a group's leader store its captured state as a snapshot, and opens that snapshot.</summary>
    /// <exception cref="WetwareException">The leader is lost, or cannot store the state.</exception>
    public Task<BackupCopy> OpenAsync(GroupId group, CancellationToken stop)
    {
        return CallAsync(_parts[group], Consensus.Limits.BackupTakenWithin, AskAsync, stop);

        static async Task<BackupCopy> AskAsync(Wire.Consensus.Cut.Client cut, CancellationToken limit)
        {
            using var answer = cut.Open(limit);
            var results = await answer.ConfigureAwait(false);
            return new(results.Backup.AddRef(), results.Size, new(results.Index)) { Warnings = TextList.Read(results.Warnings) };
        }
    }

    public void Dispose()
    {
        _renewal.Dispose();
        Release();
    }

    private static async Task<bool> IsReadyAsync(Wire.Consensus.Cut.Client cut, CancellationToken limit)
    {
        using var answer = cut.Ready(limit);
        return (await answer.ConfigureAwait(false)).IsReady;
    }

    /// <summary>Releases the leaders, so that any that are still paused accept writes again.</summary>
    private void Release()
    {
        lock (_gate)
        {
            foreach (var part in _parts.Values)
            {
                part.Cut.Dispose();
            }

            _parts.Clear();
        }
    }

    /// <summary>
    /// Renews each leader's part in the cut, so that it does not expire. A leader that misses the renewals fails its next step.
    /// </summary>
    private void Renew()
    {
        lock (_gate)
        {
            foreach (var part in _parts.Values)
            {
                _ = RenewAsync(part);
            }
        }

        async Task RenewAsync(Part part)
        {
            Task renewal = CallAsync(part, CutServer.Life, IsReadyAsync, CancellationToken.None);
            await renewal.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<List<GroupStatus>> FindLeadersAsync(IReadOnlyList<GroupId> groups, CancellationToken stop)
    {
        var replicas = (await Peers.SurveyAsync([], stop).ConfigureAwait(false)).ToLookup(static replica => replica.Group);
        List<GroupStatus> leaders = [];
        foreach (var group in groups)
        {
            // Ignore replicas from before the group's last recovery (an older epoch): old members that return can elect a leader of their
            // own.
            var current = replicas[group].Where(replica => GroupEpoch.Of(replica.Term) >= _router.EpochOf(group));
            leaders.Add(
                GroupPeers.LeaderAmong(current)
                    ?? throw new WetwareException(FailureReason.Unavailable, $"no leader of group {group} answers; see 'ww group ls'")
            );
        }

        return leaders;
    }

    private async Task<bool> AttemptAsync(List<GroupStatus> leaders, uint pauseMilliseconds, CancellationToken stop)
    {
        await Task.WhenAll(leaders.Select(leader => PrepareAsync(leader.Group, leader.Node, stop))).ConfigureAwait(false);
        await StepAsync(PauseAsync, stop).ConfigureAwait(false);
        return await StepAsync(CaptureAsync, stop).ConfigureAwait(false);

        async Task<bool> PauseAsync(Wire.Consensus.Cut.Client cut, CancellationToken limit)
        {
            await cut.Pause(pauseMilliseconds, limit).WhenDoneAsync().ConfigureAwait(false);
            return true;
        }

        static async Task<bool> CaptureAsync(Wire.Consensus.Cut.Client cut, CancellationToken limit)
        {
            using var answer = cut.Capture(limit);
            return (await answer.ConfigureAwait(false)).IsTaken;
        }
    }

    private async Task PrepareAsync(GroupId group, NodeId leader, CancellationToken stop)
    {
        var begun =
            leader == Peers.Self
                ? _own.BeginCut(group)
                : await Peers.CallAsync(leader, GroupPeers.Patience, BeginAsync, stop).ConfigureAwait(false);
        var part = _parts[group] = new(group, leader, begun);
        var retry = new Retry(s_poll, Peers.Time) { DelayMax = 10 * s_poll, Timeout = Consensus.Limits.BackupTakenWithin };
        while (!await CallAsync(part, GroupPeers.Patience, IsReadyAsync, stop).ConfigureAwait(false))
        {
            if (!await retry.TryAgainAsync(stop).ConfigureAwait(false))
            {
                throw new WetwareException(FailureReason.TimedOut, $"member {leader} does not finish its snapshot of group {group}");
            }
        }

        async Task<Wire.Consensus.Cut.Client> BeginAsync(Wire.Consensus.Client remote, CancellationToken limit)
        {
            using var answer = remote.Cut(group.Value, limit);
            return (await answer.ConfigureAwait(false)).Cut.AddRef();
        }
    }

    /// <summary>Takes a step in all groups at once, and returns whether it has succeeded in all.</summary>
    private async Task<bool> StepAsync(Func<Wire.Consensus.Cut.Client, CancellationToken, Task<bool>> step, CancellationToken stop) =>
        !(
            await Task.WhenAll(_parts.Values.Select(part => CallAsync(part, GroupPeers.Patience, step, stop))).ConfigureAwait(false)
        ).Contains(false);

    private async Task<T> CallAsync<T>(
        Part part,
        TimeSpan timeout,
        Func<Wire.Consensus.Cut.Client, CancellationToken, Task<T>> call,
        CancellationToken stop
    )
    {
        using var limit = stop.WithTimeout(timeout, Peers.Time);
        try
        {
            return await call(part.Cut, limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            // Wrap the failure, so that the backup's client does not mistake a lost connection to that leader for the loss of its own
            // connection.
            var reason = limit.IsCancellationRequested ? "it does not answer" : failure.Message;
            throw new WetwareException(FailureReason.Unavailable, $"member {part.Leader}, the leader of group {part.Group}: {reason}");
        }
    }

    private sealed record Part(GroupId Group, NodeId Leader, Wire.Consensus.Cut.Client Cut);
}
