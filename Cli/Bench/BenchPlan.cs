using System.Globalization;
using Wetware.Core;
using Wetware.Measuring.Reports;

namespace Wetware.Cli.Bench;

/// <summary>What a run of <c>ww bench</c> does.</summary>
/// <param name="Load">The kind of its operations.</param>
/// <param name="Bytes">The size of a message or value.</param>
/// <param name="InFlight">The callers of the closed loop.</param>
/// <param name="Rates">The offered rates, each with a round of its own; empty for a closed loop.</param>
/// <param name="Duration">The length of a round.</param>
/// <param name="WarmUp">The length of the round that is not reported.</param>
/// <param name="ReadPercent">For keys: how many of a hundred operations read.</param>
/// <param name="Name">The name of its queue, or the prefix of its keys. No other run has it.</param>
/// <param name="Group">The placement group of the queue or the keys.</param>
internal sealed record BenchPlan(
    LoadKind Load,
    int Bytes,
    int InFlight,
    int[] Rates,
    TimeSpan Duration,
    TimeSpan WarmUp,
    int ReadPercent,
    string Name,
    GroupId Group
)
{
    public static IReadOnlyList<string> LoadNames { get; } = ["publish", "end-to-end", "keys"];

    public string LoadName => LoadNames[(int)Load];

    /// <summary>Follows a number: "2,000 publishes a second (4 KiB each)".</summary>
    public string EachSecond =>
        Load switch
        {
            LoadKind.Publish => $"publishes a second ({Figure.Size(Bytes)} each)",
            LoadKind.EndToEnd => $"messages a second ({Figure.Size(Bytes)} each, from the publish to the handler)",
            _ => string.Create(CultureInfo.InvariantCulture, $"operations a second (values of {Figure.Size(Bytes)}, {ReadPercent} % gets)"),
        };
}
