using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Snapshots;
using Wetware.Protocol.Members;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus;

/// <summary>Provides snapshots (copies) of Raft groups for backups, while the groups keep running. Safe for concurrent use.</summary>
/// <param name="loop">The Raft loop of the groups.</param>
/// <param name="snapshots">The store that holds the snapshots.</param>
/// <param name="timeout">How long <c>OpenAsync</c> waits for a leader to confirm that this replica is current.</param>
/// <param name="bytesPerSecond">The maximum rate of all backups together.</param>
/// <param name="clock">The clock for that rate.</param>
internal sealed class Backups(RaftLoop loop, SnapshotStore snapshots, TimeSpan timeout, long bytesPerSecond, TimeProvider clock)
{
    private readonly TokenBucketLimiter _bytes = new(bytesPerSecond, SnapshotRate.BurstOf(bytesPerSecond), clock);
    private int _open;
    private int _openParts;

    /// <summary>Waits until the rate allows the next piece of a backup.</summary>
    public Task ThrottleAsync(int bytes, CancellationToken cancellationToken) => _bytes.WaitAsync(bytes, cancellationToken);

    /// <summary>Opens a copy that includes everything committed before the call.</summary>
    /// <exception cref="WetwareException">
    /// There is no leader, no disk space or no such group, or the limit of open copies is reached.
    /// </exception>
    public Task<SnapshotReader> OpenAsync(GroupId id) =>
        CountAsync(id, async () =>
            await TakeAsync(id, Find(id), await loop.ReadAsync(id, timeout, null).ConfigureAwait(false)).ConfigureAwait(false)
        );

    /// <summary>Opens a copy that includes at least the entries up to an index. This needs no leader.</summary>
    /// <exception cref="WetwareException">This node has not applied the index, or cannot provide a copy.</exception>
    public Task<SnapshotReader> OpenFromAsync(GroupId id, LogIndex from) =>
        Find(id) is var group && group.Status.Applied >= from
            ? CountAsync(id, () => TakeAsync(id, group, from))
            : throw new WetwareException(FailureReason.Unavailable, $"this member has not applied entry {from} yet");

    /// <summary>Called when a copy is no longer read.</summary>
    public void Return(SnapshotReader reader, GroupId id)
    {
        reader.Dispose();
        Invariant.Check(Interlocked.Decrement(ref CountOf(id)) >= 0);
    }

    /// <summary>Opens a copy, unless the limit of open copies is reached. Each copy takes a file descriptor.</summary>
    private async Task<SnapshotReader> CountAsync(GroupId id, Func<Task<SnapshotReader>> open)
    {
        SnapshotReader? reader = null;
        try
        {
            var limit = id == GroupInfo.First ? ExceededLimit.Of(Limits.BackupsMax) : ExceededLimit.Of(GroupInfo.GroupsMax);
            if (Interlocked.Increment(ref CountOf(id)) > limit.Value)
            {
                throw new WetwareException(FailureReason.Exhausted, $"clients already read {limit.Value} copies of this node's state")
                {
                    Limit = limit,
                };
            }

            return reader = await open().ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Add(ref CountOf(id), reader is null ? -1 : 0);
        }
    }

    private async Task<SnapshotReader> TakeAsync(GroupId id, RaftGroup group, LogIndex from)
    {
        var opened = new TaskCompletionSource<SnapshotReader>(TaskCreationOptions.RunContinuationsAsynchronously);
        await loop.CallAsync(id, () =>
            {
                group.Snapshots.Want(from, snapshot => Open(id, snapshot, opened));
                return true;
            })
            .ConfigureAwait(false);
        // A Task.Delay in WhenAny would keep the backup in memory until the timeout. WaitAsync ends its timer.
        Task first = Task.WhenAny(opened.Task, loop.Ended);
        await first.WaitAsync(Limits.BackupTakenWithin, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        opened.TrySetException(new WetwareException(FailureReason.Unavailable, "the node did not get to store its state for a backup"));
        return await opened.Task.ConfigureAwait(false);
    }

    private void Open(GroupId id, Snapshot? snapshot, TaskCompletionSource<SnapshotReader> opened)
    {
        try
        {
            var reader = snapshot is null
                ? throw new WetwareException(
                    FailureReason.Unavailable,
                    "the node could not write a copy of its state to its disk; see its log"
                )
                : snapshots.Open(id, snapshot);
            if (!opened.TrySetResult(reader))
            {
                // The caller has given up.
                reader.Dispose();
            }
        }
        catch (Exception failure) when (failure is IOException or LogException or WetwareException)
        {
            opened.TrySetException(failure);
        }
    }

    private RaftGroup Find(GroupId id) =>
        loop.Find(id) ?? throw new WetwareException(FailureReason.NotFound, $"this node has no group {id}");

    /// <summary>
    /// The counter of open copies for a group. One backup opens a copy of every group, so group 1 has one counter and limit, and all other
    /// groups share a second one.
    /// </summary>
    private ref int CountOf(GroupId id) => ref id == GroupInfo.First ? ref _open : ref _openParts;
}
