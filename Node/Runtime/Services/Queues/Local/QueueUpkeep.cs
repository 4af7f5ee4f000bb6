using Microsoft.Extensions.Logging;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>
/// The background work of a replica's queues: waking waiters, firing timers, and delivering outboxes (internal queues of messages for other
/// groups). Created on the Raft loop.
/// </summary>
internal sealed class QueueUpkeep : IDisposable
{
    private readonly ReplicaQueues _queues;
    private readonly DueTimer _timer;
    private readonly OutboxRelay _relay;
    private readonly UndeliverableWatch _undeliverable;
    private readonly DeathLog _deaths;

    /// <param name="queues">The queues.</param>
    /// <param name="others">The groups to which their outboxes deliver.</param>
    /// <param name="logger">Logs failed deliveries, and dead letters.</param>
    public QueueUpkeep(ReplicaQueues queues, IGroupRouter others, ILogger logger)
    {
        var replica = queues.Replica;
        _queues = queues;
        _timer = new DueTimer(replica.Loop, replica.Group);
        _undeliverable = new(replica.Group);
        _relay = new OutboxRelay(replica.Group, others, replica.Loop.Jobs, logger, replica.Ended);
        _deaths = new(replica.Group, logger, replica.Loop.Time);
        replica.Group.Waiters.IsCounted = true;
        queues.State.Observed += Observe;
        Observe(queues.State.Current);
        ResumeDeliveries();
    }

    /// <summary>The messages that do not reach their queues. Safe for concurrent use.</summary>
    public IEnumerable<HealthCondition> Conditions => _relay.Conditions.Concat(_undeliverable.Conditions);

    public void Dispose() => _timer.Dispose();

    private void Observe(QueueMachine machine)
    {
        _queues.WakeWaiters(machine);
        _timer.Observe(machine);
        _deaths.Observe(machine);
        _relay.Observe(machine, machine.Changed);
        _undeliverable.Observe(machine, machine.Changed);
    }

    /// <summary>Runs on the Raft loop after each change of the leader.</summary>
    private void ResumeDeliveries()
    {
        _queues.Replica.Loop.Jobs.Guard.Register(() => _queues.Replica.Post(ResumeDeliveries), _queues.Group.Leadership);
        if (_queues.Group.Status.IsLeader)
        {
            QueueId[] all = [.. _queues.State.Ask(QueueQuery.Queues).Queues.Select(static queue => queue.Id)];
            _relay.Observe(_queues.State.Current, all);
            _undeliverable.Reset(_queues.State.Current, all);
        }
    }
}
