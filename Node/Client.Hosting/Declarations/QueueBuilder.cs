using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Wetware.Client.Hosting;
using Wetware.Core;

namespace Wetware.Client;

/// <summary>Adds to a queue that <see cref="WetwareBuilder.AddQueue"/> has declared.</summary>
public sealed class QueueBuilder<T>
{
    private readonly IServiceCollection _services;
    private readonly string _name;
    private bool _hasHandler;

    internal QueueBuilder(IServiceCollection services, string name)
    {
        _services = services;
        _name = name;
    }

    /// <summary>
    /// Runs a handler for each message, as long as the host runs. Each message gets a new handler in its own scope, unless the handler is
    /// registered as a singleton, or has no fields but the singletons that it takes. The start creates one, to check that it can.
    /// </summary>
    /// <typeparam name="THandler">Implements <see cref="IMessageHandler{T}"/>.</typeparam>
    /// <param name="options">Its concurrency, timeout, retries and drain; the defaults if null. Errors also go to the host's log.</param>
    /// <exception cref="WetwareOptionsException">An option is invalid, or the queue has a handler already.</exception>
    public QueueBuilder<T> AddHandler<
        [DynamicallyAccessedMembers(
            DynamicallyAccessedMemberTypes.PublicConstructors
                | DynamicallyAccessedMemberTypes.PublicFields
                | DynamicallyAccessedMemberTypes.NonPublicFields
        )]
            THandler
    >(HandlerOptions? options = null)
        where THandler : class, IQueueHandler<T>
    {
        var consumer = new QueueConsumerOptions { Handling = options ?? HandlerOptions.Default, CreateWith = null };
        consumer.Handling.Validate();
        if (_hasHandler)
        {
            throw new WetwareOptionsException(
                $"queue '{_name}' has a handler already, and only one gets each message; use a queue for each"
            );
        }

        _hasHandler = true;
        _services.TryAddScoped<THandler>();
        _services.AddConsumer(provider =>
            ConsumerPlan.Of<T, THandler>(_name, consumer, provider.GetRequiredKeyedService<DeclaredQueue<T>>(_name).Serializer) with
            {
                IsDeclared = true,
                IsShared = provider.GetRequiredService<ServiceGraph>().IsShareable(typeof(THandler)),
            }
        );
        return this;
    }
}
