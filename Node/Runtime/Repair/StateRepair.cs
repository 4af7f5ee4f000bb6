using Microsoft.Extensions.Logging;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Net;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Raft.Log;
using Wetware.Rpc;

namespace Wetware.Host.Repair;

/// <summary>
/// Replaces a snapshot that is too damaged to run with by that of another member, before the consensus starts. The node's log and its vote
/// stay, so it keeps all its promises. Damaged messages and values are left to <see cref="DamageRepair"/>.
/// </summary>
/// <param name="folder">The folder of the log.</param>
/// <param name="peer">This node.</param>
/// <param name="ns">The name of the cluster.</param>
/// <param name="pool">The connections to other nodes.</param>
/// <param name="find">Finds a member's peer and addresses.</param>
/// <param name="logger">Learns of damage and of the progress.</param>
internal sealed class StateRepair(
    string folder,
    PeerId peer,
    string ns,
    PeerPool pool,
    Func<NodeId, MemberDirectory, (PeerId, IReadOnlyList<Multiaddr>)?> find,
    ILogger logger
)
{
    /// <summary>What a node tells those who log in during a repair.</summary>
    public const string Refusal = "the node repairs its data folder";

    private const int ReasonCharsMax = 200;

    /// <summary>How long the members are asked again. They may be starting too.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    /// <summary>The same for a placement group. The node can run without it, and others may need the groups that are sound.</summary>
    private static readonly TimeSpan s_placedPatience = TimeSpan.FromSeconds(8);

    /// <summary>How long a node runs with damage that it could not repair, before it restarts for another attempt.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromMinutes(10);

    /// <summary>How long only members with a leader are asked. The state of the others is less certain.</summary>
    private static readonly TimeSpan s_ledFirst = TimeSpan.FromSeconds(5);

    private readonly HashSet<GroupId> _unrepaired = [];
    private TaskCompletionSource<string> _damage = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _wasServed;
    private volatile string _work = "";
    private volatile HealthCondition? _condition;

    /// <summary>Called when a repair begins. It can take long.</summary>
    public event Action? Begun;

    /// <summary>What the repair does at the moment. Safe for concurrent use.</summary>
    public string Work => _work;

    /// <summary>Which damage is not repaired, and what to do; null if there is none. Safe for concurrent use.</summary>
    public HealthCondition? Condition => _condition;

    /// <summary>Whether this start has verified the states, and tried to fetch what they lack.</summary>
    public bool HasRun { get; private set; }

    /// <summary>The groups whose repair has failed at this start.</summary>
    public IReadOnlySet<GroupId> Unrepaired => _unrepaired;

    /// <summary>Starts the consensus, after a repair if one is needed.</summary>
    /// <param name="start">Starts it, and calls <see cref="Watch"/> before it loads the state.</param>
    /// <param name="cancellationToken">Cancels the repair. The next one continues its transfer.</param>
    public async Task<T> StartAsync<T>(Func<T> start, CancellationToken cancellationToken)
    {
        // An earlier call may have failed with a log that was replaced since.
        _unrepaired.Clear();
        HasRun = false;
        _condition = null;
        _damage = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            return start();
        }
        catch (StorageException) when (_damage.Task.IsCompleted)
        {
            HasRun = true;
            _damage = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        _work = "reading its log";
        Begun?.Invoke();
        using (var log = ConsensusStore.Open(folder, peer, ns, logger))
        {
            foreach (var group in log.Groups.Where(static group => group.LatestSnapshot is not null || group.LacksSnapshot).ToArray())
            {
                var snapshot = new SuspectSnapshot(
                    log,
                    group,
                    MemberInfo.NodeOf(peer, log.Identity.Incarnation),
                    work => _work = work,
                    logger,
                    pool.Time
                );
                if (
                    !snapshot.IsUsable(cancellationToken)
                    && await ReplaceAsync(snapshot, group.Id == GroupInfo.First ? s_patience : s_placedPatience, cancellationToken)
                        .ConfigureAwait(false)
                        is { } why
                    && !snapshot.TryCorrect(cancellationToken)
                    && !snapshot.TrySalvage()
                )
                {
                    _unrepaired.Add(group.Id);
                    GiveUp($"group {group.Id}: {why}");
                }
                else if (!(HasDamagedEntry(group) && snapshot.TrySalvage()) && snapshot.PrecedesDamagedEntry)
                {
                    // The others may have that entry only in their snapshots.
                    snapshot.IndexMin = group.LastIndex.Next;
                    _ = await ReplaceAsync(snapshot, s_placedPatience, cancellationToken).ConfigureAwait(false);
                }
            }

            if (_condition is null)
            {
                log.Snapshots.Parts.Trust();
            }
        }

        _work = _condition is null ? "loading its state" : "starting with damage that no member could repair; see its log";
        return start();
    }

    /// <summary>Lets a log report damage to its snapshots.</summary>
    /// <exception cref="StorageException">They must be verified first.</exception>
    public void Watch(WriteAheadLog log)
    {
        Invariant.Check(!_damage.Task.IsCompleted);
        if ((log.Snapshots.Parts.IsSuspect || log.Groups.Any(static group => group.LacksSnapshot || HasDamagedEntry(group))) && !HasRun)
        {
            _damage.SetResult("");
            throw new StorageException($"log {folder}: the stored state must be verified");
        }

        var damage = _damage;
        log.Snapshots.Parts.Damaged = reason => damage.TrySetResult(reason);
    }

    /// <summary>If the repair at the start has failed, waits for members that can help.</summary>
    /// <exception cref="RestartException">There are some.</exception>
    public async Task RestartAsync(RaftGroup group, CancellationToken stop)
    {
        if (_condition is null)
        {
            return;
        }

        // If members have sent something unusable, another attempt will probably fail too.
        await Task.Delay(_wasServed ? s_pause : TimeSpan.Zero, pool.Time, stop).ConfigureAwait(false);

        // With jitter, members with damage in other groups do not restart at the same time again.
        var retry = new Retry(1.5 * s_ledFirst, pool.Time);
        do
        {
            await retry.DelayAsync(stop).ConfigureAwait(false);
        } while (!group.Status.IsReady || !await HasHelperAsync(group, stop).ConfigureAwait(false));
        throw new RestartException("the stored state is still damaged, and a start repairs that", null);
    }

    /// <summary>Whether an entry is damaged that no other member may have.</summary>
    private static bool HasDamagedEntry(GroupLog group) => group.HasUnknown && LastCopySalvage.IsAlone(group.ConfState);

    private async Task RequireLeaderAsync(RemoteNode member, CancellationToken cancellationToken)
    {
        using var limit = cancellationToken.WithTimeout(s_ledFirst, pool.Time);
        if (await PeerStatus.AskAsync(member, limit.Token).ConfigureAwait(false) is not [{ IsReady: true }, ..])
        {
            throw new IOException("it has no leader");
        }
    }

    /// <summary>Whether another member runs a damaged group. A learner has the state too.</summary>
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
        using var answer = member.Consensus.Status(all: true, limit.Token);
        var groups = GroupStatus.ReadAll((await answer.ConfigureAwait(false)).Groups);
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
        for (var retry = new Retry(Consensus.Limits.SnapshotRetryFirst, pool.Time); members.Count > 0 && retry.Elapsed < patience; )
        {
            foreach (var member in members)
            {
                var isAsked = false;
                try
                {
                    var (other, addresses) = find(member, directory) ?? throw new IOException("its address is unknown");
                    var remote = await pool.GetAsync(other, addresses).WaitAsync(cancellationToken).ConfigureAwait(false);
                    // A leader would have sent a damaged entry.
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
                    _wasServed |= isAsked && failure is not WetwareException { Reason: FailureReason.Denied };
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
}
