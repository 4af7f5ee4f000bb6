using System.Globalization;
using System.Text;
using static System.Net.WebUtility;

namespace Wetware.Bench.Reports;

/// <summary>Draws the latencies of a table against its first column, the offered rate. Both axes are logarithmic.</summary>
internal static class LatencyCurve
{
    private const int Width = 720;
    private const int Height = 320;
    private const int Margin = 64;
    private static readonly CultureInfo s_culture = CultureInfo.InvariantCulture;
    private static readonly string[] s_colors = ["#18a394", "#d98a1c", "#d1495b"];

    /// <summary>Returns the picture as SVG; empty if the table is of another kind.</summary>
    public static string Draw(string[] headings, List<Figure?[]> rows)
    {
        var points = rows.FindAll(row => row.Length == headings.Length && row[0] is { Unit: "/s" });
        int[] series = [.. Enumerable.Range(1, headings.Length - 1).Where(i => points.TrueForAll(row => row[i] is { Unit: "s" }))];
        if (!headings[0].StartsWith("offered", StringComparison.Ordinal) || points.Count < 2 || series.Length == 0)
        {
            return "";
        }

        var rates = Axis.Of(points.Select(static row => row[0]!.Value), Margin, Width - Margin);
        var times = Axis.Of(points.SelectMany(row => series.Select(i => row[i]!.Value)), Height - (Margin / 2), Margin / 2);
        var svg = new StringBuilder($"<svg viewBox='0 0 {Width} {Height}' role=img aria-label='{HtmlEncode(headings[0])}'>");
        foreach (var rate in rates.Decades)
        {
            svg.Append(s_culture, $"<path class=grid d='M{rates.At(rate):0} {times.From}V{times.To}'/>");
            svg.Append(s_culture, $"<text x={rates.At(rate):0} y={Height - 12} text-anchor=middle>{rate:N0}/s</text>");
        }

        foreach (var time in times.Decades)
        {
            svg.Append(s_culture, $"<path class=grid d='M{rates.From} {times.At(time):0}H{rates.To}'/>");
            svg.Append(s_culture, $"<text x={Margin - 6} y={times.At(time) + 4:0} text-anchor=end>{time * 1000:#,0.##} ms</text>");
        }

        foreach (var (number, column) in series.Index())
        {
            var color = s_colors[number % s_colors.Length];
            var line = points.Select(row => string.Create(s_culture, $"{rates.At(row[0]!.Value):0},{times.At(row[column]!.Value):0}"));
            svg.Append(s_culture, $"<polyline stroke='{color}' points='{string.Join(' ', line)}'/>");
            svg.Append(s_culture, $"<text x={Margin * (number + 1)} y=18 style='fill:{color}'>{HtmlEncode(headings[column])}</text>");
        }

        return svg.Append("</svg>").ToString();
    }

    /// <summary>An axis from one power of ten to another, and from one coordinate to another.</summary>
    private sealed record Axis(int Low, int High, int From, int To)
    {
        public IEnumerable<double> Decades => Enumerable.Range(Low, High - Low + 1).Select(static power => Math.Pow(10, power));

        public static Axis Of(IEnumerable<double> values, int from, int to)
        {
            var powers = values.Select(Math.Log10).ToArray();
            var low = (int)Math.Floor(powers.Min());
            return new(low, Math.Max(low + 1, (int)Math.Ceiling(powers.Max())), from, to);
        }

        public double At(double value) => From + ((To - From) * (Math.Log10(value) - Low) / (High - Low));
    }
}
