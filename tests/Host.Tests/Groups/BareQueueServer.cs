using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Platform.Budget;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Access;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Host.Sessions;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Groups;

/// <summary>A server with only the parts that a transaction needs.</summary>
internal static class BareQueueServer
{
    public static QueueServer Of(IGroupRouter group, MemoryBudget memory, params (QueueId Id, string Name)[] queues)
    {
        var rights = new SessionRights(PeerId.None, SessionGrant.All, "the test");
        var budget = new CommandBudget(memory, memory: null!, static _ => MemoryAlarms.None);
        var names = new QueueNames(read: null!, moves: null!);
        Array.ForEach(queues, queue => names.Add(queue.Id, queue.Name));
        return new(
            group,
            new QueueDirectory(keys: null!, group, led: null!),
            new Outboxes(group, NullLogger.Instance),
            probes: null!,
            warnings: null!,
            new FailureDetail(group),
            new QueueGate(names, names, rights, budget),
            idempotent: null!,
            budget.NewLimiter(),
            recurring: null!,
            rights
        );
    }
}
