using Microsoft.Extensions.Logging;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Joining;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Platform.Net;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Raft.Log;
using Wetware.Rpc;

namespace Wetware.Host.Control.Repair;

/// <summary>
/// If a snapshot is too damaged to load, fetches another member's snapshot in its place, before Raft starts. The node keeps its log and its
/// vote, so it breaks none of Raft's guarantees. Single damaged messages and values are left to <see cref="DamageRepair"/>, which works
/// while the node runs.
/// </summary>
/// <remarks>
/// Invariants:
/// 1. Raft does not start while snapshots are being replaced, and one start of the node repairs at most once (see <see cref="Phase"/>).
/// 2. If a group stays unrepaired, <see cref="Condition"/> says so.
/// </remarks>
/// <param name="folder">The folder of the log.</param>
/// <param name="peer">This node.</param>
/// <param name="ns">The name of the cluster.</param>
/// <param name="pool">The connections to other nodes.</param>
/// <param name="find">Finds a member's peer and addresses.</param>
/// <param name="logger">Logs the damage and the progress.</param>
internal sealed class StateRepair(
    string folder,
    PeerId peer,
    string ns,
    PeerPool pool,
    Func<NodeId, MemberDirectory, (PeerId, IReadOnlyList<Multiaddr>)?> find,
    ILogger logger
)
{
    /// <summary>The reason with which a node refuses logins during a repair.</summary>
    public const string Refusal = "the node repairs its data folder";

    private const int ReasonCharsMax = 200;

    /// <summary>
    /// How long the other members are asked for a snapshot of group 1, which every member replicates. They may be starting too.
    /// </summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long the members are asked for a snapshot of a group other than group 1. This is shorter, because the node can run without that
    /// group, and other nodes may be waiting for this node's undamaged groups.
    /// </summary>
    private static readonly TimeSpan s_placedPatience = TimeSpan.FromSeconds(8);

    /// <summary>How long a node runs with damage that it could not repair, before it restarts for another attempt.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromMinutes(10);

    /// <summary>
    /// For this long at the start of a repair, only members that know a leader are asked, because their state is more trustworthy.
    /// </summary>
    private static readonly TimeSpan s_ledFirst = TimeSpan.FromSeconds(5);

    private readonly HashSet<GroupId> _unrepaired = [];
    private Phase _phase;
    private Attempt _attempt = new();

    // How long the node runs with unrepaired damage before it looks for help again. Zero until a transfer from a member has failed.
    private TimeSpan _restartDelay;
    private volatile string _work = "";
    private volatile HealthCondition? _condition;

    /// <summary>Raised when a repair begins, because the repair can delay the start for a long time.</summary>
    public event Action? Begun;

    /// <summary>The steps of <see cref="StartAsync"/>, in their order.</summary>
    private enum Phase
    {
        /// <summary>Raft starts from snapshots that nobody has verified. Any sign of damage ends this attempt.</summary>
        FirstStart,

        /// <summary>Raft does not run. Each snapshot is verified, and replaced if necessary.</summary>
        Repairing,

        /// <summary>Raft starts again, also with damage that could not be repaired.</summary>
        SecondStart,
    }

    /// <summary>What the repair does at the moment. Safe for concurrent use.</summary>
    public string Work => _work;

    /// <summary>Which damage is not repaired, and what to do; null if there is none. Safe for concurrent use.</summary>
    public HealthCondition? Condition => _condition;

    /// <summary>Whether this start has verified the snapshots, and has tried to replace the damaged ones.</summary>
    public bool HasRun => _phase != Phase.FirstStart;

    /// <summary>The groups whose repair has failed at this start.</summary>
    public IReadOnlySet<GroupId> Unrepaired => _unrepaired;

    /// <summary>Starts Raft, after a repair if one is needed.</summary>
    /// <param name="start">Starts Raft, and calls <see cref="Watch"/> before it loads the state.</param>
    /// <param name="cancellationToken">Cancels the repair. A later repair resumes an interrupted snapshot transfer.</param>
    public async Task<T> StartAsync<T>(Func<T> start, CancellationToken cancellationToken)
    {
        BeginFirstStart();
        try
        {
            return start();
        }
        catch (StorageException) when (_attempt.HasFoundDamage)
        {
            BeginRepair();
        }

        Begun?.Invoke();
        using (var log = ConsensusStore.Open(folder, peer, ns, logger))
        {
            foreach (var group in log.Groups.Where(static group => group.LatestSnapshot is not null || group.LacksSnapshot).ToArray())
            {
                await RepairAsync(log, group, cancellationToken).ConfigureAwait(false);
            }

            if (_condition is null)
            {
                log.Snapshots.Parts.Trust();
            }
        }

        BeginSecondStart();
        return start();
    }

    /// <summary>
    /// Subscribes to the damage that a log finds in its snapshots. Ends the first attempt to start Raft, by throwing, if the log is already
    /// known to be damaged.
    /// </summary>
    /// <exception cref="StorageException">The snapshots must be verified first.</exception>
    public void Watch(WriteAheadLog log)
    {
        Invariant.Check(_phase != Phase.Repairing && !_attempt.HasFoundDamage);
        var isMarked = log.Snapshots.Parts.IsSuspect || log.Snapshots.Outdated.Count > 0;
        if ((isMarked || log.Groups.Any(static group => group.LacksSnapshot || HasDamagedEntry(group))) && !HasRun)
        {
            _attempt.ReportDamage();
            throw new StorageException($"log {folder}: the stored state must be verified");
        }

        var attempt = _attempt;
        log.Snapshots.Parts.Damaged = _ => attempt.ReportDamage();
    }

    /// <summary>
    /// If the repair at the start has failed, waits until another member could provide the state, and then asks for a restart of the node.
    /// </summary>
    /// <exception cref="RestartException">A member can help, and the next start will ask it.</exception>
    public async Task RestartAsync(RaftGroup group, CancellationToken stop)
    {
        if (_condition is null)
        {
            return;
        }

        await Task.Delay(_restartDelay, pool.Time, stop).ConfigureAwait(false);

        // The pause has jitter. Otherwise, two members with damage in different groups could keep restarting together, and never help each
        // other.
        var retry = new Retry(1.5 * s_ledFirst, pool.Time);
        do
        {
            await retry.DelayAsync(stop).ConfigureAwait(false);
        } while (!group.Status.IsReady || !await HasHelperAsync(group, stop).ConfigureAwait(false));
        throw new RestartException("the stored state is still damaged, and a start repairs that", null);
    }

    /// <summary>Whether the log has a damaged entry, and the snapshot names no other member that could send it.</summary>
    private static bool HasDamagedEntry(GroupLog group) => group.HasUnknown && LastCopySalvage.IsAlone(group.ConfState);

    /// <summary>Forgets the findings of an earlier start, whose log may have been replaced since.</summary>
    private void BeginFirstStart()
    {
        _phase = Phase.FirstStart;
        _attempt = new();
        _unrepaired.Clear();
        _condition = null;
    }

    private void BeginRepair()
    {
        Invariant.Check(_phase == Phase.FirstStart && _attempt.HasFoundDamage);
        _phase = Phase.Repairing;
        _attempt = new();
        _work = "reading its log";
    }

    private void BeginSecondStart()
    {
        Invariant.Check(_phase == Phase.Repairing);
        Invariant.Check(_unrepaired.Count == 0 || _condition is not null);
        _phase = Phase.SecondStart;
        _work = _condition is null ? "loading its state" : "starting with damage that no member could repair; see its log";
    }

    /// <summary>
    /// Repairs one group. For an unusable snapshot, it tries the safest remedy first: the snapshot of another member, then the correction
    /// of a flipped bit, and last, in a group without other members, giving up the damaged data.
    /// </summary>
    /// <remarks>
    /// A sound snapshot may have to be replaced too. Node 1 has a snapshot at 10, and its entry 15 is damaged. Node 2 has compacted its log
    /// up to 30, so it can no longer send entry 15. Node 1 therefore asks for a snapshot at 15 or later.
    /// </remarks>
    private async Task RepairAsync(WriteAheadLog log, GroupLog group, CancellationToken cancellationToken)
    {
        var self = MemberInfo.NodeOf(peer, log.Identity.Incarnation);
        var snapshot = new SuspectSnapshot(log, group, self, work => _work = work, logger, pool.Time);
        if (snapshot.IsOutdated)
        {
            snapshot.IsShed = log.Snapshots.Parts.IsSuspect;
            var whyNot = await ReplaceAsync(snapshot, s_placedPatience, cancellationToken).ConfigureAwait(false);
            log.Snapshots.MarkOutdated(group.Id, isOutdated: false);
            if (whyNot is null)
            {
                return;
            }
        }

        if (!snapshot.IsUsable(cancellationToken))
        {
            var patience = group.Id == GroupInfo.First ? s_patience : s_placedPatience;
            var whyNotReplaced = await ReplaceAsync(snapshot, patience, cancellationToken).ConfigureAwait(false);
            if (whyNotReplaced is not null && !snapshot.TryCorrect(cancellationToken) && !snapshot.TrySalvage())
            {
                _unrepaired.Add(group.Id);
                GiveUp($"group {group.Id}: {whyNotReplaced}");
                return;
            }
        }

        var isSalvaged = HasDamagedEntry(group) && snapshot.TrySalvage();
        if (!isSalvaged && snapshot.PrecedesDamagedEntry)
        {
            snapshot.IndexMin = group.LastIndex.Next;
            _ = await ReplaceAsync(snapshot, s_placedPatience, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task RequireLeaderAsync(RemoteNode member, CancellationToken cancellationToken)
    {
        using var limit = cancellationToken.WithTimeout(s_ledFirst, pool.Time);
        if (await PeerStatus.AskAsync(member.Consensus, all: false, limit.Token).ConfigureAwait(false) is not [{ IsReady: true }, ..])
        {
            throw new IOException("it has no leader");
        }
    }

    /// <summary>
    /// Whether another connected member has a leader, and a replica of a group that is damaged here. Learners count, because they have the
    /// state too.
    /// </summary>
    private async Task<bool> HasHelperAsync(RaftGroup group, CancellationToken stop)
    {
        foreach (var member in group.Status.Voters.Concat(group.Status.Learners).Except([group.Status.Node]))
        {
            if (find(member, group.Directory) is var (other, _) && pool.Find(other) is { } remote)
            {
                var asking = CanHelpAsync(remote, group.Status.Node, stop);
                await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (asking is { IsCompletedSuccessfully: true, Result: true })
                {
                    return true;
                }
            }
        }

        return false;
    }

    private async Task<bool> CanHelpAsync(RemoteNode member, NodeId self, CancellationToken stop)
    {
        using var limit = stop.WithTimeout(s_ledFirst, pool.Time);
        var groups = await PeerStatus.AskAsync(member.Consensus, all: true, limit.Token).ConfigureAwait(false);
        return groups is [{ IsReady: true }, ..]
            && (
                _unrepaired.Count == 0
                || groups.Exists(one => _unrepaired.Contains(one.Group) && one.Voters.Concat(one.Learners).Contains(self))
            );
    }

    private void GiveUp(string why)
    {
        var message =
            $"the stored state is damaged, and not repaired yet ({why}). The node runs until it needs the damaged data, and tries again "
            + "when other members have a leader. If none has the data, see docs/operate/disks.md";
        _condition = new(ConditionKind.StateDamaged, default, message);
        Log.NotRepaired(logger, message);
    }

    /// <returns>Why no member has provided its state; null if one has.</returns>
    private async Task<string?> ReplaceAsync(SuspectSnapshot snapshot, TimeSpan patience, CancellationToken cancellationToken)
    {
        var directory = new MemberDirectory();
        var members = snapshot.FindOthers(directory);
        var reasons = new Dictionary<NodeId, string>();
        for (
            var retry = new Retry(Consensus.Limits.SnapshotRetryFirst, pool.Time);
            members.Count > 0 && (retry.Elapsed < patience || snapshot.IsShed);

        )
        {
            foreach (var member in members)
            {
                var isAsked = false;
                try
                {
                    var (other, addresses) = find(member, directory) ?? throw new IOException("its address is unknown");
                    var remote = await pool.GetAsync(other, addresses).WaitAsync(cancellationToken).ConfigureAwait(false);
                    // At first, fetch only from a member that has a leader. The exception is a snapshot that replaces a damaged entry: that
                    // is needed precisely when there is no leader to send the entry.
                    if (retry.Elapsed < s_ledFirst && snapshot.IndexMin == LogIndex.Zero)
                    {
                        await RequireLeaderAsync(remote, cancellationToken).ConfigureAwait(false);
                    }

                    isAsked = true;
                    var index = await snapshot.ReplaceAsync(remote, cancellationToken).ConfigureAwait(false);
                    Log.Repaired(logger, member.ToString(), index.Value);
                    return null;
                }
                catch (Exception failure)
                    when (failure is RpcException or WetwareException or IOException or InvalidDataException or OperationCanceledException)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    if (isAsked && failure is not WetwareException { Reason: FailureReason.Denied })
                    {
                        // A member was reached and could not help, so an immediate restart would probably fail in the same way.
                        _restartDelay = s_pause;
                    }

                    var why =
                        failure is OperationCanceledException ? "it does not answer"
                        : failure.Message.Contains(Refusal, StringComparison.Ordinal) ? "it repairs its own data"
                        : failure.Message;
                    reasons[member] = $"member {member}: {why[..Math.Min(why.Length, ReasonCharsMax)]}";
                    _work = $"looking for a sound state ({string.Join("; ", reasons.Values)})";
                }
            }

            await retry.DelayAsync(cancellationToken).ConfigureAwait(false);
        }

        return reasons.Count > 0 ? string.Join("; ", reasons.Values) : "there is no other member";
    }

    /// <summary>One attempt to start Raft. Each has its own object, so that a late report about an earlier one has no effect.</summary>
    private sealed class Attempt
    {
        private volatile bool _hasFoundDamage;

        public bool HasFoundDamage => _hasFoundDamage;

        /// <summary>Records that this attempt has found damage. Can be called on any thread.</summary>
        public void ReportDamage() => _hasFoundDamage = true;
    }
}
