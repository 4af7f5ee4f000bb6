using System.Text.RegularExpressions;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Telemetry;

/// <summary>The tables in docs/reference/telemetry.md: their rows, with the code words of each cell.</summary>
internal static partial class TelemetryPage
{
    /// <summary>Spans by name: their kinds, and their attributes.</summary>
    public static IReadOnlyDictionary<string, (string[] Kinds, string[] Attributes)> Spans() =>
        Rows("## Spans").ToDictionary(static row => row[0][0], static row => (row[1], row[2]), StringComparer.Ordinal);

    /// <summary>Metrics by name: their instrument, their unit, and their attributes.</summary>
    public static IReadOnlyDictionary<string, (string Instrument, string Unit, string[] Attributes)> Metrics() =>
        Rows("## Metrics").ToDictionary(static row => row[0][0], static row => (row[1][0], row[2][0], row[3]), StringComparer.Ordinal);

    private static IEnumerable<string[][]> Rows(string section)
    {
        var page = File.ReadAllText(Path.Combine(Conformance.Root, "docs", "reference", "telemetry.md"));
        var begin = page.IndexOf(section + "\n", StringComparison.Ordinal);
        Assert.True(begin >= 0, $"docs/reference/telemetry.md has no section {section}");
        var end = page.IndexOf("\n## ", begin + section.Length, StringComparison.Ordinal);
        return page[begin..(end < 0 ? page.Length : end)]
            .Split('\n')
            .Where(static line => line.StartsWith("| `", StringComparison.Ordinal))
            .Select(static line => line.Trim('|').Split('|').Select(Words).ToArray());
    }

    private static string[] Words(string cell) => [.. CodeWord().Matches(cell).Select(static match => match.Groups["word"].Value)];

    [GeneratedRegex("`(?<word>[^`]+)`", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex CodeWord();
}
