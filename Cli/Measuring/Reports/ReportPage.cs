using System.Text;
using static System.Net.WebUtility;

namespace Wetware.Measuring.Reports;

/// <summary>Turns the output of benchmark runs into one HTML file. Their Markdown tables get bars, and ratios to the last run.</summary>
internal static class ReportPage
{
    /// <summary>
    /// A figure is marked as slower if its speed is below this fraction of the last run's. The noise between runs on a shared host is
    /// smaller than that drop.
    /// </summary>
    private const double SlowerBelow = 0.8;

    private const int BarPixels = 72;

    private const string Head = """
        <!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
        <title>Wetware benchmarks</title>
        <style>
        :root { color-scheme: light dark; font: 15px/1.5 Inter, system-ui, sans-serif }
        body { max-width: 72rem; margin: 2rem auto; padding: 0 1rem }
        h2 { margin: 2.5rem 0 0 } pre { white-space: pre-wrap } small { display: block; opacity: .8 }
        table { width: 100%; margin: 1rem 0; border-collapse: collapse }
        th, td { padding: .4rem .7rem; border-bottom: 1px solid #8884; text-align: left; vertical-align: top }
        th small { font-weight: normal } .verdict { font-size: 1.15rem; max-width: 52rem } p { max-width: 52rem }
        .bar { height: .5rem; border-radius: 2px; background: #4a7fa5 } .bar.time { background: #a0a6ad }
        strong { color: light-dark(#b0231c, #ff958c) }
        figure { display: inline-table; margin: 0 0 1rem } figcaption { display: table-caption; caption-side: bottom; text-align: center }
        figcaption span { display: inline-block; margin: 0 .5rem }
        img { max-width: 100% } .table { overflow-x: auto } td + td { min-width: 5rem }
        </style>
        <h1>Wetware benchmarks</h1>
        """;

    public static string Render(List<AreaRun> runs, List<AreaRun> history, string program = "bench")
    {
        var page = new StringBuilder(Head);
        page.Append(Opening(runs)).Append($"<p><small>{HtmlEncode(runs[0].Machine)}<br>{HtmlEncode(runs[0].Versions)}</small></p>");
        if (history.Count > 0)
        {
            page.Append(
                "<p>\"× last\" is the speed relative to the last run. If a rival has changed by the same factor, the machine is the cause.</p>"
            );
        }

        foreach (var run in runs)
        {
            var last = history.FindLast(one => one.Command == run.Command);
            page.Append(
                $"<h2>{program} {HtmlEncode(run.Command.Split(' ')[0])}</h2><small><code>{program} {HtmlEncode(run.Command)}</code>"
            );
            page.Append($"<br>{run.Began:u}, load average {HtmlEncode(run.Load)}");
            page.Append(last is null ? "" : $"; last run {last.Began:u}{(last.Machine == run.Machine ? "" : " on another machine")}");
            page.Append(run.ExitCode == 0 ? "</small>" : $"</small><strong>Failed with exit code {run.ExitCode}.</strong>");
            var before = Blocks(last?.Output ?? []);
            foreach (var block in Blocks(run.Output))
            {
                var old = before.Find(one => Cells(one[0]).SequenceEqual(Cells(block[0]))) ?? [];
                before.Remove(old);
                page.AppendLine(IsRow(block[0]) ? DrawTable(block, old) : DrawText(block));
            }
        }

        return page.ToString();
    }

    /// <summary>The failures and verdicts of all runs, and the first plot of latency against the offered rate.</summary>
    private static string Opening(List<AreaRun> runs)
    {
        var failures = from run in runs where run.ExitCode != 0 select $"<strong>'{HtmlEncode(run.Command)}' has not finished.</strong>";
        var verdicts =
            from run in runs
            let sentences = string.Join(' ', run.Output.Where(Verdict.IsIn).Select(Verdict.TextOf))
            where sentences.Length > 0
            select HtmlEncode(runs.Count > 1 ? $"{run.Command}: {sentences}" : sentences);
        var plots =
            from run in runs
            from block in Blocks(run.Output)
            let headings = Cells(block[0])
            where IsRow(block[0]) && headings[0] == LineCharts.Offered
            from chart in LineCharts.Draw(headings, [.. block.Skip(1).Select(Cells)])
            select chart;
        return string.Concat(failures.Concat(verdicts).Select(static text => $"<p class=verdict>{text}</p>").Concat(plots.Take(1)));
    }

