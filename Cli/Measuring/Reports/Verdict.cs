namespace Wetware.Measuring.Reports;

/// <summary>A line of output that says in words what the figures show. The report opens with these lines.</summary>
internal static class Verdict
{
    private const string Mark = "Verdict: ";

    public static string Line(string sentences) => Mark + sentences;

    public static bool IsIn(string line) => line.StartsWith(Mark, StringComparison.Ordinal);

    public static string TextOf(string line) => line[Mark.Length..];

    /// <summary>
    /// Compares two systems over some loads: "The throughput of Wetware against Redis: 0.81 to 2.11 x in 3 loads; better in 2, worse in 1."
    /// </summary>
    /// <returns>The sentence; null if there is no load that both have run.</returns>
    public static string? Compare(string figure, string first, string other, (Spread First, Spread Other)[] loads, bool isMoreBetter)
    {
        if (Spread.Of(loads.Select(static load => (double?)(load.First.Median / load.Other.Median))) is not { } ratios)
        {
            return null;
        }

        var outcomes = loads.CountBy(load =>
            load.First.Outcome(load.Other, isMoreBetter).Replace("tie", "a tie", StringComparison.Ordinal)
        );
        var words =
            loads.Length == 1
                ? $"{Spread.Format(ratios.Min)} x, which is {outcomes.Single().Key}"
                : $"{Spread.Format(ratios.Min)} to {Spread.Format(ratios.Max)} x in {loads.Length} loads; "
                    + string.Join(
                        ", ",
                        outcomes.OrderByDescending(static one => one.Value).Select(static one => $"{one.Key} in {one.Value}")
                    );
        return $"The {figure} of {Name(first)} against {Name(other)}: {words}.";
    }

    /// <summary>The heading of a system within a sentence: "Redis 8.8.0 (primary synced)".</summary>
    public static string Name(string heading) => heading.Split(", ", 2) is [var system, var mode] ? $"{system} ({mode})" : heading;

    public static string Direction(bool isMoreBetter) => isMoreBetter ? "higher is better" : "lower is better";
}
