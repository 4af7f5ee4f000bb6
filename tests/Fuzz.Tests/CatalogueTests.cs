using Wetware.Fuzz.Mutants;

namespace Wetware.Fuzz.Tests;

/// <summary>The planted bugs.</summary>
public sealed class CatalogueTests
{
    [Fact]
    public void Every_planted_bug_has_a_name_of_its_own() =>
        Assert.Distinct(Catalogue.All.Select(static mutant => mutant.Name), StringComparer.Ordinal);
}
