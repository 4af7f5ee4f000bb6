using System.Text.RegularExpressions;
using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>Behaviour is gated by the named features of one table, and not by the number of a cluster level.</summary>
public partial class FeatureLevelTests
{
    [Fact]
    public void Only_the_table_of_features_names_a_level_above_the_first() =>
        Assert.Equal(
            ["Node/Protocol/FeatureLevel.cs"],
            Sources.All.Where(static source => char.IsUpper(source.Path[0]) && Gate().IsMatch(source.Text)).Select(static one => one.Path)
        );

    [GeneratedRegex(
        @"ClusterLevel\.(?!(First|Min|Max|Implemented)\b)[A-Z]|( > | == | <= | != )(Protocol\.)?ClusterLevel\.First",
        RegexOptions.ExplicitCapture,
        10_000
    )]
    private static partial Regex Gate();
}
