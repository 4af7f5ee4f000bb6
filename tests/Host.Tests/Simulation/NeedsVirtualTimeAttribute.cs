using Xunit.v3;

namespace Wetware.Host.Tests.Simulation;

/// <summary>
/// Skips a test with the <see cref="SimulatedAttribute"/> on a platform without the simulator. In real time, it would wait for half a
/// minute or more, or its result would depend on the speed of the host.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class NeedsVirtualTimeAttribute : Attribute, ITraitAttribute
{
    public const string Trait = "NeedsVirtualTime";

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new(Trait, "true")];
}
