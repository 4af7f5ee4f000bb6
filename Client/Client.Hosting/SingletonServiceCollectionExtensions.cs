using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Protocol.Health;

namespace Wetware.Client.Hosting;

/// <summary>Adds hosted services that run on one instance of an application.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SingletonServiceCollectionExtensions
{
    /// <summary>
    /// Runs a hosted service on the one instance that holds its lock. The service moves to another instance when that instance stops, dies
    /// or loses the cluster, and when the service throws. Each run gets a new scope and a new <typeparamref name="TService"/>, whose
    /// constructor can take the <see cref="ILockHandle"/>. A service that ends without an exception keeps the lock, so it is not started
    /// again while its host runs.
    /// </summary>
    /// <typeparam name="TService">The service, usually a <see cref="BackgroundService"/>.</typeparam>
    /// <param name="services">The host's services, with a node or a client. If they have a <see cref="LockClient"/>, that is used.</param>
    /// <param name="name">The name of the lock; by default, the full name of the type.</param>
    /// <param name="options">
    /// The time to live of the lock, and the number of instances that can hold it at once; the defaults if null.
    /// </param>
    /// <exception cref="WetwareException">The name or an option is invalid.</exception>
    /// <exception cref="InvalidOperationException">The host already has a singleton with this name.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddWetwareSingleton<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TService
    >(this IServiceCollection services, string? name = null, LockOptions? options = null)
        where TService : class, IHostedService => services.AddSingletonRunner<TService>(name, options, hasTrial: false);

    /// <summary>
    /// Registers a singleton. With <c>hasTrial</c>, each instance of the application creates and disposes the service at its start without
    /// running it, and the first instance of a new build takes the service over.
    /// </summary>
    internal static IServiceCollection AddSingletonRunner<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TService
    >(this IServiceCollection services, string? name, LockOptions? options, bool hasTrial)
        where TService : class, IHostedService
    {
        ArgumentNullException.ThrowIfNull(services);
        // Use ToString, not FullName: the FullName of a generic type contains assembly versions, which differ during a rolling deployment.
        var key = new Key(name ?? typeof(TService).ToString());
        Ticket.RequireName(key.Name);
        options?.Validate();
        if (services.Any(service => key.Equals(service.ServiceKey)))
        {
            throw new InvalidOperationException(
                $"AddWetwareSingleton was already called for '{key.Name}'; give each singleton its own name"
            );
        }

        services.AddKeyedScoped<TService>(key);
        services.TryAddScoped(static _ => new CurrentLock());
        services.TryAddScoped(static scope => scope.GetRequiredService<CurrentLock>().Take());
        services.TryAddScoped<ILockHandle>(static scope => scope.GetRequiredService<LockHandle>());
        ServiceGraph.AddTo(services);
        ApplicationConditions.AddTo(services);
        return services.AddSingleton<IHostedService>(provider =>
        {
            var part = $"singleton '{key.Name}'";
            var locks = provider.GetService<LockClient>() ?? ServiceGraph.SessionOf(provider, part).Locks;
            provider.GetRequiredService<ServiceGraph>().RequireResolvable(typeof(TService), key, part);
            var application = provider.GetRequiredService<ApplicationConditions>();
            var isStrict = HostedConnection.StrictOptionOf(provider);
            var health = new SingletonHealth(key.Name, application);
            var logger = provider.GetRequiredService<ILoggerFactory>().CreateLogger("Wetware");
            var canary =
                hasTrial && provider.GetService<WetwareSession>() is { } session
                    ? new SingletonCanary(key.Name, SingletonCanary.BuildOf(typeof(TService)), session.Keys, health, logger)
                    : null;
            application.Add(() =>
                health.Read() switch
                {
                    // An exception does not prove a broken build: the service may only have started before its database.
                    { StopsRollout: true } early when !hasTrial && !isStrict() => early with
                    {
                        Severity = ConditionSeverity.Warning,
                        StopsRollout = false,
                    },
                    var condition => condition ?? canary?.Condition,
                }
            );
            return new SingletonRunner(
                locks,
                key.Name,
                options,
                provider.GetRequiredService<IServiceScopeFactory>(),
                Create,
                health,
                logger
            )
            {
                Trial = hasTrial ? Try : null,
                Canary = canary,
            };
        });

        IHostedService Create(IServiceProvider scope, LockHandle held)
        {
            scope.GetRequiredService<CurrentLock>().Handle = held;
            return scope.GetRequiredKeyedService<TService>(key);
        }

        void Try(IServiceProvider scope)
        {
            var current = scope.GetRequiredService<CurrentLock>();
            try
            {
                _ = scope.GetRequiredKeyedService<TService>(key);
            }
            catch (InvalidOperationException) when (current.IsMissed)
            {
                // The service's constructor takes the lock handle, so only the lock's holder can create it.
            }
        }
    }

    private sealed record Key(string Name);

    /// <summary>Passes the lock of a run to the services of its scope.</summary>
    private sealed class CurrentLock
    {
        public LockHandle? Handle { get; set; }

        /// <summary>Whether a service has asked for the lock handle in a scope that has none.</summary>
        public bool IsMissed { get; private set; }

        public LockHandle Take()
        {
            IsMissed = Handle is null;
            return Handle ?? throw new InvalidOperationException("only the services of AddWetwareSingleton can take a LockHandle");
        }
    }
}
