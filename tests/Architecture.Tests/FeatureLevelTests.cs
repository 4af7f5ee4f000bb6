using System.Globalization;
using System.Text.RegularExpressions;
using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>Behaviour is gated by the named features of one table, and not by the number of a cluster level.</summary>
public partial class FeatureLevelTests
{
    [Fact]
    public void Only_the_table_of_features_names_a_level_above_the_first() =>
        Assert.Equal(
            ["Protocol/FeatureLevel.cs"],
            Sources.All.Where(static source => char.IsUpper(source.Path[0]) && Gate().IsMatch(source.Text)).Select(static one => one.Path)
        );

    [Fact]
    public void The_highest_format_of_the_log_is_the_highest_level_plus_two()
    {
        var identityFile = typeof(Raft.RawNode).Assembly.GetType("Wetware.Raft.Log.Format.IdentityFile")!;
        var format = Convert.ToInt32(identityFile.GetField("VersionMax")!.GetRawConstantValue(), CultureInfo.InvariantCulture);
        Assert.Equal(Protocol.ClusterLevel.Max + 2, format);
    }

    [GeneratedRegex(
        @"ClusterLevel\.(?!(First|Min|Max|Implemented)\b)[A-Z]|( > | == | <= | != )(Protocol\.)?ClusterLevel\.First",
        RegexOptions.ExplicitCapture,
        10_000
    )]
    private static partial Regex Gate();
}
