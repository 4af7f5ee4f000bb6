using Wetware.Fuzz.Mutants;

namespace Wetware.Fuzz.Tests;

/// <summary>The planted bugs.</summary>
public sealed class CatalogueTests
{
    [Fact]
    [Long]
    public void Every_planted_bug_still_finds_its_passage()
    {
        var root = Sources.Root();
        Assert.NotEmpty(Catalogue.All);
        foreach (var mutant in Catalogue.All)
        {
            Assert.NotEqual(File.ReadAllText(Path.Combine(root, mutant.File)), mutant.Apply(root));
        }
    }

    [Fact]
    public void Every_planted_bug_has_a_name_of_its_own() =>
        Assert.Distinct(Catalogue.All.Select(static mutant => mutant.Name), StringComparer.Ordinal);
}
