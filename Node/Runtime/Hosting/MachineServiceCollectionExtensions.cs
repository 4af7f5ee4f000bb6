using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Client.Hosting;
using Wetware.Core;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Hosting;

/// <summary>Registers state machines by dependency injection.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class MachineServiceCollectionExtensions
{
    /// <summary>Lets the node of <c>AddWetware</c> host a replicated state machine, and adds its client to the services.</summary>
    /// <typeparam name="TMachine">
    /// Its class. Each instance is a new one, whose constructor gets its arguments from the services.
    /// </typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="name">Its name in the cluster and in policies.</param>
    /// <param name="version">The highest version of the machine's behaviour that this build of the application implements.</param>
    /// <param name="replicas">The number of replicas, 3 or 5. The machine has fewer while fewer nodes register it.</param>
    /// <exception cref="WetwareOptionsException">An argument is invalid, or the name is registered already.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddWetwareMachine<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors | DynamicallyAccessedMemberTypes.Interfaces)] TMachine
    >(this IServiceCollection services, string name, int version = 1, int replicas = 3)
        where TMachine : class, IReplicatedMachine =>
        services.AddWetwareMachine<TMachine>(name, machine => machine with { Version = version, Replicas = replicas });

    /// <summary>Lets the node of <c>AddWetware</c> host a replicated state machine, with any of its options.</summary>
    /// <typeparam name="TMachine">Its class. Each instance is a new one, whose constructor gets its arguments from the services.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="name">Its name in the cluster and in policies.</param>
    /// <param name="configure">Changes the registration, such as <c>machine =&gt; machine with { Version = 2, HoldUpgrade = true }</c>.</param>
    /// <exception cref="WetwareOptionsException">An option is invalid, or the name is registered already.</exception>
    [OverloadResolutionPriority(-1)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddWetwareMachine<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors | DynamicallyAccessedMemberTypes.Interfaces)] TMachine
    >(this IServiceCollection services, string name, Func<MachineRegistration, MachineRegistration> configure)
        where TMachine : class, IReplicatedMachine => services.AddMachine<TMachine>(name, configure, hasTrial: false);

    /// <summary>
    /// Registers a state machine. With <c>hasTrial</c>, the host's start creates a trial instance, and checks that the name in the
    /// machine's contract is the registered name. A missing node or a scoped service then fails the start also if the host is not strict.
    /// </summary>
    internal static IServiceCollection AddMachine<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors | DynamicallyAccessedMemberTypes.Interfaces)] TMachine
    >(this IServiceCollection services, string name, Func<MachineRegistration, MachineRegistration> configure, bool hasTrial)
        where TMachine : class, IReplicatedMachine
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        var added = new Added(provider => configure(new(name, () => Create(provider!))));
        var earlier = services
            .Where(static service => service.ServiceType == typeof(Added))
            .Select(static one => (Added)one.ImplementationInstance!);
        MachineRegistration.Validate(earlier.Append(added).Select(static one => one.Bind(null)));
        services.AddClientsOf<TMachine>(added.Bind(null).Name, provider => added.Bind(provider).Create());
        ServiceGraph.AddTo(services);
        StartCheck.Add(services, Check);
        return services.AddSingleton(added);

        IReplicatedMachine Create(IServiceProvider provider) =>
            WithJson(ActivatorUtilities.CreateInstance<TMachine>(provider), name, provider);

        void Check(IServiceProvider provider)
        {
            var part = $"machine '{name}'";
            Action<string> suspect = hasTrial
                ? static problem => throw new InvalidOperationException(problem)
                : problem => StartCheck.Suspect(provider, problem);
            if (provider.GetService<HostedNode>() is null)
            {
                // A front end can share its registrations with the hosts that run the machine, and use only the machine's client.
                suspect($"{part} needs a node; call AddWetware or AddWetwareRuntime, or AddMachineClient to call it on other hosts");
                return;
            }

            // Check the constructor's services only if the callback has not replaced the factory.
            var own = new MachineRegistration(name, () => Create(provider));
            var registration = configure(own);
            if (registration.Create == own.Create)
            {
                provider.GetRequiredService<ServiceGraph>().RequireUnscoped(typeof(TMachine), part, suspect);
            }

            if (hasTrial)
            {
                CheckInstance(registration, provider);
            }
        }
    }

    /// <summary>Adds the state machines that are registered in the service provider to the options of the node.</summary>
    internal static RuntimeOptions WithMachinesOf(this RuntimeOptions options, IServiceProvider provider) =>
        options with
        {
            Machines = [.. options.Machines, .. provider.GetServices<Added>().Select(one => one.Bind(provider))],
        };

    private static IReplicatedMachine WithJson(IReplicatedMachine machine, string name, IServiceProvider provider)
    {
        (machine as IJsonMachine)?.Use(DeclaredJson.Of(provider), DeclaredJson.LogOf(provider, $"machine '{name}'"));
        return machine;
    }

    private static void CheckInstance(MachineRegistration registration, IServiceProvider provider)
    {
        var machine = registration.Create();
        var name = (machine as ITypedMachine<object, object>)?.ContractName;
        var report = (machine as IJsonMachine)?.Review();
        _ = MachineInstance.Dispose(machine);
        if (report is not null)
        {
            DeclaredJson.Report(provider, $"machine '{registration.Name}'", report);
        }

        if (name is not null && name != registration.Name)
        {
            throw new InvalidOperationException(
                $"machine '{registration.Name}' has the name '{name}' in its contract, by which callers look for it; use one name for both"
            );
        }
    }

    /// <param name="Bind">
    /// Returns the registration. With a null service provider, the registration can be validated, but cannot create a machine.
    /// </param>
    private sealed record Added(Func<IServiceProvider?, MachineRegistration> Bind);
}
