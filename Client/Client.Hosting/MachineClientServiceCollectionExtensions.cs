using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Wetware.Client.Hosting;

/// <summary>Adds the clients of state machines to a host that has a node or a client.</summary>
public static class MachineClientServiceCollectionExtensions
{
    /// <summary>
    /// Adds the <see cref="IRemoteMachine{TCommand, TQuery, TReply}"/> of a state machine, and the class that implements it. Both, and the
    /// untyped <see cref="IRemoteMachine"/>, are also keyed services under the machine's name. <c>AddMachine</c> does this by itself.
    /// </summary>
    public static IServiceCollection AddWetwareMachineClient<TCommand, TQuery, TReply>(
        this IServiceCollection services,
        MachineContract<TCommand, TQuery, TReply> contract
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(contract);
        return services.AddClientsOf(contract.Name, _ => contract);
    }

    /// <summary>Adds the clients of a machine whose contract comes from other services.</summary>
    internal static IServiceCollection AddClientsOf<TCommand, TQuery, TReply>(
        this IServiceCollection services,
        string name,
        Func<IServiceProvider, MachineContract<TCommand, TQuery, TReply>> contract
    )
    {
        AddRaw(services, name);
        Add(services, name, typeof(RemoteMachine<TCommand, TQuery, TReply>), typeof(IRemoteMachine<TCommand, TQuery, TReply>), provider =>
            MachinesOf(provider).Get(contract(provider))
        );
        return services;
    }

    /// <summary>
    /// Adds the clients of a machine that this host runs. Only an instance of the machine knows its serializers, so the first use creates
    /// an instance.
    /// </summary>
    internal static void AddClientsOf<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.Interfaces)] TMachine>(
        this IServiceCollection services,
        string name,
        Func<IServiceProvider, object> create
    )
    {
        AddRaw(services, name);
        var typed = Array.Find(typeof(TMachine).GetInterfaces(), static one =>
            one.IsGenericType && one.GetGenericTypeDefinition() == typeof(ITypedMachine<,>)
        );
        if (typed?.GenericTypeArguments is [var client, var contract])
        {
            Add(services, name, client, contract, provider => ClientOf(create(provider), MachinesOf(provider).Get(name)));
        }
    }

    private static object ClientOf(object instance, RemoteMachine machine)
    {
        var client = ((ITypedMachine<object, object>)instance).ClientOf(machine);
        if (instance is IDisposable disposable)
        {
            disposable.Dispose();
        }
        else if (instance is IAsyncDisposable later)
        {
            Task.Run(() => later.DisposeAsync().AsTask()).GetAwaiter().GetResult();
        }

        return client;
    }

    private static MachineClient MachinesOf(IServiceProvider provider) =>
        ServiceGraph.SessionOf(provider, "the client of a machine").Machines;

    private static void AddRaw(IServiceCollection services, string name) =>
        Add(services, name, typeof(RemoteMachine), typeof(IRemoteMachine), provider => MachinesOf(provider).Get(name));

    private static void Add(IServiceCollection services, string name, Type client, Type contract, Func<IServiceProvider, object> create)
    {
        services.AddSingleton(new Added(client, name));
        services.TryAdd(ServiceDescriptor.KeyedSingleton(client, name, (provider, _) => create(provider)));
        services.TryAdd(ServiceDescriptor.KeyedSingleton(contract, name, (provider, _) => provider.GetRequiredKeyedService(client, name)));
        services.TryAddSingleton(client, provider => provider.GetRequiredKeyedService(client, OnlyName(provider, client)));
        services.TryAddSingleton(contract, provider => provider.GetRequiredService(client));
    }

    private static string OnlyName(IServiceProvider provider, Type client)
    {
        string[] names = [.. provider.GetServices<Added>().Where(one => one.Client == client).Select(static one => one.Name).Distinct()];
        return names is [var only]
            ? only
            : throw new InvalidOperationException(
                $"the machines '{string.Join("', '", names)}' have the same type of client; choose one with [FromKeyedServices(\"{names[0]}\")]"
            );
    }

    private sealed record Added(Type Client, string Name);
}
