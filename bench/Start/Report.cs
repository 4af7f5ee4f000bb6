using System.Globalization;

namespace Wetware.Bench.Start;

/// <summary>The rows of a table with two columns.</summary>
internal static class Report
{
    public static void Row(string what, string measured) => Console.WriteLine($"| {what} | {measured} |");

    /// <summary>Prints the median and the maximum.</summary>
    public static void Row(string what, IEnumerable<double> measured, string unit)
    {
        var sorted = measured.Order().ToArray();
        Row(what, string.Create(CultureInfo.InvariantCulture, $"{sorted[sorted.Length / 2]:0.##} / {sorted[^1]:0.##} {unit}"));
    }
}
