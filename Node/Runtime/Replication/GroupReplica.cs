using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Health;
using Wetware.Host.Platform.Net;
using Wetware.Protocol;
using Wetware.Protocol.Members;

namespace Wetware.Host.Replication;

/// <summary>
/// Gives the services of a Raft group (its queues, and an application's state machine) access to this node's replica. It sends a command to
/// the leader, and confirms that the local state is current for a read. It does not parse commands, and never retries one. Safe for
/// concurrent use.
/// </summary>
internal sealed class GroupReplica : ICommandTarget, IDisposable
{
    /// <summary>How long a command waits for an election. Then its sender learns the reason, and decides whether to try again.</summary>
    private static readonly TimeSpan s_electionMax = TimeSpan.FromSeconds(0.5);

    private readonly NodeHealth _health;
    private readonly Forwarder _forwarder;
    private readonly ReadIndexBatcher _reads;
    private readonly CancellationTokenSource _ended = new();

    public GroupReplica(RaftGroup group, ILocalMember consensus, PeerPool pool)
    {
        Group = group;
        Loop = consensus.Loop;
        Timeout = consensus.ProposalTimeout;
        _health = consensus.Health;
        _forwarder = new(group, pool, consensus.Locate, Timeout);
        _reads = new((read, time) => Loop.Read(group.Id, read, time), Timeout, Loop.Time);
        EndProposalsWithLeadership();
    }

    public RaftGroup Group { get; }

    public RaftLoop Loop { get; }

    /// <summary>How long a command or a read may take.</summary>
    public TimeSpan Timeout { get; }

    /// <summary>Canceled when the replica has moved away, or the node stops.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Whether the state is at a level that is only replayed, so that it serves nobody until that is raised.</summary>
    public bool AwaitsRaise => Group.Topology.Level < ClusterLevel.Min;

    private bool CanProgress => Group.Refusal is null && !Loop.IsStopping && Loop.DiskFault == DiskFault.None;

    private bool IsElecting => Group.Topology.Leader == NodeId.None && CanProgress;

    /// <summary>Sends a command to the leader once. If there is none, it waits a moment for the election.</summary>
    /// <param name="command">The command. Must not change until the task ends.</param>
    /// <param name="recipient">Gets the reply.</param>
    /// <param name="cancellationToken">Ends the wait for a leader.</param>
    public ValueTask<Outcome> ProposeAsync(ReadOnlyMemory<byte> command, Recipient recipient, CancellationToken cancellationToken)
    {
        if (Group is { IsAsleep: true, Topology: { IsLeader: false } status })
        {
            // The follower of an idle (quiescent) group expects no heartbeats, so it would not notice that its leader is gone. This event
            // wakes it.
            _ = Loop.Post(new RaftEvent(RaftEventKind.Unreachable, Group.Id) { Node = status.Leader });
        }

        return Group.Topology.Leader == NodeId.None
            ? SendAfterElectionAsync(command, recipient, cancellationToken)
            : SendAsync(command, recipient);
    }

    ValueTask<Outcome> ICommandTarget.ProposeAsync(GroupId id, ReadOnlyMemory<byte> command, PooledBuffer reply, CancellationToken stop) =>
        ProposeAsync(command, new Recipient(reply, Resumption.Alone), stop);

    /// <inheritdoc cref="ReadIndexBatcher.RunAsync"/>
    public ValueTask ReadAsync(Action onLoop, Resumption resumption) => _reads.RunAsync(onLoop, resumption);

    /// <summary>Runs an action on the Raft loop, unless that loop has ended.</summary>
    public void Post(Action action) => _ = Loop.Post(new RaftEvent(RaftEventKind.Call, Group.Id) { Subject = action });

    /// <exception cref="WetwareException">
    /// This replica refuses requests, because it has diverged from the others, was removed, or belongs to a cluster that a recovery has
    /// replaced.
    /// </exception>
    public void RequireServing()
    {
        if (Group.Refusal is { } refusal)
        {
            throw Group.Refuse(refusal.Message);
        }
    }

    /// <summary>Waits a limited time while the replica <see cref="AwaitsRaise"/>, and can still get it. Returns whether it has come.</summary>
    public async Task<bool> AwaitRaiseAsync(bool isPatient, CancellationToken stop)
    {
        using var patience = new Deadline(isPatient ? Timeout : s_electionMax, Loop.Time, stop);
        for (var changed = Group.Changed; AwaitsRaise && CanProgress && !patience.IsOver; changed = Group.Changed)
        {
            await changed.WaitAsync(patience.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        stop.ThrowIfCancellationRequested();
        return !AwaitsRaise;
    }

    /// <summary>The outcome of a request while the replica <see cref="AwaitsRaise"/>.</summary>
    public Outcome WithoutRaise() =>
        FindObstacle(Group.Topology)
        ?? Outcome.Dropped(
            Group.Topology switch
            {
                { IsReady: false } => $"this node's replica of group {Group.Id} has not caught up",
                var status when Group.Id == GroupInfo.First =>
                    $"the cluster is at level {status.Level}, and serves from level {ClusterLevel.Min} on; if a node still runs 0.9.0, "
                        + "send 'ww upgrade finalize' to that node",
                var status =>
                    $"group {Group.Id} stays at level {status.Level} until its machine has passed its replay; see 'ww machine ls'",
            }
        );

    public void Dispose() => _ = _ended.CancelAsync();

    /// <summary>
    /// Ends the pending proposals with an unknown outcome whenever the leader changes. Otherwise, the callers of a leader that is cut off
    /// would wait for their full timeout.
    /// </summary>
    private void EndProposalsWithLeadership() =>
        Loop.Jobs.Guard.Register(
            () =>
            {
                EndProposalsWithLeadership();
                Post(Group.AbandonProposals);
            },
            Group.Leadership
        );

    private async ValueTask<Outcome> SendAfterElectionAsync(ReadOnlyMemory<byte> command, Recipient recipient, CancellationToken stop)
    {
        using (var patience = new Deadline(s_electionMax, Loop.Time, stop))
        {
            for (var changed = Group.MembersChanged; IsElecting && !patience.IsOver; changed = Group.MembersChanged)
            {
                await changed.WaitAsync(patience.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        stop.ThrowIfCancellationRequested();
        return await SendAsync(command, recipient).ConfigureAwait(false);
    }

    private ValueTask<Outcome> SendAsync(ReadOnlyMemory<byte> command, Recipient recipient)
    {
        var status = Group.Topology;
        if (FindObstacle(status) is { } failed)
        {
            return new(failed);
        }

        return status.Leader == status.Node
            ? Loop.ProposeAsync(Group.Id, command, Timeout, recipient)
            : _forwarder.SendAsync(command, recipient);
    }

    private Outcome? FindObstacle(GroupStatus status)
    {
        if (Loop.Failure is not null)
        {
            return Outcome.Refused(Loop.WhyEnded);
        }

        if (Group.Refusal is { } refusal)
        {
            return Outcome.Refused(refusal.Message);
        }

        return status.Leader == NodeId.None ? WithoutLeader() : null;
    }

    private Outcome WithoutLeader()
    {
        if (Loop.DiskFault is not DiskFault.None and var fault)
        {
            var refusal = Outcome.Refused($"no leader is known, and this node cannot lead: {Loop.Describe(fault)}");
            return refusal with { IsFull = fault == DiskFault.Full };
        }

        return Outcome.Dropped(
            Group.Id == GroupInfo.First ? _health.WhyNoLeader ?? "no leader is known" : $"group {Group.Id} has no leader; see 'ww group ls'"
        );
    }
}
