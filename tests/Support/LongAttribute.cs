using Xunit.v3;

namespace Wetware.Testing;

/// <summary>A test that takes many seconds. <c>dotnet test</c> leaves it out; <c>-p:Tests=long</c> or <c>-p:Tests=all</c> runs it.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class LongAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Category", "Long")];
}
