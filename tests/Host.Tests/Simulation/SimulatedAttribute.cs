using Xunit.v3;

namespace Wetware.Host.Tests.Simulation;

/// <summary>
/// Runs a test in the cluster simulator, with its constructor and its disposal: in virtual time, and with one schedule for each seed.
/// It can have no fixture. On a platform without the simulator, it runs in real time. It implies <see cref="MediumAttribute"/>.
/// </summary>
/// <param name="isOn">False exempts a method that needs what is not simulated: Unix sockets, links, file watchers, or guests that spin.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class SimulatedAttribute(bool isOn = true) : Attribute, ITraitAttribute
{
    public const string Trait = "Simulated";
    public const string On = "true";

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new(Trait, isOn ? On : "false"), MediumAttribute.Trait];
}
