using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues.Access;
using Wetware.Host.Services.Queues.Quotas;
using Wetware.Host.Services.Queues.Recurring;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Host.Sessions;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues;

/// <summary>The replicated queues.</summary>
internal sealed class QueuesService(
    IGroupRouter queues,
    QueueDirectory homes,
    Func<Task<IEnumerable<GroupId>>> groups,
    CommandBudget commandBudget,
    RecurringStore recurring,
    ILogger logger
) : ISessionService
{
    private readonly QueueNames _names = new(
        async () => (await queues.AskAsync(QueueQuery.Queues, CancellationToken.None).ConfigureAwait(false)).Queues,
        () => QueueMove.ListAsync(queues, CancellationToken.None)
    );
    private readonly QueueNames _placed = new(() => homes.ListAsync(), () => QueueMove.ListAsync(queues, CancellationToken.None));
    private readonly Outboxes _outboxes = new(queues, logger);
    private readonly GroupProbes _probes = new(queues);
    private readonly DeadLetterWarnings _warnings = new(queues, logger);
    private readonly FailureDetail _failures = new(queues);
    private readonly ConditionalWeakTable<RightsLife, TenantUsage> _usages = [];

    /// <summary>
    /// Returns whether an account shares its idempotency keys with other accounts, under <see cref="IdempotencyKeys.Anonymous"/>.
    /// </summary>
    public required Func<SessionRights, bool> SharesIdempotencyKeys { get; init; }

    public required RecentConsumers Consumers { get; init; }

    public string Name => ServiceNames.Queues;

    public SessionPart Open(SessionContext session)
    {
        var guarded = session.Rights is { QueueBytesMax: { } quota } rights
            ? new QuotaGuard(
                queues,
                _usages.GetValue(rights.Life, _ =>
                    new(new TenantMeter(queues, homes, groups, rights.PaysFor, rights.PaidKeys).MeasureAsync, queues.Time)
                ),
                quota
            )
            : queues;
        var isShared = session.ReservedKeys is null && SharesIdempotencyKeys(session.Rights);
        var recordOwner = SessionRights.NumberOf(isShared ? IdempotencyKeys.Anonymous : IdempotencyKeys.OwnerOf(session.Rights));
        var gate = new QueueGate(_names, _placed, session.Rights, commandBudget)
        {
            ReservedKeys = session.ReservedKeys,
            RecordOwner = recordOwner,
            Consumers = Consumers,
        };
        var server = new QueueServer(
            guarded,
            homes,
            _outboxes,
            _probes,
            _warnings,
            _failures,
            gate,
            new IdempotentProposals(queues, recordOwner, session.Rights.Life.Limiter),
            commandBudget.NewLimiter(),
            new RecurringHandler(recurring, session.Rights),
            session.Rights
        );
        return new(server);
    }
}
