using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Wetware.Client.Hosting;

/// <summary>Adds hosted services that run on one instance of an application.</summary>
internal static class SingletonServiceCollectionExtensions
{
    /// <summary>Registers a singleton for <c>AddSingletonService</c>. If the services have a <see cref="LockClient"/>, that is used.</summary>
    public static IServiceCollection AddSingletonRunner<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TService
    >(this IServiceCollection services, string? name, LockOptions? options)
        where TService : class, IHostedService
    {
        // Use ToString, not FullName: the FullName of a generic type contains assembly versions, which differ during a rolling deployment.
        var key = new Key(name ?? typeof(TService).ToString());
        Ticket.RequireName(key.Name);
        options?.Validate();
        if (services.Any(service => key.Equals(service.ServiceKey)))
        {
            throw new InvalidOperationException(
                $"AddSingletonService was already called for '{key.Name}'; give each singleton its own name"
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
            var health = new SingletonHealth(key.Name, application);
            var logger = provider.GetRequiredService<ILoggerFactory>().CreateLogger("Wetware");
            var canary = provider.GetService<WetwareSession>() is { } session
                ? new SingletonCanary(key.Name, SingletonCanary.BuildOf(typeof(TService)), session.Keys, health, logger)
                : null;
            application.Add(() => health.Read() ?? canary?.Condition);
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
                Trial = Try,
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
            return Handle ?? throw new InvalidOperationException("only the services of AddSingletonService can take a LockHandle");
        }
    }
}
