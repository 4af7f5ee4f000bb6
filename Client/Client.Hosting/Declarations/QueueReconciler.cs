using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;

namespace Wetware.Client.Hosting;

/// <summary>Opens a declared queue, and keeps comparing it with its declaration while the host runs. Safe for concurrent use.</summary>
[SuppressMessage("Usage", "CA2213", Justification = "The source has no timer, and the loop can use its token after the disposal.")]
internal sealed partial class QueueReconciler : IHostedService, IDisposable
{
    /// <summary>
    /// The time between two comparisons. A repeated comparison writes nothing, unless running builds of the application declare different
    /// settings.
    /// </summary>
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How many conflicts in a row count as races with other instances of the application. Further ones are reported as a health condition.
    /// </summary>
    private const int RacesMax = 8;

    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stop = new();
    private readonly string _name;
    private readonly QueueClient _queues;
    private readonly QueueDeclaration? _declaration;
    private readonly RecurringDeclaration[] _recurring;
    private readonly SubscriberDeclaration? _subscribers;
    private readonly bool _hasHandler;
    private readonly ILogger _logger;
    private readonly Lazy<Task> _run;
    private volatile PartitionedQueue? _queue;
    private volatile HealthCondition? _condition;
    private volatile WetwareException? _failure;

    /// <exception cref="InvalidOperationException">The host has no session.</exception>
    public QueueReconciler(string name, QueueOptions? options, bool isSubscriber, IServiceProvider services)
    {
        var session = ServiceGraph.SessionOf(services, $"queue '{name}'");
        _name = name;
        _queues = services.GetService<QueueClient>() ?? session.Queues;
        _logger = services.GetRequiredService<ILoggerFactory>().CreateLogger("Wetware.Queues");
        _queues.Commands.Application = ApplicationOf(services);
        Inheritance = isSubscriber ? new(name, _queues, session.Keys) : null;
        _declaration = options is { } declared ? new(name, declared, _queues, session.Keys, _logger) : null;
        if (options is { } owned)
        {
            _queues.Commands.Owners.Add(name, owned);
        }

        _recurring = [.. services.GetKeyedServices<RecurringPublish>(name).Select(one => new RecurringDeclaration(one, session, _logger))];
        _hasHandler = services.GetKeyedService<SubscriberDeclaration.Handled>(name) is not null;
        if (services.GetKeyedServices<SubscriberDeclaration.Declared>(name).ToArray() is [_, ..] subscribers)
        {
            _subscribers = new(_queues, Array.ConvertAll(subscribers, one => services.GetRequiredKeyedService<QueueReconciler>(one.Queue)));
        }

        var audit = services.GetRequiredService<DeclarationAudit>();
        audit.Declare(QueueOwners.KeyOf(name), needsRecord: options is null);
        if (options is { DeadLetters: [_, ..] letters })
        {
            audit.Declare(QueueOwners.KeyOf(letters), needsRecord: false);
        }

        foreach (var job in services.GetKeyedServices<RecurringPublish>(name))
        {
            audit.Declare(RecurringDeclaration.Prefix + job.Name, needsRecord: false);
        }

        _condition = ApplicationConditions.Starting(name, $"queue '{name}'");
        _run = new(() => Task.Run(RunAsync));
        services.GetRequiredService<ApplicationConditions>().Add(() => _condition);
    }

    /// <summary>What the queue takes from its source; null unless it is that of a subscriber.</summary>
    public Inheritance? Inheritance { get; }

    /// <summary>The queue; null until it is open.</summary>
    public PartitionedQueue? Queue => _queue;

    /// <summary>
    /// Completes when the queue is open. Reading this property also starts the reconciliation, because a service that the host starts
    /// earlier can need the queue.
    /// </summary>
    public Task Opened
    {
        get
        {
            _ = _run.Value;
            return _opened.Task;
        }
    }

    /// <summary>Adds the reconciler of a queue, also with the queue's name as its key. The caller adds it as a hosted service.</summary>
    public static void AddTo(IServiceCollection services, string name, QueueOptions? options, bool isSubscriber = false)
    {
        services.AddKeyedSingleton(name, (provider, _) => new QueueReconciler(name, options, isSubscriber, provider));
        services.AddSingleton(provider => provider.GetRequiredKeyedService<QueueReconciler>(name));
    }

