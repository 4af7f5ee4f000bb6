using System.Buffers;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues.Replication;

/// <summary>The queues and keys of one group, through this node's replica. Safe for concurrent use.</summary>
internal sealed class ReplicaQueues : IDisposable
{
    private static readonly byte[] s_yes = [1];

    private readonly RaftLoop _loop;
    private readonly QueueStateMachine _machine;
    private readonly LongPolls _polls;
    private readonly DueTimer _timer;
    private readonly OutboxRelay _courier;
    private readonly CancellationTokenSource _ended = new();

    /// <param name="proposer">Replicates commands, and answers queries.</param>
    /// <param name="machine">The queues.</param>
    /// <param name="loop">The loop of the group.</param>
    /// <param name="group">The group.</param>
    /// <param name="others">The groups to which its outboxes deliver.</param>
    /// <param name="logger">Learns why they cannot.</param>
    public ReplicaQueues(Proposer proposer, QueueStateMachine machine, RaftLoop loop, RaftGroup group, IGroupQueues others, ILogger logger)
    {
        (Proposer, _machine, _loop, Group) = (proposer, machine, loop, group);
        _polls = new LongPolls(loop, group.Id, machine, TimeProvider.System);
        _timer = new DueTimer(loop, group);
        _courier = new OutboxRelay(group, others, loop.Jobs, logger, _ended.Token);
        proposer.EndProposalsWithLeadership();
    }

    public RaftGroup Group { get; }

    public Proposer Proposer { get; }

    /// <inheritdoc cref="OutboxRelay.Conditions"/>
    public IEnumerable<HealthCondition> Conditions => _courier.Conditions;

    /// <summary>Canceled when the replica has moved away, or the node stops.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Starts to follow the machine. Must be called on the loop.</summary>
    public void Start()
    {
        Group.Waiters.IsCounted = true;
        _machine.Observed += Observe;
        Observe(_machine.Current);
        ResumeDeliveries();
    }

