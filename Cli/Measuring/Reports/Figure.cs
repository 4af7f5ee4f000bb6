using System.Globalization;
using System.Text.RegularExpressions;

namespace Wetware.Measuring.Reports;

/// <summary>The time or rate with which a cell of a table starts.</summary>
/// <param name="Value">In seconds, per second, or in bytes per second.</param>
/// <param name="Unit">"s", "/s" or "B/s". Only figures with the same unit can be compared.</param>
internal sealed partial record Figure(double Value, string Unit)
{
    public bool IsMoreBetter => Unit != "s";

    /// <summary>Reads "3.83 us", "816k/s", or a bare number below a heading such as "ack ns/op". Returns null otherwise.</summary>
    public static Figure? Read(string cell, string heading)
    {
        var named = Array.Find(heading.Split(' '), static word => Pattern().IsMatch("1 " + word)) ?? "";
        var unit = heading.EndsWith("/s", StringComparison.Ordinal) && !heading.Contains('B') ? "/s" : named;
        var match = Pattern().Match($"{cell} {unit}");
        if (!match.Success || !double.TryParse(match.Groups["number"].Value, CultureInfo.InvariantCulture, out var number) || number <= 0)
        {
            return null;
        }

        var scale = match.Groups["scale"].Value switch
        {
            "n" => 1e-9,
            "u" or "μ" => 1e-6,
            "m" => 1e-3,
            "k" => 1e3,
            "M" => 1e6,
            "G" => 1e9,
            _ => 1,
        };
        return new Figure(number * scale, match.Groups["unit"].Value);
    }

    /// <summary>A number of bytes in the largest unit that divides it, or in whole MiB if it is large: "4 KiB", "4,000 B".</summary>
    public static string Size(long bytes)
    {
        var (count, unit) = bytes switch
        {
            _ when bytes % (1 << 20) == 0 || bytes > 16 << 20 => (bytes >> 20, "MiB"),
            _ when bytes % (1 << 10) == 0 => (bytes >> 10, "KiB"),
            _ => (bytes, "B"),
        };
        return string.Create(CultureInfo.InvariantCulture, $"{count:N0} {unit}");
    }

    /// <summary>How many times as fast as another figure this one is.</summary>
    public double SpeedOver(Figure other) => IsMoreBetter ? Value / other.Value : other.Value / Value;

    [GeneratedRegex(@"^(p50 )?(?<number>[\d,.]+) ?(?<scale>[nuμmkMG]?) ?(?<unit>s|/s|B/s)\b", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Pattern();
}
