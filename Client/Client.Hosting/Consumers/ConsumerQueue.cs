using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;

namespace Wetware.Client.Hosting;

/// <summary>
/// Opens the queue of a hosted consumer. <see cref="QueueConsumerOptions.CreateWith"/> changes no existing queue, so a health condition is
/// reported if the existing queue lacks an option that <c>CreateWith</c> sets.
/// </summary>
internal sealed partial class ConsumerQueue(string name, QueueOptions? createWith, WetwareSession session, ILogger logger)
{
    /// <summary>The time between two checks of a queue that is missing an option.</summary>
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(10);

    private volatile HealthCondition? _condition;

    /// <summary>The condition that reports a missing option; null if none is missing. Safe for concurrent use.</summary>
    public HealthCondition? Condition => _condition;

    public bool HasOpened { get; private set; }

    /// <summary>Opens the queue. It is created only on the first opening, so a queue that an operator has deleted stays deleted.</summary>
    /// <exception cref="WetwareException">There is no such queue, or the cluster has refused or not answered.</exception>
    public async Task<PartitionedQueue> OpenAsync(CancellationToken stop)
    {
        var wanted = createWith.GetValueOrDefault();
        if (!HasOpened && wanted != default)
        {
            await QueueDeclaration.MarkOwnedAsync(name, session.Keys, stop).ConfigureAwait(false);
        }

        var queue = await FindOrCreateAsync(stop).ConfigureAwait(false);
        if (wanted != default && queue.Partitions[0].Options is var actual && actual != wanted)
        {
            Warning(logger, Explain(actual));
        }

        HasOpened = true;
        Compare(queue);
        return queue;
    }

    /// <summary>
    /// Clears the health condition once the queue has the options. Runs until the token is cancelled, and does not throw.
    /// </summary>
    public async Task WatchAsync(CancellationToken stop)
    {
        while (createWith.GetValueOrDefault() != default && !stop.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(s_interval, stop).ConfigureAwait(false);
                if (_condition is not null)
                {
                    Compare(await session.Queues.FindPartitionedAsync(name, stop).ConfigureAwait(false));
                }
            }
            catch (Exception failure) when (failure is WetwareException or ObjectDisposedException or OperationCanceledException)
            {
                // Ignored here: the consumer itself reports why it cannot reach its queue.
            }
        }
    }

    private async Task<PartitionedQueue> FindOrCreateAsync(CancellationToken stop)
    {
        var queues = session.Queues;
        try
        {
            return await queues.FindPartitionedAsync(name, stop).ConfigureAwait(false);
        }
        catch (WetwareException absent) when (absent.Reason == FailureReason.NotFound && !HasOpened && createWith is { } wanted)
        {
            var queue = await queues.OpenPartitionedAsync(name, partitions: 1, wanted, stop).ConfigureAwait(false);
            foreach (var warning in await queues.CheckDeadLettersAsync(name, stop).ConfigureAwait(false))
            {
                Warning(logger, warning);
            }

            return queue;
        }
    }

    /// <summary>
    /// Sets the health condition if the queue is missing an option. A different value of an option is not reported, because an operator may
    /// have chosen it.
    /// </summary>
    private void Compare(PartitionedQueue queue)
    {
        var (wanted, actual) = (createWith.GetValueOrDefault(), queue.Partitions[0].Options);
        var lacks = (wanted.Dedupe && !actual.Dedupe) || !DeclaredOptions.Of(wanted).Keys.All(DeclaredOptions.Of(actual).ContainsKey);
        _condition = lacks
            ? new(ConditionKind.QueueNotAsDeclared, new(default, name), Explain(actual))
            {
                Severity = ConditionSeverity.Warning,
                Remedy = "declare the queue with AddQueue, or run 'ww queue update'",
            }
            : null;
    }

    private string Explain(QueueOptions actual) =>
        $"{QueueUpdate.Differs(name, actual, createWith.GetValueOrDefault()).Message}; CreateWith changes no queue, but AddQueue does";

    [LoggerMessage(3123, LogLevel.Warning, "{Reason}")]
    private static partial void Warning(ILogger logger, string reason);
}
