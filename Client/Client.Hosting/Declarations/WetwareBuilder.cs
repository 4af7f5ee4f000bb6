using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Wetware.Client.Hosting;
using Wetware.Client.Serialization;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Declares the queues, handlers, singletons and state machines of an application. Wrong wiring fails the start of its host.</summary>
/// <param name="services">The host's services. They need a node or a client, which can be added before or after.</param>
public sealed class WetwareBuilder(IServiceCollection services)
{
    /// <summary>The section of the configuration with the options of the node or client.</summary>
    internal const string Section = "Wetware";

    /// <summary>The host's services.</summary>
    public IServiceCollection Services { get; } = DeclarationAudit.AddTo(services ?? throw new ArgumentNullException(nameof(services)));

    /// <summary>Takes the JSON of all queues and machines from a generated context instead of reflection, as Native AOT requires.</summary>
    /// <remarks>As by default, names are read in any case, fields are included, and a missing or null value that is required is an error.</remarks>
    public WetwareBuilder UseJson(JsonSerializerContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        Services.AddSingleton(PayloadJson.Of(context));
        return this;
    }

    /// <summary>Sets the options with which the messages of all declared queues and state machines are serialized as JSON.</summary>
    public WetwareBuilder UseJson(JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        Services.AddSingleton(new PayloadJson(options));
        return this;
    }

    /// <summary>
    /// Adds a converter to the JSON of all declared queues and state machines, for a type that cannot have <c>[JsonConverter]</c>. All
    /// checks stay on. Each application that reads the values needs it, and it must read the JSON that is stored already.
    /// </summary>
    /// <param name="converter">A converter or a factory. For the keys of a dictionary, it also converts property names.</param>
    public WetwareBuilder AddJsonConverter(JsonConverter converter)
    {
        ArgumentNullException.ThrowIfNull(converter);
        return Register(new([converter], []));
    }

    /// <summary>
    /// Lets the members of type <typeparamref name="TBase"/> in all declared queues and state machines hold a subclass, which can be in
    /// another assembly. Each application that reads the values needs the same call.
    /// </summary>
    /// <param name="name">The value of <c>$type</c> in its JSON. It stays if the class is renamed or moved.</param>
    /// <exception cref="ArgumentException">The class is abstract, or the class or the name is registered otherwise.</exception>
    public WetwareBuilder AddJsonSubclass<TBase, TSubclass>(string name)
        where TBase : class
        where TSubclass : TBase
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (typeof(TSubclass).IsAbstract || typeof(TSubclass) == typeof(TBase) || typeof(TBase) == typeof(object))
        {
            throw new ArgumentException(
                $"{typeof(TSubclass).Name} must be a concrete subclass of a class or interface of the application",
                nameof(name)
            );
        }

