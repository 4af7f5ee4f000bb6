using System.Globalization;
using Wetware.Measuring.Reports;

namespace Wetware.Bench.Reports;

/// <summary>
/// Plots some rows of a table as a Mermaid bar chart, for the opening of the results page. The chart is text in the page, so the test that
/// compares the page with the stored results covers it too.
/// </summary>
/// <param name="Title">The title of the chart.</param>
/// <param name="Axis">The title of the axis of values.</param>
/// <param name="Unit">The text that follows the number in each plotted cell. A cell with another unit would distort the chart.</param>
/// <param name="Rows">A row is plotted if its first cell contains this text.</param>
/// <param name="Divisor">Divides each number, because the labels of an axis overlap when they have five digits.</param>
internal sealed record OpeningPlot(string Title, string Axis, string Unit, string Rows, int Divisor)
{
    private static readonly Dictionary<string, OpeningPlot> s_plots = new(StringComparer.Ordinal)
    {
        ["service"] = new("The README's service in three copies", "thousand orders handled per second", "/s", "this machine", 1000),
        ["machine"] = new("A replicated state machine in three processes", "thousand commands per second", "/s", "in flight", 1000),
        ["broker"] = new(
            "Publishes of 256 B with 64 in flight",
            "thousand messages per second",
            "/s",
            "publish, 64 in flight, 256 B",
            1000
        ),
        ["checker"] = new("Time to check a history", "seconds", " s", "history of", 1),
    };

    /// <exception cref="InvalidDataException">No plot is defined for this subcommand of <c>bench</c>.</exception>
    public static OpeningPlot Of(string area) =>
        s_plots.GetValueOrDefault(area) ?? throw new InvalidDataException($"{nameof(OpeningPlot)} has no plot of bench {area}");

    /// <summary>
    /// Returns the chart as a block of Markdown. It leaves out the columns of floors, which are minimal baselines and not rival systems.
    /// </summary>
    /// <param name="table">The lines of a Markdown table.</param>
    /// <exception cref="InvalidDataException">The table has no cell to plot, or one with another unit.</exception>
    public string Draw(IReadOnlyList<string> table)
    {
        var headings = Cells(table[0]);
        var rows = table.Skip(2).Select(Cells).Where(row => row[0].Contains(Rows, StringComparison.Ordinal)).ToList();
        var bars = (
            from row in rows
            from column in Enumerable.Range(1, headings.Length - 1)
            where row[column] != "-" && !headings[column].Contains("floor", StringComparison.Ordinal)
            select (Label: Label(row[0], headings[column]), Value: Read(row[column]))
        ).ToList();
        if (bars.Count == 0)
        {
            throw new InvalidDataException($"the table '{table[0]}' has no row '{Rows}' to plot");
        }

        return string.Create(
            CultureInfo.InvariantCulture,
            $"""
            ```mermaid
            ---
            config:
              xyChart:
                width: 800
                height: {120 + (36 * bars.Count)}
              themeVariables:
                xyChart:
                  plotColorPalette: "#18a394"
            ---
            xychart-beta horizontal
              title "{Title} ({Verdict.Direction(isMoreBetter: Unit == "/s")})"
              x-axis [{string.Join(", ", bars.Select(static bar => $"\"{bar.Label}\""))}]
              y-axis "{Axis}" 0 --> {bars.Max(static bar => bar.Value) * 1.05m:0.##}
              bar [{string.Join(", ", bars.Select(static bar => bar.Value.ToString(CultureInfo.InvariantCulture)))}]
            ```
            """
        );

        string Label(string row, string heading) =>
            rows.Count == 1 ? heading
            : headings.Length == 2 ? row
            : $"{heading}, {row}";
    }

    private static string[] Cells(string line) => line.Trim('|').Split('|', StringSplitOptions.TrimEntries);

    private decimal Read(string cell)
    {
        var end = cell.IndexOf(Unit, StringComparison.Ordinal);
        return end > 0 && decimal.TryParse(cell.AsSpan(0, end), CultureInfo.InvariantCulture, out var value)
            ? value / Divisor
            : throw new InvalidDataException($"the plot '{Title}' needs a number with the unit '{Unit.Trim()}', not '{cell}'");
    }
}
