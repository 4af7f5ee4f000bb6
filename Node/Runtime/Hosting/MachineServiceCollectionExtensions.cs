using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Client.Hosting;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Hosting;

/// <summary>Registers state machines by dependency injection.</summary>
internal static class MachineServiceCollectionExtensions
{
    /// <summary>
    /// Registers a state machine. The host's start creates a trial instance, and checks that the name in the machine's contract is the
    /// registered name.
    /// </summary>
    public static IServiceCollection AddMachine<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors | DynamicallyAccessedMemberTypes.Interfaces)] TMachine
    >(this IServiceCollection services, string name, Func<MachineRegistration, MachineRegistration> configure)
        where TMachine : class, IReplicatedMachine
    {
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
            if (provider.GetService<HostedNode>() is null)
            {
                throw new InvalidOperationException(
                    $"{part} needs a node; call AddWetware or AddWetwareRuntime, or AddMachineClient to call it on other hosts"
                );
            }

            // Check the constructor's services only if the callback has not replaced the factory.
            var own = new MachineRegistration(name, () => Create(provider));
            var registration = configure(own);
            if (registration.Create == own.Create)
            {
                provider.GetRequiredService<ServiceGraph>().RequireUnscoped(typeof(TMachine), part);
            }

            CheckInstance(registration, provider);
        }
    }

    /// <summary>Adds the state machines that are registered in the service provider to the options of the node.</summary>
    public static RuntimeOptions WithMachinesOf(this RuntimeOptions options, IServiceProvider provider) =>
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