        var added = new JsonRegistrations.Subclass(typeof(TBase), typeof(TSubclass), name);
        var known = Services
            .Where(static one => one.ServiceType == typeof(JsonRegistrations))
            .SelectMany(static one => ((JsonRegistrations)one.ImplementationInstance!).Subclasses)
            .FirstOrDefault(one => one != added && one.Base == added.Base && (one.Type == added.Type || one.Name == name));
        return known is null
            ? Register(new([], [added]))
            : throw new ArgumentException($"{known.Type.FullName} is registered as '{known.Name}' already", nameof(name));
    }

    /// <summary>
    /// Declares a queue, and adds its <see cref="IMessageQueue{T}"/> to the services, also with its name as the key. After the host starts,
    /// the queue and its dead-letter queue are created or updated. Until then, the host is not ready, and calls on the queue wait.
    /// </summary>
    /// <param name="name">Its name: 1 to 255 bytes of UTF-8.</param>
    /// <param name="options">
    /// Its options; null to use the queue as it is, if another application owns them. If two builds declare different options, those that
    /// the cluster saw later apply. The earlier options return once no running instance has declared the later ones for a minute.
    /// </param>
    /// <param name="serializer">Converts its values; JSON if null.</param>
    /// <exception cref="WetwareOptionsException">An option is invalid, or the queue is declared already.</exception>
    public QueueBuilder<T> AddQueue<T>(string name, QueueOptions? options = null, IPayloadSerializer<T>? serializer = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        QueueFailures.RequireName(name);
        if (FindProblem(Services, name, options ?? default) is { } problem)
        {
            throw new WetwareOptionsException($"cannot declare queue '{name}': {problem}");
        }

        QueueChoice.AddTo(Services);
        Services.AddSingleton(new QueueChoice.Declared(name, typeof(IMessageQueue<T>), options?.DeadLetters));
        QueueReconciler.AddTo(Services, name, options);
        Services.AddKeyedSingleton(name, (provider, _) =>
            new DeclaredQueue<T>(provider.GetRequiredKeyedService<QueueReconciler>(name), SerializerOf(provider))
        );
        Services.TryAddKeyedSingleton<IMessageQueue<T>>(name, (provider, _) => provider.GetRequiredKeyedService<DeclaredQueue<T>>(name));
        Services.TryAddSingleton(static provider =>
            provider.GetRequiredKeyedService<IMessageQueue<T>>(provider.GetRequiredService<QueueChoice>().NameOf(typeof(IMessageQueue<T>)))
        );

        // Resolve the reconciler through the typed handle, so that a type without JSON metadata fails the start.
        Services.AddSingleton<IHostedService>(provider => provider.GetRequiredKeyedService<DeclaredQueue<T>>(name).Reconciler);
        if (serializer is null)
        {
            DeclaredJson.Declare(Services, $"queue '{name}'", [typeof(T)], static json => json.Check(typeof(T)));
        }

        return new(Services, name, SerializerOf) { HasLeaseLimits = options?.HasLeaseLimits == true };

        IPayloadSerializer<T> SerializerOf(IServiceProvider provider) =>
            serializer ?? DeclaredJson.Checked(provider).SerializerOf<T>(log: DeclaredJson.LogOf(provider, $"queue '{name}'"));
    }

    /// <summary>
    /// Runs a hosted service on the one instance of the application that holds its lock. The service moves when that instance stops, dies
    /// or loses the cluster, and when the service throws. Each run gets a new scope, and the service's constructor can take the
    /// <see cref="ILockHandle"/>. If the constructor does not take it, each instance also creates the service once at startup, without
    /// running it. The first instance of a new build takes the service over, and becomes ready when the service has run there for 30 s.
    /// </summary>
    /// <param name="name">The name of the lock; by default, the full name of the type.</param>
    /// <param name="options">
    /// The time to live of the lock, and the number of instances that can hold it at once; the defaults if null.
    /// </param>
    /// <exception cref="WetwareException">The name or an option is invalid.</exception>
    /// <exception cref="InvalidOperationException">The host already has a singleton with this name.</exception>
    public WetwareBuilder AddSingletonService<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TService>(
        string? name = null,
        LockOptions? options = null
    )
        where TService : class, IHostedService
    {
        Services.AddSingletonRunner<TService>(name, options);
        return this;
    }

    /// <summary>
    /// Adds the <see cref="IRemoteMachine{TCommand, TQuery, TReply}"/> of a state machine that other hosts run, and whose messages are
    /// JSON.
    /// </summary>
    public WetwareBuilder AddMachineClient<TCommand, TQuery, TReply>(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        Services.AddClientsOf(name, provider =>
            DeclaredJson.Checked(provider).ContractOf<TCommand, TQuery, TReply>(name, DeclaredJson.LogOf(provider, $"machine '{name}'"))
        );
        StartCheck.Add(Services, provider => provider.GetRequiredKeyedService<RemoteMachine<TCommand, TQuery, TReply>>(name));
        DeclaredJson.Declare(Services, $"machine '{name}'", [typeof(TCommand), typeof(TQuery), typeof(TReply)], static json =>
            json.CheckCalls<TCommand, TQuery, TReply>()
        );
        return this;
    }

    /// <summary>Why a queue cannot be declared; null if it can.</summary>
    internal static string? FindProblem(IServiceCollection services, string name, QueueOptions options) =>
        services.Any(one =>
            one.ServiceType == typeof(QueueChoice.Declared) && ((QueueChoice.Declared)one.ImplementationInstance!).Name == name
        )
            ? "it is declared already; keep the result of AddQueue to add to it"
        : options.DeadLetters == name ? "the dead-letter queue must be another one"
        : QueueUpdate.Problem(options, options);

    private WetwareBuilder Register(JsonRegistrations registration)
    {
        DeclaredJson.AddTo(Services);
        Services.AddSingleton(registration);
        return this;
    }
}
