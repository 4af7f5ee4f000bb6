using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues.Local;
using Wetware.Queue;

namespace Wetware.Host.Control.Repair;

/// <summary>
/// Replaces one damaged payload by the copy of any member. The payload's hash in the replicated state decides whether a copy is intact
/// (sound). So this needs no leader, and it is safe to ask a member that has damage of its own. Safe for concurrent use.
/// </summary>
/// <remarks>
/// Invariants:
/// 1. A repair is local. It changes where this replica keeps a payload, but neither its applied index nor its digest, whatever a member
///    sends. Otherwise the replica would differ from the others.
/// 2. The result is <see cref="Result.NoCopy"/> only if every other member has answered, because the caller may then give the payload up.
///    A member that is skipped during its backoff counts as not having answered.
/// </remarks>
internal sealed class PayloadFetcher(GroupPeers peers) : IPayloadRepair
{
    /// <summary>How long a member that did not answer is skipped, so that not every payload waits for it.</summary>
    private static readonly TimeSpan s_backoff = TimeSpan.FromSeconds(2);

    /// <summary>How long a query waits for members that do not answer. It outlasts the pause between two attempts to connect.</summary>
    private static readonly TimeSpan s_queryTimeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan s_retryDelay = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<NodeId, long> _silent = new();

    /// <summary>When a query last timed out waiting for a member. Queries within the backoff after that do not wait.</summary>
    private long _timedOutAt;

    /// <summary>Raised when <c>RepairForQueryAsync</c> has replaced a payload.</summary>
    public event Action<ReplicaQueues, DamagedPayload>? RepairedForQuery;

    public enum Result
    {
        Repaired,

        /// <summary>All other members have answered, and none has a sound copy.</summary>
        NoCopy,

        /// <summary>No sound copy was found, but a member that did not answer might have one.</summary>
        Unanswered,
    }

    /// <summary>
    /// Repairs a payload that a query needs. If that fails, a consumer skips the message. So members that have not answered are asked again
    /// for a while, because they may be starting.
    /// </summary>
    /// <inheritdoc cref="RepairAsync" path="/exception"/>
    public async Task<bool> RepairForQueryAsync(ReplicaQueues replica, DamagedPayload damaged)
    {
        var retry = new Retry(s_retryDelay, peers.Time) { Timeout = s_queryTimeout };
        Result result;
        while ((result = await RepairAsync(replica, damaged, CancellationToken.None).ConfigureAwait(false)) == Result.Unanswered)
        {
            if (Volatile.Read(ref _timedOutAt) is not 0 and var last && peers.Time.GetElapsedTime(last) < s_backoff)
            {
                break;
            }

            if (!await retry.TryAgainAsync(CancellationToken.None).ConfigureAwait(false))
            {
                Volatile.Write(ref _timedOutAt, peers.Time.GetTimestamp());
                break;
            }

            _silent.Clear();
        }

        if (result == Result.Repaired)
        {
            RepairedForQuery?.Invoke(replica, damaged);
        }

        return result == Result.Repaired;
    }

    /// <exception cref="WetwareException">The node is stopping.</exception>
    /// <exception cref="IOException">The disk fails.</exception>
    public async Task<Result> RepairAsync(ReplicaQueues replica, DamagedPayload damaged, CancellationToken stop)
    {
        // The node's own copy is tried first, because a file that was missing may be back.
        var own = damaged.IsInDamagedFile
            ? await replica.CallAsync(state => state.Repair.Read(damaged.Queue, damaged.Offset, damaged.Key.Span)).ConfigureAwait(false)
            : null;
        if (await TryReplaceAsync(own).ConfigureAwait(false))
        {
            return Result.Repaired;
        }

        var status = replica.Group.Status;
        var result = Result.NoCopy;
        foreach (var member in status.Voters.Shuffle().Concat(status.Learners.Shuffle()).Except([peers.Self]))
        {
            var copy = await AskAsync(member, replica.Group.Id, damaged, stop).ConfigureAwait(false);
            result = copy is null ? Result.Unanswered : result;
            if (await TryReplaceAsync(copy).ConfigureAwait(false))
            {
                return Result.Repaired;
            }
        }

        return result;

        async Task<bool> TryReplaceAsync(byte[]? copy) =>
            copy is [_, ..] && await replica.CallAsync(state => TryReplace(state, damaged, copy)).ConfigureAwait(false);
    }

    /// <summary>Stores a copy if it matches the payload's hash. Must be called on the Raft loop.</summary>
    private static bool TryReplace(QueueMachine state, DamagedPayload damaged, byte[] copy)
    {
        var before = (state.Applied, state.Digest);
        var isRepaired = state.Repair.TryReplace(damaged, copy);
        Invariant.Check(before == (state.Applied, state.Digest));
        return isRepaired;
    }

    /// <returns>The member's copy; empty if it has none; null if it does not answer, or its release has no such call.</returns>
    private async Task<byte[]?> AskAsync(NodeId member, GroupId group, DamagedPayload damaged, CancellationToken stop)
    {
        if (_silent.TryGetValue(member, out var since) && peers.Time.GetElapsedTime(since) < s_backoff)
        {
            return null;
        }

        _silent.TryRemove(member, out _);
        try
        {
            return await peers
                .CallAsync(
                    member,
                    GroupPeers.Patience,
                    async (remote, limit) =>
                    {
                        using var answer = remote.Payload(group.Value, damaged.Queue, damaged.Offset, damaged.Key.Span, limit);
                        return (await answer.ConfigureAwait(false)).Bytes.ToArray();
                    },
                    stop
                )
                .ConfigureAwait(false);
        }
        catch (WetwareException)
        {
            _silent[member] = peers.Time.GetTimestamp();
            return null;
        }
    }
}
