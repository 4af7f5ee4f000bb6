using System.Globalization;

namespace Wetware.Measuring.Reports;

/// <summary>The median and the range of a figure over some rounds.</summary>
internal readonly record struct Spread(double Median, double Min, double Max, int Rounds)
{
    /// <summary>Returns null if no round has the figure.</summary>
    public static Spread? Of(IEnumerable<double?> values) =>
        values.OfType<double>().Order().ToArray() is [var min, ..] all
            ? new((all[(all.Length - 1) / 2] + all[all.Length / 2]) / 2, min, all[^1], all.Length)
            : null;

    /// <summary>Formats a figure with its unit. A missing or non-finite figure is a dash.</summary>
    public static string Format(double? value, string unit = "") =>
        value is { } number && double.IsFinite(number)
            ? number.ToString(
                number >= 100 ? "N0"
                    : number >= 10 ? "N1"
                    : "N2",
                CultureInfo.InvariantCulture
            ) + unit
            : "-";

    public string Describe(string unit) => Format(Median, unit) + (Rounds > 1 ? $" ({Format(Min)} to {Format(Max)})" : "");

    /// <summary>Whether this figure is better, worse, a tie or undecided. Ranges that overlap are a tie, and one round has no range.</summary>
    public string Outcome(Spread other, bool isMoreBetter)
    {
        if (Math.Min(Rounds, other.Rounds) < 2)
        {
            return "undecided";
        }

        if (Min <= other.Max && other.Min <= Max)
        {
            return "tie";
        }

        return (Median > other.Median) == isMoreBetter ? "better" : "worse";
    }

    /// <summary>The ratio of the medians, and the <see cref="Outcome"/>.</summary>
    public string Versus(Spread other, bool isMoreBetter)
    {
        var verdict = Outcome(other, isMoreBetter);
        return $"{Format(Median / other.Median, " x")}, {verdict}";
    }
}
