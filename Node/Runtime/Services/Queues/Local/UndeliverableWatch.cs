using System.Collections.Concurrent;
using System.Text;
using Wetware.Host.Consensus;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>
/// Reports the queues that hold a committed message as a dead letter, because its target can never take it. No caller has got an error for it.
/// Only the leader reports them.
/// </summary>
internal sealed class UndeliverableWatch(RaftGroup group)
{
    private readonly ConcurrentDictionary<QueueId, HealthCondition> _found = new();

    /// <summary>Safe for concurrent use.</summary>
    public IEnumerable<HealthCondition> Conditions => group.Status.IsLeader ? _found.Values : [];

    /// <summary>Must be called on the Raft loop.</summary>
    public void Observe(QueueMachine machine, IReadOnlyList<QueueId> changed)
    {
        for (var i = 0; i < changed.Count; i++)
        {
            var queue = changed[i];
            if (!machine.HasUndeliverable(queue))
            {
                _found.TryRemove(queue, out _);
            }
            else if (!_found.ContainsKey(queue))
            {
                var name = Encoding.UTF8.GetString(machine.NameOf(queue));
                var message = $"queue '{name}' keeps a committed message as a dead letter, because its target can never take it";
                _found[queue] = new(ConditionKind.MessageUndeliverable, new(group.Id), message) { Replica = group.Topology.Node };
            }
        }
    }

    /// <summary>Starts again from all queues. A snapshot may have replaced them.</summary>
    public void Reset(QueueMachine machine, IReadOnlyList<QueueId> all)
    {
        _found.Clear();
        Observe(machine, all);
    }
}
