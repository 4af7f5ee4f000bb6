using Xunit.v3;

namespace Wetware.Testing;

/// <summary>
/// A test that takes a few seconds. <c>dotnet test</c> leaves it out; <c>.ci/run</c> runs it with <c>-p:Tests=medium</c>, unless it is also
/// long.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class MediumAttribute : Attribute, ITraitAttribute
{
    public static KeyValuePair<string, string> Trait => new("Category", "Medium");

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [Trait];
}
