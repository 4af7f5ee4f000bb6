using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Core;

namespace Wetware.Client.Hosting;

/// <summary>
/// Processes a queue while the host runs. A missing queue or right, or a handler that cannot be created, is reported as a health condition,
/// and is tried again.
/// </summary>
internal sealed partial class HostedConsumer : BackgroundService
{
    private readonly CancellationTokenSource _shutdownTimeout = new();
    private readonly ConsumerPlan _plan;
    private readonly IServiceProvider _services;
    private readonly IServiceScopeFactory _scopes;
    private readonly QueueClient _queues;
    private readonly ILogger _logger;
    private readonly ConsumerHealth _health;
    private object? _shared;
    private Exception? _failure;

    /// <exception cref="InvalidOperationException">
    /// The host has no session, or the handler needs a service that is not registered.
    /// </exception>
    public HostedConsumer(ConsumerPlan plan, IServiceProvider services)
    {
        _plan = plan;
        _services = services;
        _scopes = services.GetRequiredService<IServiceScopeFactory>();
        var session = ServiceGraph.SessionOf(services, $"the consumer of queue '{plan.Queue}'");
        session.Queues.Commands.Application = QueueReconciler.ApplicationOf(services);
        _logger = services.GetRequiredService<ILoggerFactory>().CreateLogger("Wetware.Consumer");
        services.GetRequiredService<ServiceGraph>().RequireResolvable(plan.Handler, key: null, $"the handler of queue '{plan.Queue}'");
        var application = services.GetRequiredService<ApplicationConditions>();
        _health = new(plan.Queue, application);
        application.Add(_health.Read);
        _queues = session.Queues;
    }

    public string Queue => _plan.Queue;

    /// <inheritdoc cref="ConsumerHealth.IsIdle"/>
    public bool IsIdle => _health.IsIdle;

    public static void AddTo(IServiceCollection services, Func<IServiceProvider, ConsumerPlan> plan)
    {
        ServiceGraph.AddTo(services);

        // AddHostedService would keep only the first consumer.
        services.AddSingleton<IHostedService>(provider => new HostedConsumer(plan(provider), provider));
    }

    /// <summary>Returns the first failure of a handler since the last call, for a test; null if there was none.</summary>
    public Exception? TakeFailure() => Interlocked.Exchange(ref _failure, null);

    /// <exception cref="InvalidOperationException">The container cannot resolve the handler.</exception>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (await TryHandlerAsync().ConfigureAwait(false) is InvalidOperationException failure)
        {
            throw new InvalidOperationException($"the handler of queue '{_plan.Queue}' cannot be created: {failure.Message}", failure);
        }

        await base.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
        await _shutdownTimeout.CancelAsync().ConfigureAwait(false);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // The host stops its services one after another. Listen to ApplicationStopping too, so that all consumers begin to drain at once.
        var lifetime = _services.GetRequiredService<IHostApplicationLifetime>();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, lifetime.ApplicationStopping);
        try
        {
            // Wait for all declared queues: this consumer's queue must have its limit on attempts, and the handler may use the others in a
            // transaction.
            var opened = _services.GetServices<QueueReconciler>().Select(static queue => queue.Opened);
            await Task.WhenAll(opened).WaitAsync(stop.Token).ConfigureAwait(false);
            await ProcessAsync(stop.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The host stopped before the consumer had opened its queue.
        }
        catch (ObjectDisposedException failure)
        {
            Ended(_logger, _plan.Queue, failure.Message);
        }
    }

    private async Task ProcessAsync(CancellationToken stop)
    {
        var ended = (Exception?)null;
        var handling = _plan.Options with
        {
            OnError = Report,
            OnDead = SessionLog.For(_logger),
            DrainLimit = _shutdownTimeout.Token,
            Observe = _health.Observe,
        };
        var retry = Outages.NewRetry();
        while (!stop.IsCancellationRequested)
        {
            try
            {
                while (_health.HasHandlerFailed)
                {
                    await retry.DelayAsync(stop).ConfigureAwait(false);
                    await TryHandlerAsync().ConfigureAwait(false);
                }

                var queue = await _queues.FindPartitionedAsync(_plan.Queue, stop).ConfigureAwait(false);
                await RunAsync(queue, handling, stop).ConfigureAwait(false);
                _health.OnDrained();
            }
            catch (WetwareException failure) when (failure != ended)
            {
                CannotConsume(_logger, _plan.Queue, failure.Message);
                if (!Outages.IsOutage(failure) && !IncarnationException.HasCaused(failure))
                {
                    _health.OnFailed(failure.Message);
                }

                await retry.DelayAsync(stop).ConfigureAwait(false);
            }
        }

        void Report(WetwareException failure)
        {
            if (failure is MessageException { Reason: FailureReason.Failed or FailureReason.TimedOut })
            {
                Interlocked.CompareExchange(ref _failure, failure.Reason == FailureReason.Failed ? failure.InnerException : failure, null);
            }

            Failed(_logger, failure is MessageException { Reason: FailureReason.Failed } ? failure.InnerException : null, failure.Message);
            try
            {
                _plan.Options.OnError?.Invoke(failure);
            }
            catch (Exception thrown)
            {
                Interlocked.CompareExchange(ref ended, thrown, null);
                throw;
            }
        }
    }

    /// <summary>Processes messages until the token is cancelled, or until a handler cannot be created.</summary>
    private async Task RunAsync(PartitionedQueue queue, HandlerOptions handling, CancellationToken stop)
    {
        using var run = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await _plan.Process(queue, new(_plan.Handler, _shared, _scopes, _health, run), handling, run.Token).ConfigureAwait(false);
    }

    /// <summary>Creates a handler without giving it a message, to check that it can be created.</summary>
    /// <returns>The exception if the creation failed; otherwise null.</returns>
    private async Task<Exception?> TryHandlerAsync()
    {
        try
        {
            var scope = _scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                // A handler that all messages share can safely outlive this scope, because it holds no scoped service.
                var handler = scope.ServiceProvider.GetRequiredService(_plan.Handler);
                _shared = _plan.IsShared ? handler : null;
            }

            _health.OnHandlerCreated();
            _health.OnHandlerRecovered();
            return null;
        }
        catch (Exception failure)
        {
            CannotCreate(_logger, _plan.Queue, failure);
            Interlocked.CompareExchange(ref _failure, failure, null);
            _health.OnHandlerFailed(failure);
            return failure;
        }
    }

    [LoggerMessage(3120, LogLevel.Warning, "a consumer goes on after an error: {Reason}")]
    private static partial void Failed(ILogger logger, Exception? failure, string reason);

    [LoggerMessage(3121, LogLevel.Error, "cannot consume queue '{Queue}', and tries again: {Reason}")]
    private static partial void CannotConsume(ILogger logger, string queue, string reason);

    [LoggerMessage(3122, LogLevel.Warning, "the consumer of queue '{Queue}' has ended: {Reason}")]
    private static partial void Ended(ILogger logger, string queue, string reason);

    [LoggerMessage(3124, LogLevel.Error, "cannot create the handler of queue '{Queue}', and takes no messages until it can")]
    private static partial void CannotCreate(ILogger logger, string queue, Exception failure);
}
