using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Core;
using Wetware.Host;
using Wetware.Host.Hosting;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>Extension methods that add a node (without the optional modules) and state machines to an application.</summary>
public static class WetwareRuntimeExtensions
{
    /// <summary>
    /// Runs a node without the optional modules together with the host, with the options in the section <c>Wetware</c> of its
    /// configuration. Adds the node, its session and clients, and health checks with the tags "ready", "traffic" and "live". A rollout must
    /// wait for "ready". The options are read and checked when the host starts. After a transient fault the node restarts, and the injected
    /// objects stay valid. After a fatal one the host stops, and its <c>Run</c> throws.
    /// </summary>
    /// <param name="builder">The application.</param>
    /// <param name="configure">Changes the options from the section.</param>
    /// <exception cref="InvalidOperationException">The host already has a node or a client.</exception>
    public static WetwareBuilder AddWetwareRuntime(
        this IHostApplicationBuilder builder,
        Func<RuntimeOptions, RuntimeOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddSingleton(new SectionCheck.OnBuilder(RuntimeOptions.Default));
        var section = builder.Configuration.GetSection(WetwareBuilder.Section);
        return new(HostedNode.Add(builder.Services, static supervisor => new WetwareRuntime(supervisor), _ => Bind()));

        RuntimeOptions Bind()
        {
            var options = OptionsBinder.Bind(section, new RuntimeOptions());
            return configure?.Invoke(options) ?? options;
        }
    }

    /// <summary>
    /// Lets the node host a replicated state machine, and adds its <see cref="IRemoteMachine{TCommand, TQuery, TReply}"/> to the services,
    /// also as a keyed service with the machine's name as the key. The host's start fails if it has no node, if the machine's constructor
    /// takes a missing or scoped service, or if the machine's contract has another name.
    /// </summary>
    /// <typeparam name="TMachine">
    /// Its class. Each instance is a new one, whose constructor gets its arguments from the services.
    /// </typeparam>
    /// <param name="builder">The builder that <c>AddWetware</c> or <c>AddWetwareRuntime</c> has returned.</param>
    /// <param name="name">Its name in the cluster and in policies.</param>
    /// <param name="configure">Changes the registration, such as <c>machine =&gt; machine with { Version = 2 }</c>.</param>
    /// <exception cref="WetwareOptionsException">An option is invalid, or the name is registered already.</exception>
    public static WetwareBuilder AddMachine<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors | DynamicallyAccessedMemberTypes.Interfaces)] TMachine
    >(this WetwareBuilder builder, string name, Func<MachineRegistration, MachineRegistration>? configure = null)
        where TMachine : class, IReplicatedMachine
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddMachine<TMachine>(name, configure ?? (static machine => machine));
        return builder;
    }
}
