using Wetware.Client;
using Wetware.Host.Consensus;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Queues;

/// <summary>The replicated queues.</summary>
internal sealed class QueuesService : IService
{
    private readonly Proposer _proposer;
    private readonly QueueStateMachine _machine;
    private readonly QueueNames _names;
    private readonly KeyWatch _changes;
    private readonly OffsetWatch _offsets;
    private readonly DueTimer _timer;

    /// <param name="proposer">Replicates commands, and answers queries.</param>
    /// <param name="machine">The queues. They have not been used yet.</param>
    /// <param name="loop">The loop of the machine's group.</param>
    /// <param name="group">The group that replicates the queues.</param>
    public QueuesService(Proposer proposer, QueueStateMachine machine, RaftLoop loop, RaftGroup group)
    {
        (_proposer, _machine) = (proposer, machine);
        _names = new QueueNames(() => proposer.ListAsync(machine));
        Ready = new ReadyWatch(loop, group.Id, machine);
        _changes = new KeyWatch(loop, group.Id, machine);
        _offsets = new OffsetWatch(loop, group.Id, machine);
        _timer = new DueTimer(loop, group);
        machine.Observed = changed =>
        {
            Ready.Observe(changed);
            _changes.Observe(changed);
            _offsets.Observe(changed);
            _timer.Observe(changed);
        };
    }

    /// <summary>Wakes the consumers that wait for a message.</summary>
    public ReadyWatch Ready { get; }

    public string Name => ServiceNames.Queues;

    public IServiceSession Open(SessionOpening session)
    {
        var server = new QueueServer(_proposer, _machine, new QueueGate(_names, session.Rights), Ready, _changes, _offsets);
        var queue = session.Rights.Serve<QueueService.Client>(server);
        return new Lent(wire => wire.SetQueue(queue), queue);
    }

    public ValueTask DisposeAsync()
    {
        _timer.Dispose();
        return default;
    }
}
