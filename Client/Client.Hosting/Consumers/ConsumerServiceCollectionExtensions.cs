using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Wetware.Core;

namespace Wetware.Client.Hosting;

/// <summary>Adds consumers of queues to a host that has a node or a client.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ConsumerServiceCollectionExtensions
{
    /// <summary>
    /// Runs a handler for each message of a queue, as long as the host runs. The consumer logs its errors, waits through outages, and
    /// drains when the host stops. The handler is added as a scoped service, unless it is already registered.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="queue">The name of the queue.</param>
    /// <param name="options">How the queue is opened and processed; the defaults if null.</param>
    /// <exception cref="WetwareOptionsException">The message names the first invalid option.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddQueueConsumer<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler
    >(this IServiceCollection services, string queue, QueueConsumerOptions? options = null)
        where THandler : class, IQueueHandler
    {
        var valid = Validate(queue, options);
        services.AddConsumer(_ =>
            ConsumerPlan.Of(queue, valid, typeof(THandler), static (handler, message, stop) =>
                ((THandler)handler).HandleAsync(message, stop)
            )
        );
        services.TryAddScoped<THandler>();
        return services;
    }

    /// <summary>Runs a handler for each value of a queue. A payload that is not a valid value fails only its own message.</summary>
    /// <param name="services">The host's services.</param>
    /// <param name="queue">The name of the queue.</param>
    /// <param name="serializer">Reads the values.</param>
    /// <param name="options">How the queue is opened and processed; the defaults if null.</param>
    /// <exception cref="WetwareOptionsException">The message names the first invalid option.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddQueueConsumer<
        T,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler
    >(this IServiceCollection services, string queue, IPayloadSerializer<T> serializer, QueueConsumerOptions? options = null)
        where THandler : class, IQueueHandler<T>
    {
        ArgumentNullException.ThrowIfNull(serializer);
        var valid = Validate(queue, options);
        services.AddConsumer(_ => ConsumerPlan.Of<T, THandler>(queue, valid, serializer));
        services.TryAddScoped<THandler>();
        return services;
    }

    internal static void AddConsumer(this IServiceCollection services, Func<IServiceProvider, ConsumerPlan> plan)
    {
        ArgumentNullException.ThrowIfNull(services);
        ServiceGraph.AddTo(services);
        ApplicationConditions.AddTo(services);
        DeclarationAudit.AddTo(services);

        // AddHostedService would keep only the first consumer.
        services.AddSingleton<IHostedService>(provider => new HostedConsumer(plan(provider), provider));
    }

    private static QueueConsumerOptions Validate(string queue, QueueConsumerOptions? options)
    {
        ArgumentException.ThrowIfNullOrEmpty(queue);
        QueueFailures.RequireName(queue);
        options ??= QueueConsumerOptions.Default;
        options.Handling.Validate();
        return options;
    }
}
