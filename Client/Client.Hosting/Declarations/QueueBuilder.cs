using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Wetware.Client.Hosting;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Adds handlers, subscribers and recurring publishes to a queue that <see cref="WetwareBuilder.AddQueue"/> has declared.
/// </summary>
public sealed class QueueBuilder<T>
{
    private const DynamicallyAccessedMemberTypes HandlerMembers =
        DynamicallyAccessedMemberTypes.PublicConstructors
        | DynamicallyAccessedMemberTypes.PublicFields
        | DynamicallyAccessedMemberTypes.NonPublicFields;

    private readonly IServiceCollection _services;
    private readonly string _name;
    private readonly Func<IServiceProvider, IPayloadSerializer<T>> _serializer;
    private int _subscribers;
    private bool _hasHandler;

    internal QueueBuilder(IServiceCollection services, string name, Func<IServiceProvider, IPayloadSerializer<T>> serializer)
    {
        _services = services;
        _name = name;
        _serializer = serializer;
    }

    /// <summary>Whether the queue's declared options limit its concurrency or its rate.</summary>
    internal bool HasLeaseLimits { get; init; }

    private bool IsSubscriber { get; init; }

    /// <summary>
    /// Runs a handler for each message, as long as the host runs. Each message gets a new handler in its own scope. One handler is shared
    /// instead if it is registered as a singleton, or if its only fields are injected singletons. A handler is created when the host
    /// starts, to check that this works.
    /// </summary>
    /// <typeparam name="THandler">Implements <see cref="IMessageHandler{T}"/>.</typeparam>
    /// <param name="options">Its concurrency, timeout, retries and drain; the defaults if null. Errors also go to the host's log.</param>
    /// <exception cref="WetwareOptionsException">An option is invalid, or the queue has a handler already.</exception>
    public QueueBuilder<T> AddHandler<[DynamicallyAccessedMembers(HandlerMembers)] THandler>(HandlerOptions? options = null)
        where THandler : class, IMessageHandler<T> =>
        AddConsumer<THandler>(options, (handling, serializer) => ConsumerPlan.Of<T, THandler>(_name, handling, serializer));

    /// <summary>Like <see cref="AddHandler"/>, but the handler gets several messages in each call, and each call gets one scope.</summary>
    /// <typeparam name="THandler">Implements <see cref="IBatchHandler{T}"/>.</typeparam>
    /// <param name="size">The most messages in a batch, 1 to 1,024.</param>
    /// <param name="wait">How long a message waits for its batch to fill, up to an hour; 50 ms if null.</param>
    /// <param name="options">Its retries and drain; the defaults if null. <c>Concurrency</c> and <c>Timeout</c> apply to calls.</param>
    /// <inheritdoc cref="AddHandler" path="/exception"/>
    public QueueBuilder<T> AddBatchHandler<[DynamicallyAccessedMembers(HandlerMembers)] THandler>(
        int size,
        TimeSpan? wait = null,
        HandlerOptions? options = null
    )
        where THandler : class, IBatchHandler<T>
    {
        var batches = new BatchOptions(size, wait ?? BatchOptions.WaitDefault);
        Check($"the handler of queue '{_name}'", () => batches.Validate(options?.Concurrency ?? 1));
        return AddConsumer<THandler>(options, (handling, serializer) =>
            ConsumerPlan.OfBatches<T, THandler>(_name, handling, batches, serializer)
        );
    }

