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

    /// <summary>A running node has the behaviour of its lowest level and of later ones. Earlier levels matter only for what they have stored.</summary>
    [Fact]
    public void Only_the_code_that_reads_stored_data_knows_the_levels_below_the_lowest()
    {
        string[] readers =
        [
            // Replaying logs and loading snapshots, and the codecs of their entries.
            "Queue/",
            "Protocol/Queues/Idempotency.cs",
            "Protocol/Queues/RetentionCodec.cs",
            "Protocol/Machines/MachineRequests.cs",
            "Protocol/Machines/IObjectCodec.cs",
            "Client/Client/Machines/JsonMachineCodec.cs",
            "Client/Client/Machines/JsonMachineState.cs",
            "Node/Runtime/Control/State/GroupState.cs",
            // A leader stores no date before it has raised a log without dates.
            "Node/Runtime/Consensus/Proposals/DateKeeper.cs",
            // A stored crawl keeps the rules with which it began.
            "Crawler/CrawlPlan.cs",
            "Crawler/Fetch/SharedCookies.cs",
            // The simulator gives an application's machine a log that begins with old entries.
            "Testing/Testing/Machines/MachineWorkload.cs",
        ];

        // A comparison with a feature of the lowest level is true in every running node, so it counts too.
        var old = typeof(Protocol.FeatureLevel)
            .GetFields()
            .Where(static field => (int)field.GetRawConstantValue()! <= Protocol.ClusterLevel.Min)
            .Select(static field => field.Name)
            .ToHashSet();
        var users = Sources
            .All.Where(source => char.IsUpper(source.Path[0]) && Feature().Matches(source.Text).Any(one => old.Contains(one.Value)))
            .Select(static source => source.Path)
            .Select(path => Array.Find(readers, reader => path.StartsWith(reader, StringComparison.Ordinal)) ?? path);
        Assert.Equal(readers.Order(StringComparer.Ordinal), users.Distinct().Order(StringComparer.Ordinal), StringComparer.Ordinal);
    }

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

    [GeneratedRegex(@"(?<=FeatureLevel\.)\w+", RegexOptions.None, 10_000)]
    private static partial Regex Feature();
}