    /// <summary>The name by which the cluster tells this application from others, in all its builds; empty without a host.</summary>
    public static string ApplicationOf(IServiceProvider services) => services.GetService<IHostEnvironment>()?.ApplicationName ?? "";

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _ = _run.Value;
        return Task.CompletedTask;
    }

    /// <summary>
    /// Does nothing. Reconciliation continues until disposal, because a service that the host stops later can still publish.
    /// </summary>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => _ = _stop.CancelAsync();

    /// <summary>Waits until the queue is open, for at most the session's <c>OutageMax</c>.</summary>
    /// <exception cref="WetwareException">It is not open by then, or the cluster has refused it.</exception>
    public async Task<PartitionedQueue> OpenAsync(CancellationToken cancellationToken)
    {
        if (_queue is null && (_failure is not { } failure || Outages.IsOutage(failure)))
        {
            Task changed = Task.WhenAny(Opened, _run.Value);
            var patience = _queues.Commands.Current.Session.OutageMax;
            await changed.WaitAsync(patience, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }

        return _queue ?? throw NotOpen();
    }

    private WetwareException NotOpen() =>
        _failure is { } failure && !Outages.IsOutage(failure)
            ? new(failure.Reason, $"queue '{_name}' is not open: {failure.Message}", failure)
            : new(FailureReason.Unavailable, $"queue '{_name}' is not open yet, because the cluster has not answered", _failure);

    private async Task RunAsync()
    {
        // Detach this background loop from the trace of the caller that happened to start it.
        Activity.Current = null;
        var stop = _stop.Token;
        var retry = Outages.NewRetry();
        try
        {
            for (var races = 0; ; )
            {
                PartitionedQueue? found = null;
                try
                {
                    found = await ClaimAsync(await FindAsync(stop).ConfigureAwait(false), stop).ConfigureAwait(false);
                    if (_declaration is not null && await _declaration.ReconcileAsync(found, stop).ConfigureAwait(false))
                    {
                        found = await _queues.FindPartitionedAsync(_name, stop).ConfigureAwait(false);
                    }

                    if (Inheritance is not null && await Inheritance.ReconcileAsync(found, stop).ConfigureAwait(false))
                    {
                        found = await _queues.FindPartitionedAsync(_name, stop).ConfigureAwait(false);
                    }

                    await (_declaration?.RequireDeadLettersAsync(found.Partitions[0], stop) ?? Task.CompletedTask).ConfigureAwait(false);

                    // Subscribe before the queue is open, so that this host's first publish reaches all its subscribers.
                    await (_subscribers?.SubscribeAsync(found, stop) ?? Task.CompletedTask).ConfigureAwait(false);
                    Open(found);
                    foreach (var recurring in _recurring)
                    {
                        await recurring.ReconcileAsync(stop).ConfigureAwait(false);
                    }

                    _condition = await CheckUsesAsync(found, stop).ConfigureAwait(false);
                    races = 0;
                    retry.Reset();
                    await Task.Delay(s_interval, stop).ConfigureAwait(false);
                }
                catch (WetwareException failure)
                {
                    if (Outages.IsOutage(failure))
                    {
                        _failure = failure;
                    }
                    else if (failure.Reason != FailureReason.Conflict || ++races > RacesMax)
                    {
                        Fail(failure, found);
                    }

                    await retry.DelayAsync(stop).ConfigureAwait(false);
                }
            }
        }
        catch (Exception failure) when (failure is ObjectDisposedException || stop.IsCancellationRequested)
        {
            // The host has stopped.
        }
        catch (Exception failure)
        {
            Fail(new(FailureReason.Failed, ConsumerErrors.Describe(failure), failure), found: null);
        }
    }

    /// <summary>
    /// Finds the queue, and creates it only if this instance has never opened it. A queue that an operator has deleted stays deleted until
    /// an instance of the application starts.
    /// </summary>
    private async Task<PartitionedQueue> FindAsync(CancellationToken stop)
    {
        try
        {
            if (_queue is { Partitions: [var first, ..] } known)
            {
                var now = await _queues.DescribeAsync(first.Name, stop).ConfigureAwait(false);
                if (now.Id == first.Id && now.Options == first.Options && !first.Binding.Commands.Session.HasEnded)
                {
                    return known;
                }
            }
        }
        catch (WetwareException absent) when (absent.Reason == FailureReason.NotFound)
        {
            // The queue may have been created again with another number of partitions, so look it up by name.
        }

        try
        {
            return await _queues.FindPartitionedAsync(_name, stop).ConfigureAwait(false);
        }
        catch (WetwareException absent) when (absent.Reason == FailureReason.NotFound && _queue is null)
        {
            var creating = _declaration?.CreateAsync(Inheritance, stop)
                ?? Inheritance?.CreateAsync(default, stop)
                ?? _queues.Provisional.OpenPartitionedAsync(_name, 1, default, stop);
            await creating.ConfigureAwait(false);
            return await _queues.FindPartitionedAsync(_name, stop).ConfigureAwait(false);
        }
    }

    /// <summary>Takes a queue for a subscriber. That comes before any change or use of it, because it may belong to somebody else.</summary>
    /// <exception cref="WetwareException">The queue has another use, or the cluster has not answered.</exception>
    private async Task<PartitionedQueue> ClaimAsync(PartitionedQueue queue, CancellationToken stop)
    {
        if (Inheritance is null)
        {
            return queue;
        }

        try
        {
            var source = await Inheritance.DescribeSourceAsync(stop).ConfigureAwait(false);
            var application = _hasHandler ? _queues.Commands.Application : "";
            await QueueUsers.ClaimAsync(_queues.Commands.Current, source, queue, application, stop).ConfigureAwait(false);
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Denied)
        {
            // The consumer or the subscription needs the same right, and reports it.
        }

        return queue;
    }

    /// <summary>Tells the cluster that the queue has an owner and a handler. Its first partition stands for all.</summary>
    /// <returns>The first partition; null if there is nothing to tell, or its placement group does not answer.</returns>
    /// <exception cref="WetwareException">The queue refuses a handler.</exception>
    private async Task<QueueInfo?> DeclareUsesAsync(PartitionedQueue queue, CancellationToken stop)
    {
        if (_declaration is null && !_hasHandler)
        {
            return null;
        }

        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop);
        if (queue.Partitions.Count > 1)
        {
            patience.CancelAfter(Scheduling.ConsumerLimits.PartitionPatience);
        }

        var commands = _queues.Commands.Current;
        try
        {
            var first = await commands.DescribeAsync(queue.Partitions[0].Name, patience.Token).ConfigureAwait(false);
            if (_hasHandler)
            {
                await QueueUsers.DeclareHandlerAsync(commands, first, _queues.Commands.Application, patience.Token).ConfigureAwait(false);
            }

            if (_declaration is not null && first.Traits.HasFlag(QueueTraits.Provisional))
            {
                await QueueUsers.DeclareAsync(commands, first, DeclaredUse.Owner, patience.Token).ConfigureAwait(false);
            }

            return first;
        }
        catch (Exception failure)
            when (failure is WetwareException { Reason: FailureReason.Denied }
                || (queue.Partitions.Count > 1 && (patience.IsCancellationRequested || failure is WetwareException { IsTransient: true }))
            )
        {
            // The consumer reports a missing right itself, and goes on with the partitions that answer. Each of its leases records it too.
            return null;
        }
    }

    /// <returns>A warning if subscribers keep messages from a handler, or cannot take the queue's earlier ones; otherwise null.</returns>
    private async Task<HealthCondition?> CheckUsesAsync(PartitionedQueue queue, CancellationToken stop)
    {
        var first = await DeclareUsesAsync(queue, stop).ConfigureAwait(false);
        HealthCondition? warning = null;
        if (_subscribers is not null)
        {
            warning = await _subscribers.PassOnAsync(_name, stop).ConfigureAwait(false);
        }
        else if (_hasHandler)
        {
            warning = SubscriberDeclaration.OfIdleHandler(_name, first);
        }

        if (warning is not null && warning.Message != _condition?.Message)
        {
            Warning(_logger, warning.Message, warning.Remedy);
        }

        return warning;
    }

    private void Open(PartitionedQueue queue)
    {
        _queue = queue;
        _subscribers?.Announce(queue);
        _opened.TrySetResult();
    }

    /// <summary>Reports that the queue is not as declared. If the queue exists, it is opened and used as it is.</summary>
    private void Fail(WetwareException failure, PartitionedQueue? found)
    {
        var message = $"queue '{_name}' is not as declared: {failure.Message}";
        if (message != _condition?.Message)
        {
            NotAsDeclared(_logger, message);
        }

        // If the cluster level is too low, that is only a warning: the level can be raised only
        // after the rollout, which an error would block.
        var awaitsLevel = found is not null && failure.Reason == FailureReason.Unsupported;
        _condition = new(ConditionKind.QueueNotAsDeclared, new(default, _name), message)
        {
            Severity = awaitsLevel ? ConditionSeverity.Warning : ConditionSeverity.Error,
            StopsRollout = !awaitsLevel && _condition?.StopsRollout == true,
        };
        _failure = failure;
        if (found is not null)
        {
            Open(found);
        }
    }

    [LoggerMessage(3147, LogLevel.Warning, "{Problem}; {Remedy}")]
    private static partial void Warning(ILogger logger, string problem, string remedy);

    [LoggerMessage(3132, LogLevel.Error, "{Reason}")]
    private static partial void NotAsDeclared(ILogger logger, string reason);
}