    /// <summary>
    /// Runs one of several handlers that each get every message. A subscriber has its own queue, named <c>QUEUE.NAME</c>, and so its own
    /// retries and dead letters. A publish by any application reaches all subscribers, or fails if one of them is full. The subscription
    /// stays in the cluster until it is removed there, and is a health condition once no build declares it. The cluster refuses it
    /// if the queue has another use, such as a handler of another application. Needs cluster level 11.
    /// </summary>
    /// <typeparam name="THandler">Implements <see cref="IMessageHandler{T}"/>.</typeparam>
    /// <param name="name">Its name among the queue's subscribers, of which there can be 16.</param>
    /// <param name="options">Its concurrency, timeout, retries and drain; the defaults if null.</param>
    /// <param name="queueOptions">
    /// The options of its own queue, as for <see cref="WetwareBuilder.AddQueue"/>. It inherits the source's <c>AttemptsMax</c>,
    /// <c>DeadLetters</c>, <c>MessagesMax</c> and <c>BytesMax</c>, each unless it is set here.
    /// </param>
    /// <exception cref="WetwareOptionsException">An option is invalid, the name is taken, or the queue has a handler of its own.</exception>
    public QueueBuilder<T> AddSubscriber<[DynamicallyAccessedMembers(HandlerMembers)] THandler>(
        string name,
        HandlerOptions? options = null,
        QueueOptions? queueOptions = null
    )
        where THandler : class, IMessageHandler<T> => AddSubscriber(name, queue => queue.AddHandler<THandler>(options), queueOptions);

    /// <inheritdoc cref="AddSubscriber{THandler}" path="/summary|/exception"/>
    /// <param name="name">Its name among the queue's subscribers, of which there can be 16.</param>
    /// <param name="configure">Adds the handler to its own queue, such as <c>queue =&gt; queue.AddBatchHandler&lt;Audit&gt;(100)</c>.</param>
    /// <param name="queueOptions">
    /// The options of its own queue, as for <see cref="WetwareBuilder.AddQueue"/>. It inherits the source's <c>AttemptsMax</c>,
    /// <c>DeadLetters</c>, <c>MessagesMax</c> and <c>BytesMax</c>, each unless it is set here.
    /// </param>
    public QueueBuilder<T> AddSubscriber(string name, Action<QueueBuilder<T>> configure, QueueOptions? queueOptions = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(configure);
        var queue = $"{_name}.{name}";
        Check($"subscriber '{name}' of queue '{_name}'", () => RequireSubscribable(queue, queueOptions ?? default));
        _subscribers++;
        _services.AddKeyedSingleton(_name, new SubscriberDeclaration.Declared(queue));
        _services.AddSingleton(new QueueChoice.Declared(queue, typeof(SubscriberDeclaration), queueOptions?.DeadLetters));
        QueueReconciler.AddTo(_services, queue, queueOptions, isSubscriber: true);
        _services.AddSingleton<IHostedService>(provider => provider.GetRequiredKeyedService<QueueReconciler>(queue));
        configure(new(_services, queue, _serializer) { IsSubscriber = true });
        return this;
    }

    /// <summary>
    /// Lets the cluster publish a value on a schedule, each occurrence exactly once. If running builds of the application declare it
    /// differently, the later build's definition applies, as with the options of the queue. The recurring publish stays in the cluster
    /// until it is removed there, and is a health condition once no build declares it.
    /// </summary>
    /// <param name="name">Its name in the cluster.</param>
    /// <param name="cron">
    /// A cron expression; see <see cref="RecurringPublish.Cron"/>. On a host with a node, an invalid one fails the start.
    /// </param>
    /// <param name="value">The value of each message.</param>
    /// <param name="configure">Changes the definition, such as <c>job =&gt; job with { TimeZone = "Europe/Berlin" }</c>.</param>
    /// <exception cref="WetwareException">The definition is invalid, or its name is declared already.</exception>
    public QueueBuilder<T> AddRecurring(string name, string cron, T value, Func<RecurringPublish, RecurringPublish>? configure = null) =>
        Add(
            new()
            {
                Name = name,
                Queue = _name,
                Cron = cron,
            },
            value,
            configure
        );

    /// <inheritdoc cref="AddRecurring(string, string, T, Func{RecurringPublish, RecurringPublish})" path="/summary|/exception"/>
    /// <param name="name">Its name in the cluster.</param>
    /// <param name="interval">The time between occurrences; see <see cref="RecurringPublish.Interval"/>.</param>
    /// <param name="value">The value of each message.</param>
    /// <param name="configure">Changes the definition, such as its rule for missed runs.</param>
    [OverloadResolutionPriority(-1)]
    public QueueBuilder<T> AddRecurring(
        string name,
        TimeSpan interval,
        T value,
        Func<RecurringPublish, RecurringPublish>? configure = null
    ) =>
        Add(
            new()
            {
                Name = name,
                Queue = _name,
                Interval = interval,
            },
            value,
            configure
        );

