using System.Net;
using System.Text;
using OxyPlot;
using OxyPlot.Axes;
using OxyPlot.Series;

namespace Wetware.Measuring.Reports;

/// <summary>
/// Plots a table against its first column, if that column's heading starts with <c>Time</c>, <c>Keys</c> or <c>Offered</c>, the constants
/// below. Columns whose headings are equal up to a colon share a chart.
/// </summary>
internal static class LineCharts
{
    public const string Time = "elapsed time";
    public const string Keys = "stored keys";
    public const string Offered = "offered rate";

    private static readonly string[] s_axes = [Time, Keys, Offered];
    private static readonly string[] s_colors = ["#18a394", "#d98a1c", "#d1495b", "#5b6ee1", "#8e5ea2", "#6b8e23", "#888888"];

    /// <summary>Returns each picture as HTML; none if the table is of another kind.</summary>
    public static List<string> Draw(string[] headings, List<string[]> rows)
    {
        if (rows.Count == 0 || Array.Find(s_axes, axis => headings[0].StartsWith(axis, StringComparison.Ordinal)) is not { } kind)
        {
            return [];
        }

        var pictures = new List<string>();
        foreach (var columns in headings.Index().Skip(1).GroupBy(static column => column.Item.Split(':')[0]))
        {
            var plot = new PlotModel
            {
                Title = $"{columns.Key} ({Verdict.Direction(isMoreBetter: UnitOf(columns.First().Index) == "(/s)")})",
                TitleFontSize = 14,
                DefaultFont = "Arial",
                Background = OxyColors.White,
            };

            // The legend is text beside the picture, because the exporter underestimates the width of names.
            var legend = new StringBuilder();
            plot.Axes.Add(NewAxis(AxisPosition.Bottom, $"{kind} {UnitOf(0)}", isLogarithmic: kind == Offered));
            plot.Axes.Add(
                NewAxis(AxisPosition.Left, UnitOf(columns.First().Index), isLogarithmic: kind == Offered || columns.Key == "latency")
            );
            foreach (var (i, heading) in columns)
            {
                var color = s_colors[plot.Series.Count % s_colors.Length];
                var line = new LineSeries { Color = OxyColor.Parse(color), MarkerFill = OxyColor.Parse(color) };
                if (heading.Split(": ") is [_, var name])
                {
                    legend.Append($"<span><b style='color:{color}'>&#9679;</b> {WebUtility.HtmlEncode(name)}</span> ");
                }

                if (kind == Offered)
                {
                    line.MarkerType = MarkerType.Circle;
                }

                line.Points.AddRange(rows.Select(row => new DataPoint(Read(row[0]).Value, Read(row[i]).Value)));
                plot.Series.Add(line);
            }

            // Each chart is a separate image and not inline SVG, because the SVG of all charts uses the same element ids.
            var svg = Convert.ToBase64String(
                Encoding.UTF8.GetBytes(
                    SvgExporter.ExportToString(plot, kind == Offered ? 800 : 530, kind == Offered ? 380 : 280, isDocument: false)
                )
            );
            var picture = $"<img alt='{WebUtility.HtmlEncode(columns.Key)} by {kind}' src='data:image/svg+xml;base64,{svg}'>";
            pictures.Add($"<figure>{picture}<figcaption>{legend}</figcaption></figure>");
        }

        return pictures;

        string UnitOf(int column) =>
            rows.Select(row => Read(row[column]).Unit).FirstOrDefault(static unit => unit != "") is { } found ? $"({found})" : "";
    }

    private static Axis NewAxis(AxisPosition position, string title, bool isLogarithmic)
    {
        Axis axis = isLogarithmic
            ? new LogarithmicAxis { MinimumPadding = 0.05, MaximumPadding = 0.05 }
            : new LinearAxis { Minimum = 0, MaximumPadding = 0.05 };
        axis.Position = position;
        axis.Title = title;
        axis.AxisTitleDistance = 16;
        axis.StringFormat = "#,0.##";
        axis.IntervalLength = position == AxisPosition.Left ? 30 : 80;
        axis.MajorGridlineStyle = LineStyle.Dot;
        return axis;
    }

    /// <summary>Splits "1,024 MiB", and drops a range after it. A cell without a number is a gap in its line.</summary>
    private static (double Value, string Unit) Read(string cell)
    {
        var unit = cell.AsSpan().TrimStart("0123456789,. ");
        return double.TryParse(cell.AsSpan(0, cell.Length - unit.Length), out var value)
            ? (value, unit.ToString().Split(" (")[0])
            : (double.NaN, "");
    }
}
