using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Core;

namespace Wetware.Client.Hosting;

/// <summary>Processes a queue while the host runs. A missing queue or right is logged and tried again, as operators can add it.</summary>
internal sealed partial class HostedConsumer(
    WetwareSession session,
    string name,
    QueueConsumerOptions options,
    Func<IServiceProvider, QueueMessage, CancellationToken, ValueTask> handle,
    IServiceScopeFactory scopes,
    IHostApplicationLifetime lifetime,
    ILogger logger
) : BackgroundService
{
    private readonly CancellationTokenSource _shutdownTimeout = new();

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
        await _shutdownTimeout.CancelAsync().ConfigureAwait(false);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // The host stops its services one after another. All consumers begin to drain before that.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, lifetime.ApplicationStopping);
        try
        {
            await ProcessAsync(stop.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // It had not opened its queue.
        }
        catch (ObjectDisposedException failure)
        {
            Ended(logger, name, failure.Message);
        }
    }

    private async Task ProcessAsync(CancellationToken stop)
    {
        var ended = (Exception?)null;
        var handling = options.Handling with { OnError = Report, DrainLimit = _shutdownTimeout.Token };
        for (var (retry, mayCreate) = (QueueProcessor.OutageRetry(), true); !stop.IsCancellationRequested; )
        {
            try
            {
                var queue = await OpenAsync(mayCreate, stop).ConfigureAwait(false);

                // A queue that an operator has deleted stays deleted.
                mayCreate = false;
                await queue.ProcessAsync(HandleAsync, handling, stop).ConfigureAwait(false);
            }
            catch (WetwareException failure) when (failure != ended)
            {
                CannotConsume(logger, name, failure.Message);
                await retry.DelayAsync(stop).ConfigureAwait(false);
            }
        }

        void Report(WetwareException failure)
        {
            Failed(logger, failure is MessageException { Reason: FailureReason.Failed } ? failure.InnerException : null, failure.Message);
            try
            {
                options.Handling.OnError?.Invoke(failure);
            }
            catch (Exception thrown)
            {
                Interlocked.CompareExchange(ref ended, thrown, null);
                throw;
            }
        }
    }

    private async Task<PartitionedQueue> OpenAsync(bool mayCreate, CancellationToken stop)
    {
        try
        {
            return await session.Queues.FindPartitionedAsync(name, stop).ConfigureAwait(false);
        }
        catch (WetwareException absent) when (absent.Reason == FailureReason.NotFound && mayCreate && options.CreateWith is { } wanted)
        {
            var queue = await session.Queues.OpenPartitionedAsync(name, partitions: 1, wanted, stop).ConfigureAwait(false);
            foreach (var warning in await session.Queues.CheckDeadLettersAsync(name, stop).ConfigureAwait(false))
            {
                Warning(logger, warning);
            }

            return queue;
        }
    }

    private async ValueTask HandleAsync(QueueMessage message, CancellationToken cancellationToken)
    {
        var scope = scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            await handle(scope.ServiceProvider, message, cancellationToken).ConfigureAwait(false);
        }
    }

    [LoggerMessage(3120, LogLevel.Warning, "a consumer goes on after an error: {Reason}")]
    private static partial void Failed(ILogger logger, Exception? failure, string reason);

    [LoggerMessage(3121, LogLevel.Error, "cannot consume queue '{Queue}', and tries again: {Reason}")]
    private static partial void CannotConsume(ILogger logger, string queue, string reason);

    [LoggerMessage(3122, LogLevel.Warning, "the consumer of queue '{Queue}' has ended: {Reason}")]
    private static partial void Ended(ILogger logger, string queue, string reason);

    [LoggerMessage(3123, LogLevel.Warning, "{Reason}")]
    private static partial void Warning(ILogger logger, string reason);
}