    /// <summary>Sentences become paragraphs. Text whose columns are aligned by spaces keeps its layout.</summary>
    private static string DrawText(List<string> block)
    {
        var lines = block.FindAll(static line => !Verdict.IsIn(line));
        if (!lines.Exists(static line => line.Contains("  ", StringComparison.Ordinal)))
        {
            return string.Concat(lines.Where(static line => line.Length > 0).Select(static line => $"<p>{HtmlEncode(line)}</p>"));
        }

        var text = $"<pre>{HtmlEncode(string.Join('\n', lines))}</pre>";
        return lines.Count > 40 ? $"<details>{text}</details>" : text;
    }

    private static bool IsRow(string line) => line.StartsWith('|');

    private static bool IsRule(string line) => IsRow(line) && line.All(static c => c is '|' or '-' or ':' or ' ');

    private static string[] Cells(string line) => line.Trim().Trim('|').Split('|', StringSplitOptions.TrimEntries);

    /// <summary>Splits output into tables and the text between them.</summary>
    private static List<List<string>> Blocks(IReadOnlyList<string> lines)
    {
        var blocks = new List<List<string>>();
        foreach (var (i, line) in lines.Index().Where(static line => !IsRule(line.Item)))
        {
            var isHeading = lines.ElementAtOrDefault(i + 1) is { } next && IsRule(next) && next.Contains('-');
            if (blocks.Count == 0 || isHeading || IsRow(line) != IsRow(blocks[^1][0]))
            {
                blocks.Add([]);
            }

            blocks[^1].Add(line);
        }

        return blocks;
    }

    private static string DrawTable(List<string> lines, List<string> old)
    {
        var headings = Cells(lines[0]);
        var rows = lines.Skip(1).Select(line => Figures(Cells(line))).ToList();
        var charts = LineCharts.Draw(headings, [.. lines.Skip(1).Select(Cells).Where(row => row.Length == headings.Length)]);
        var isScaledByColumn =
            (charts.Count > 0 && headings[0] != LineCharts.Offered) || headings[0].EndsWith(Table.BySystem, StringComparison.Ordinal);
        var table = new StringBuilder("<div class=table><table><tr>");
        table.AppendJoin("", headings.Select((heading, i) => $"<th>{HtmlEncode(heading)}{Direction(i)}"));
        foreach (var (row, cells) in lines.Select(Cells).Index().Skip(1))
        {
            var figures = rows[row - 1];
            var before = old.Count == lines.Count && Cells(old[row])[0] == cells[0] ? Figures(Cells(old[row])) : [];
            table.Append("<tr>");
            foreach (var (i, figure) in figures.Index())
            {
                var range = i > 0 && cells[i].EndsWith(')') ? cells[i].LastIndexOf(" (", StringComparison.Ordinal) : -1;
                table.Append("<td>").Append(HtmlEncode(range < 0 ? cells[i] : cells[i][..range]));
                table.Append(figure is null ? "" : Bar(figure, Scale(i, figure.Unit)) + Change(figure, before.ElementAtOrDefault(i)));
                table.Append(range < 0 ? "" : $"<small>{HtmlEncode(cells[i][(range + 2)..^1])}</small>");
            }
        }

        table.Append("</table></div>");

        // The opening has the first plot against the offered rate, and a few rows are easier to read than to unfold.
        return headings[0] == LineCharts.Offered || charts.Count == 0
            ? table.ToString()
            : $"<h3>By {HtmlEncode(headings[0])}</h3>{string.Concat(charts)}<details><summary>The figures</summary>{table}</details>";

        string Direction(int column) =>
            rows.Select(row => row.ElementAtOrDefault(column)?.IsMoreBetter).OfType<bool>().Distinct().ToArray() is [var isMoreBetter]
                ? $"<small>{Verdict.Direction(isMoreBetter)}</small>"
                : "";

        IEnumerable<double> Scale(int column, string unit) =>
            from row in rows
            from one in isScaledByColumn ? row.Skip(column).Take(1) : row
            where one?.Unit == unit
            select one.Value;

        Figure?[] Figures(string[] cells) =>
            [.. cells.Select((cell, i) => i == 0 ? null : Figure.Read(cell, headings.ElementAtOrDefault(i) ?? ""))];
    }

    /// <summary>
    /// Draws a bar for a figure, in proportion to the largest of the values with which it is compared. A lone value gets no bar.
    /// </summary>
    private static string Bar(Figure figure, IEnumerable<double> values) =>
        values.Skip(1).Any()
            ? $"<div class='bar{(figure.IsMoreBetter ? "" : " time")}' style='width:{1 + (BarPixels * figure.Value / values.Max()):0}px'></div>"
            : "";

    private static string Change(Figure figure, Figure? last) =>
        last?.Unit != figure.Unit || last == figure ? ""
        : figure.SpeedOver(last) is var speed && speed < SlowerBelow ? $"<small><strong>{speed:0.00} × last, slower</strong></small>"
        : $"<small>{speed:0.00} × last</small>";
}
