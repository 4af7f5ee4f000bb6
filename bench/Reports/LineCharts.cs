using System.Net;
using System.Text;
using OxyPlot;
using OxyPlot.Axes;
using OxyPlot.Legends;
using OxyPlot.Series;

namespace Wetware.Bench.Reports;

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
    private static readonly OxyColor[] s_colors = Array.ConvertAll(
        ["#18a394", "#d98a1c", "#d1495b", "#5b6ee1", "#8e5ea2", "#6b8e23", "#555555"],
        OxyColor.Parse
    );

    /// <summary>Returns the pictures as HTML; empty if the table is of another kind.</summary>
    public static string Draw(string[] headings, List<string[]> rows)
    {
        if (rows.Count < 2 || Array.Find(s_axes, axis => headings[0].StartsWith(axis, StringComparison.Ordinal)) is not { } kind)
        {
            return "";
        }

        var html = new StringBuilder($"<h3>By {WebUtility.HtmlEncode(headings[0])}</h3>");
        foreach (var columns in headings.Index().Skip(1).GroupBy(static column => column.Item.Split(':')[0]))
        {
            var plot = new PlotModel
            {
                Title = columns.Key,
                TitleFontSize = 14,
                DefaultFont = "Arial",
                DefaultColors = s_colors,
                Background = OxyColors.White,
            };
            plot.Legends.Add(
                new Legend
                {
                    LegendPlacement = LegendPlacement.Outside,
                    LegendPosition = LegendPosition.TopCenter,
                    LegendOrientation = LegendOrientation.Horizontal,
                    LegendMargin = 0,
                }
            );
            plot.Axes.Add(NewAxis(AxisPosition.Bottom, $"{kind} {UnitOf(0)}", isLogarithmic: kind == Offered));
            plot.Axes.Add(
                NewAxis(AxisPosition.Left, UnitOf(columns.First().Index), isLogarithmic: kind == Offered || columns.Key == "latency")
            );
            foreach (var (i, heading) in columns)
            {
                // The exporter underestimates the width of text, and would clip the legend without the spaces.
                var line = new LineSeries { Title = heading.Split(": ") is [_, var name] ? name + "    " : null };
                line.Points.AddRange(rows.Select(row => new DataPoint(Read(row[0]).Value, Read(row[i]).Value)));
                plot.Series.Add(line);
            }

            // Each chart is a separate image and not inline SVG, because the SVG of all charts uses the same element ids.
            var svg = Convert.ToBase64String(Encoding.UTF8.GetBytes(SvgExporter.ExportToString(plot, 530, 280, isDocument: false)));
            html.Append($"<img alt='{WebUtility.HtmlEncode(columns.Key)} by {kind}' src='data:image/svg+xml;base64,{svg}'>");
        }

        return html.ToString();

        string UnitOf(int column) =>
            rows.Select(row => Read(row[column]).Unit).FirstOrDefault(static unit => unit != "") is { } found ? $"({found})" : "";
    }

    private static Axis NewAxis(AxisPosition position, string title, bool isLogarithmic)
    {
        Axis axis = isLogarithmic ? new LogarithmicAxis() : new LinearAxis { Minimum = 0, MaximumPadding = 0.05 };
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
