using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Wetware.Client.Hosting;

/// <summary>
/// Finds wrong wiring in the registrations of a host, without creating a service. It cannot see into a factory, or a class with several
/// constructors.
/// </summary>
internal sealed class ServiceGraph(IServiceCollection services, IServiceProvider provider)
{
    private const DynamicallyAccessedMemberTypes Constructors = DynamicallyAccessedMemberTypes.PublicConstructors;

    public static void AddTo(IServiceCollection services) => services.TryAddSingleton(provider => new ServiceGraph(services, provider));

    /// <summary>Returns the session of a host.</summary>
    /// <exception cref="InvalidOperationException">The host has neither a node nor a client.</exception>
    public static WetwareSession SessionOf(IServiceProvider provider, string part) =>
        provider.GetService<WetwareSession>()
        ?? throw new InvalidOperationException($"{part} needs a node or a client; call AddWetware, AddWetwareRuntime or AddWetwareClient");

    /// <summary>Checks that all dependencies of a registered service are registered.</summary>
    /// <exception cref="InvalidOperationException">A dependency is missing.</exception>
    public void RequireResolvable(Type service, object? key, string part)
    {
        if (ClassOf(Find(service, key)) is { } type)
        {
            Require(type, part, allowsScoped: true, seen: []);
        }
    }

    /// <summary>Checks that all dependencies of a class are registered, and that none needs a scope.</summary>
    /// <exception cref="InvalidOperationException">A dependency is missing or scoped.</exception>
    public void RequireUnscoped([DynamicallyAccessedMembers(Constructors)] Type type, string part) =>
        Require(type, part, allowsScoped: false, seen: []);

    /// <summary>
    /// Whether one instance of a service can be shared by all scopes: the service is a singleton, or its only fields are injected
    /// singletons.
    /// </summary>
    public bool IsShareable(
        [DynamicallyAccessedMembers(
            Constructors | DynamicallyAccessedMemberTypes.PublicFields | DynamicallyAccessedMemberTypes.NonPublicFields
        )]
            Type type
    )
    {
        var registered = Find(type, key: null);
        if (registered?.Lifetime == ServiceLifetime.Singleton)
        {
            return true;
        }

        if (ClassOf(registered) != type || type.BaseType != typeof(object) || type.GetConstructors() is not [var constructor])
        {
            return false;
        }

        var parameters = constructor.GetParameters();
        var types = parameters.Select(static one => one.ParameterType).ToList();
        return !type.IsAssignableTo(typeof(IDisposable))
            && !type.IsAssignableTo(typeof(IAsyncDisposable))
            && parameters.All(one => Find(one.ParameterType, KeyOf(one))?.Lifetime == ServiceLifetime.Singleton)
            && type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic).All(one => types.Remove(one.FieldType));
    }

    private static string NameOf(Type type) =>
        type.IsConstructedGenericType
            ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GenericTypeArguments.Select(NameOf))}>"
            : type.Name;

    private static object? KeyOf(ParameterInfo parameter) => parameter.GetCustomAttribute<FromKeyedServicesAttribute>()?.Key;

    /// <summary>Whether a parameter receives the key of its own keyed service, or another service with that same key.</summary>
    private static bool InheritsKey(ParameterInfo parameter) =>
        parameter.IsDefined(typeof(ServiceKeyAttribute))
        || parameter.GetCustomAttribute<FromKeyedServicesAttribute>()?.LookupMode == ServiceKeyLookupMode.InheritKey;

    [return: DynamicallyAccessedMembers(Constructors)]
    private static Type? ClassOf(ServiceDescriptor? service) =>
        service is null || service.ServiceType.IsGenericTypeDefinition ? null
        : service.IsKeyedService ? service.KeyedImplementationType
        : service.ImplementationType;

    private void Require([DynamicallyAccessedMembers(Constructors)] Type type, string part, bool allowsScoped, HashSet<Type> seen)
    {
        if (!seen.Add(type) || type.GetConstructors() is not [var constructor])
        {
            return;
        }

        foreach (var parameter in constructor.GetParameters().Where(static one => !InheritsKey(one)))
        {
            var (wanted, key) = (parameter.ParameterType, KeyOf(parameter));
            if (!parameter.HasDefaultValue && IsMissing(wanted, key))
            {
                var name = key is null ? NameOf(wanted) : $"{NameOf(wanted)} with the key '{key}'";
                var kind = wanted.IsGenericType ? wanted.GetGenericTypeDefinition() : null;
                var remedy =
                    kind == typeof(IMessageQueue<>) ? "declare it with AddQueue"
                    : kind == typeof(MessageQueue<>) ? "declare it with AddQueue, and take an IMessageQueue"
                    : kind == typeof(IRemoteMachine<,,>) || kind == typeof(RemoteMachine<,,>)
                        ? "declare it with AddMachine or AddMachineClient"
                    : "add it to the host's services";
                throw new InvalidOperationException($"{part} cannot be created: {type.Name} needs {name}; {remedy}");
            }

            foreach (var service in FindAll(wanted, key))
            {
                if (service.Lifetime == ServiceLifetime.Scoped && !allowsScoped)
                {
                    throw new InvalidOperationException(
                        $"{part} has no scope, but {type.Name} takes the scoped service {NameOf(service.ServiceType)}; give it only singletons "
                            + "that never change, and publish a message to a handler for other work"
                    );
                }

                if (ClassOf(service) is { } inner)
                {
                    Require(inner, part, allowsScoped, seen);
                }
            }
        }
    }

    /// <summary>
    /// Whether a service is not registered. The container itself is asked, because a third-party container can have further registrations.
    /// </summary>
    private bool IsMissing(Type type, object? key) =>
        key is null
            ? provider.GetService<IServiceProviderIsService>()?.IsService(type) == false
            : provider.GetService<IServiceProviderIsKeyedService>()?.IsKeyedService(type, key) == false;

    private IEnumerable<ServiceDescriptor> FindAll(Type type, object? key) =>
        Find(type, key) is { } only ? [only]
        : type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IEnumerable<>)
            ? services.Where(one => one.ServiceType == type.GenericTypeArguments[0] && Equals(one.ServiceKey, key))
        : [];

    private ServiceDescriptor? Find(Type type, object? key) =>
        services.LastOrDefault(one => one.ServiceType == type && Equals(one.ServiceKey, key))
        ?? (type.IsConstructedGenericType ? Find(type.GetGenericTypeDefinition(), key) : null);
}
