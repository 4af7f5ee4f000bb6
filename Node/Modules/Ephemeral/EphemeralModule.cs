using Wetware.Core;
using Wetware.Host.Services;

namespace Wetware.Host.Modules;

/// <summary>
/// The services that keep their state in the memory of one node: anchors (named slots for data or a capability), channels, topics and the
/// service registry.
/// </summary>
public sealed class EphemeralModule : IWetwareModule
{
    internal const int PublishesPerSecondDefault = 1_000;

    /// <summary>The average number of messages per second that one account can publish to topics on this node. Further ones wait.</summary>
    public int PublishesPerSecondMax { get; init; } = PublishesPerSecondDefault;

    /// <inheritdoc/>
    public ModuleInstance Create(ModuleContext node)
    {
        ArgumentNullException.ThrowIfNull(node);
        return PublishesPerSecondMax > 0
            ? new EphemeralServices(PublishesPerSecondMax, node)
            : throw new WetwareOptionsException($"PublishesPerSecondMax must be at least 1, not {PublishesPerSecondMax}");
    }
}