    /// <inheritdoc cref="IGroupQueues.SendAsync"/>
    public Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken)
    {
        Invariant.Check(request.Group == Group.Id);
        if (request.Kind != RequestKind.Command)
        {
            return request.Kind == RequestKind.Query
                ? AnswerAsync(request, cancellationToken)
                : AnswerLocallyAsync(request, cancellationToken);
        }

        WakeFollower();
        return Proposer.InsistAsync(request.Bytes, cancellationToken);
    }

    /// <summary>Sends a command once, or answers a linearizable query.</summary>
    /// <inheritdoc cref="IGroupQueues.RequestAsync"/>
    public ValueTask<Outcome> RequestAsync(GroupRequest request, Recipient recipient, CancellationToken cancellationToken)
    {
        Invariant.Check(request.Group == Group.Id && request.Kind is RequestKind.Command or RequestKind.Query);
        if (request.Kind == RequestKind.Query)
        {
            return QueryAsync(request.Bytes, recipient);
        }

        WakeFollower();
        return Proposer.ProposeAsync(request.Bytes, recipient, cancellationToken);
    }

    /// <summary>Runs a function with the machine on the loop. It must not change the replicated state.</summary>
    /// <exception cref="WetwareException">The loop has ended.</exception>
    public Task<T> CallAsync<T>(Func<QueueMachine, T> call) =>
        _loop.CallAsync(Protocol.Members.GroupInfo.First, () => call(_machine.Current));

    /// <summary>The cluster level that this replica has applied. Its status can be older.</summary>
    public Task<int> LevelAsync() => CallAsync(static machine => machine.Level);

    public void Dispose()
    {
        _timer.Dispose();
        _ = _ended.CancelAsync();
    }

    /// <summary>A sleeping follower would not notice that its leader is gone.</summary>
    private void WakeFollower()
    {
        if (Group is { IsAsleep: true, Topology: { IsLeader: false } status })
        {
            _ = _loop.Post(new RaftEvent(RaftEventKind.Unreachable, Group.Id) { Node = status.Leader });
        }
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<Outcome> QueryAsync(ReadOnlyMemory<byte> query, Recipient recipient)
    {
        Proposer.RequireServing();
        var answer = recipient.Reply ?? PooledBuffer.Rent();
        await Proposer.AnswerAsync(query, _machine, isLinear: true, answer, recipient.Resumption).ConfigureAwait(false);
        // The replica may have been deleted before it answered.
        Proposer.RequireServing();
        return Outcome.Committed(LogIndex.Zero, answer.Written);
    }

    /// <summary>Answers a request that sees only this replica's state. Meanwhile, the leader sends each commit index at once.</summary>
    private async Task<Outcome> AnswerLocallyAsync(GroupRequest request, CancellationToken stop)
    {
        Group.Waiters.Enter();
        try
        {
            return await AnswerAsync(request, stop).ConfigureAwait(false);
        }
        finally
        {
            Group.Waiters.Leave();
        }
    }

    private void Observe(QueueMachine machine)
    {
        _polls.Observe(machine);
        _timer.Observe(machine);
        _courier.Observe(machine, machine.Changed);
    }

    /// <summary>Runs on the loop after each change of the leader.</summary>
    private void ResumeDeliveries()
    {
        Group.Leadership.UnsafeRegister(
            _ => _loop.Post(new RaftEvent(RaftEventKind.Call, Group.Id) { Subject = (Action)ResumeDeliveries }),
            null
        );
        if (Group.Status.IsLeader)
        {
            _courier.Observe(_machine.Current, [.. _machine.Ask(QueueQuery.Queues).Queues.Select(static queue => queue.Id)]);
        }
    }

    private async Task<Outcome> AnswerAsync(GroupRequest request, CancellationToken stop)
    {
        Proposer.RequireServing();
        var reply = request.Kind switch
        {
            RequestKind.Query => await Proposer.QueryAsync(request.Bytes, _machine).WaitAsync(stop).ConfigureAwait(false),
            RequestKind.StaleQuery => await Proposer.QueryLocalAsync(request.Bytes, _machine).WaitAsync(stop).ConfigureAwait(false),
            RequestKind.AwaitReady when request.Offset == GroupRequest.IdleLane => await _polls
                .AwaitIdleLaneAsync(request.Queue, request.Wait, stop)
                .ConfigureAwait(false)
                ? s_yes
                : [],
            RequestKind.AwaitReady => await _polls.AwaitReadyAsync(request.Queue, request.Wait, stop).ConfigureAwait(false) ? s_yes : [],
            RequestKind.AwaitOffset => await _polls
                .AwaitOffsetAsync(request.Queue, request.Offset, request.Wait, stop)
                .ConfigureAwait(false)
                ? s_yes
                : [],
            RequestKind.AwaitChanges => await AwaitChangesAsync(request, stop).ConfigureAwait(false),
            _ => throw new WetwareException(FailureReason.Invalid, "the request is of an unknown kind"),
        };

        // The replica may have been deleted before it answered.
        Proposer.RequireServing();
        return Outcome.Committed(LogIndex.Zero, reply);
    }

    private async Task<byte[]> AwaitChangesAsync(GroupRequest request, CancellationToken stop)
    {
        var changes = ReadChanges(request.Bytes);
        if (request.WaitMilliseconds == 0)
        {
            return await Proposer.QueryLocalAsync(request.Bytes, _machine).ConfigureAwait(false);
        }

        // The reply is the query without the revisions that cannot match.
        var first = await _polls.Keys.WaitAsync(changes, request.Wait, stop).ConfigureAwait(false);
        var narrowed = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(QueueQuery.Changes(changes.Key, first, changes.BytesMax) with { Window = changes.Window }, narrowed);
        return narrowed.WrittenSpan.ToArray();
    }

    private static QueueQuery ReadChanges(ReadOnlyMemory<byte> query)
    {
        using var message = new MessageReader();
        message.Open(query);
        var wire = message.GetRoot<Wire.Query.Reader>();
        return wire.Which == Wire.Query.Which.Changes
            ? QueueQuery.Changes(
                wire.Changes.Prefix.ToArray(),
                wire.Changes.From,
                (int)Math.Min(wire.Changes.Bytes, QueueLimits.ScanBytesMax)
            ) with
            {
                Window = (wire.Changes.Token, wire.Changes.Ahead),
            }
            : throw new WetwareException(FailureReason.Invalid, "only a query for changes can wait for them");
    }
}