    /// <summary>Runs a check, and names the declaration in its failure.</summary>
    private static void Check(string part, Action check)
    {
        try
        {
            check();
        }
        catch (WetwareException failure)
        {
            throw new WetwareOptionsException($"cannot declare {part}: {failure.Message}");
        }
    }

    /// <exception cref="WetwareException">This queue cannot have such a subscriber.</exception>
    private void RequireSubscribable(string queue, QueueOptions options)
    {
        QueueFailures.RequireName(queue);
        var problem = this switch
        {
            { IsSubscriber: true } => "a subscriber cannot have subscribers",
            { HasLeaseLimits: true } =>
                "the queue's own ConcurrencyMax and RateMax would limit nothing; put them into the subscriber's queueOptions",
            { _hasHandler: true } => "the queue's own handler would get no message; declare that one with AddSubscriber too",
            { _subscribers: >= QueueLimits.SubscribersMax } => $"a queue can have {QueueLimits.SubscribersMax} subscribers",
            _ when options.Dedupe => $"its copies have no key; deduplicate in queue '{_name}' instead",
            _ when options.DeadLetters == _name => "its dead letters would go to all subscribers again",
            _ => WetwareBuilder.FindProblem(_services, queue, options),
        };
        if (problem is not null)
        {
            throw new WetwareException(FailureReason.Invalid, problem);
        }
    }

    private QueueBuilder<T> AddConsumer<[DynamicallyAccessedMembers(HandlerMembers)] THandler>(
        HandlerOptions? options,
        Func<HandlerOptions, IPayloadSerializer<T>, ConsumerPlan> plan
    )
        where THandler : class
    {
        var handling = options ?? HandlerOptions.Default;
        Check($"the handler of queue '{_name}'", handling.Validate);
        if (_hasHandler)
        {
            throw new WetwareOptionsException(
                $"queue '{_name}' has a handler already, and only one gets each message; for several, declare each with AddSubscriber"
            );
        }

        if (_subscribers > 0)
        {
            throw new WetwareOptionsException(
                $"queue '{_name}' has subscribers, so a handler of its own would get no message; declare it with AddSubscriber"
            );
        }

        _hasHandler = true;
        _services.AddKeyedSingleton(_name, new SubscriberDeclaration.Handled());
        _services.TryAddScoped<THandler>();
        HostedConsumer.AddTo(_services, provider =>
            plan(handling, _serializer(provider)) with
            {
                IsShared = provider.GetRequiredService<ServiceGraph>().IsShareable(typeof(THandler)),
            }
        );
        return this;
    }

    private QueueBuilder<T> Add(RecurringPublish definition, T value, Func<RecurringPublish, RecurringPublish>? configure)
    {
        definition = configure?.Invoke(definition) ?? definition;
        var part = $"recurring publish '{definition.Name}'";
        Check(part, () => RecurringCodec.Validate(definition));
        var declared = new RecurringDeclaration.Declared(definition.Name);
        if (definition.Queue != _name)
        {
            throw new WetwareOptionsException($"{part} belongs to queue '{_name}'; for '{definition.Queue}', add it to that queue");
        }

        if (_services.Any(one => !one.IsKeyedService && declared.Equals(one.ImplementationInstance)))
        {
            throw new WetwareOptionsException($"{part} is declared already; give each its own name");
        }

        _services.AddSingleton(declared);
        _services.AddKeyedSingleton(_name, (provider, _) =>
        {
            var complete = RecurringMessages.WithValue(definition, value, _serializer(provider));
            Check(part, () => RecurringCodec.Validate(complete));
            Check(part, () => provider.GetService<RecurringDeclaration.ScheduleCheck>()?.Invoke(complete));
            return complete;
        });
        return this;
    }
}
