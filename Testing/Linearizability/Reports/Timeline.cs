using System.Globalization;
using System.Net;

namespace Wetware.Linearizability.Reports;

/// <summary>
/// Draws a report as an HTML page: a row for each client, a bar for each operation, a line through the points at which they take effect,
/// and a table of that order with the model's states. The time axis is not to scale: it keeps only the order of the events, and each bar is
/// wide enough for its text.
/// </summary>
internal static class Timeline
{
    private const int RowPixels = 44;
    private const int BarPixels = 22;
    private const int MarginPixels = 90;
    private const int GapPixels = 14;
    private const int CharPixels = 8;
    private const int LabelCharsMax = 48;
    private const int MarksMax = 50;

    private const string Head = """
        <!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
        <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
        <style>
        body { font: 15px system-ui, sans-serif; margin: 1.5em; color: #1c1c1c; background: #fff } h1 { font-size: 1.3em }
        pre, td, svg { font: 13px ui-monospace, monospace } pre { white-space: pre-wrap } .scroll { overflow-x: auto; margin: 1em 0 }
        rect { fill: #cfe3ff; stroke: #5b8bd0 } .unordered rect { fill: #eee; stroke: #888 } .unknown rect { stroke-dasharray: 4 3 }
        .culprit rect { fill: #ffb3a8; stroke: #b00 } a:hover rect, a:target rect { stroke: #000; stroke-width: 2 }
        .failed rect { fill: #fff; stroke: #888 } .failed text { text-decoration: line-through }
        polyline { fill: none; stroke: #176b2c; opacity: .5; pointer-events: none } circle { fill: #176b2c }
        .state { fill: #176b2c; font-size: 11px } table { border-collapse: collapse }
        th, td { text-align: left; padding: 2px 1em 2px 0; border-bottom: 1px solid #ddd; overflow-wrap: anywhere }
        tr.switch td { border-top: 2px solid #555 } tr.culprit { color: #b00 } tr:target { background: #ffe98a }
        line { stroke: #a34e00; stroke-dasharray: 5 3 } .mark { fill: #a34e00 }
        </style>
        """;

    private const string Legend = """
        <p>Time runs to the right. The green line is a valid order: a dot is where an operation takes effect, with the state after it.
        Red is the first output that no order explains. Grey is outside that order, dashed is an unknown outcome,
        and a failed call is struck out.
        Point at a bar for its details, or click it for its row in the table.</p>
        """;

    public static void Write(TextWriter page, Report report)
    {
        page.WriteLine($"{Head}\n<title>{Encode(report.Headline)}</title><h1>{Encode(report.Headline)}</h1>");
        page.WriteLine($"<pre>{Encode(report.Text[report.Headline.Length..].TrimStart())}</pre>{Legend}");
        foreach (var (number, section) in report.Sections.Index())
        {
            page.WriteLine($"<h2>{Encode(section.Title)}</h2>");
            if (Array.FindIndex(section.Bars, static bar => bar.Fault is not null) is >= 0 and var culprit)
            {
                Put(page, $"<a href=\"#bar-{number}-{culprit}\">Go to the wrong output</a>");
            }

            Draw(page, number, section.Bars, report.Recording);
            Tabulate(page, number, section, report.Recording);
        }

        if (report.Interleaving is { } interleaving)
        {
            Tabulate(page, interleaving);
        }
    }

    private static void Tabulate(TextWriter page, Interleaving interleaving)
    {
        page.WriteLine("<h2>Interleaving</h2><table><tr><th>thread<th>where<th>step<th>source");
        foreach (var (i, row) in interleaving.Rows.Take(Limits.TimelineOperationsMax).Index())
        {
            var isSwitch = i == 0 || interleaving.Rows[i - 1].Thread != row.Thread;
            page.Write(isSwitch ? $"<tr class=\"switch\"><td>{Encode(row.Thread)}" : "<tr><td>");
            page.WriteLine($"<td>{Encode(row.Place)}<td>{Encode(row.Action)}<td>{Encode(row.Source)}");
        }

        page.WriteLine(
            interleaving is { IsComplete: true, Rows.Count: <= Limits.TimelineOperationsMax }
                ? "</table>"
                : "</table><p>Later steps are left out.</p>"
        );
    }

    private static void Draw(TextWriter page, int section, Bar[] bars, Recording? recording)
    {
        var end = bars.Max(static bar => (long?)(bar.Returned ?? bar.Invoked));
        var marks = recording?.Marks.Where(mark => mark.Tick < end).TakeLast(MarksMax).ToArray() ?? [];
        var (left, right, width) = Lay(bars);
        var rows = bars.Select(static bar => bar.Client)
            .Distinct()
            .Order()
            .Index()
            .ToDictionary(row => row.Item, row => row.Index * RowPixels);
        var height = (rows.Count * RowPixels) + (marks.Length * BarPixels);
        Put(page, $"<div class=\"scroll\" tabindex=\"0\"><svg width=\"{width + (marks.Length == 0 ? 200 : 650)}\" height=\"{height}\">");
        foreach (var (client, top) in rows)
        {
            Put(page, $"<text x=\"0\" y=\"{top + 16}\">client {client}</text>");
        }

        foreach (var (number, mark) in marks.Index())
        {
            // A mark stands just before the next event, and has a row of its own for its text.
            var starts = left.Where((_, i) => bars[i].Invoked > mark.Tick);
            var at = starts.Concat(right.Where((_, i) => bars[i].Returned > mark.Tick)).Min() - (GapPixels / 2);
            var bottom = (rows.Count * RowPixels) + (number * BarPixels) + 16;
            Put(page, $"<line x1=\"{at}\" x2=\"{at}\" y2=\"{bottom}\"/><text class=\"mark\" x=\"{at + 4}\" y=\"{bottom}\">");
            Put(page, $"{Encode(Short(mark.Text, LabelCharsMax))}, {Recording.Show(mark.Time)}</text>");
        }

        foreach (var (i, bar) in bars.Index())
        {
            var (top, kind) = (
                rows[bar.Client],
                bar.Fault is not null ? "culprit"
                : bar.HasFailed ? "failed"
                : bar.Place == 0 ? "unordered"
                : "ordered"
            );
            var details = $"{bar.Name}: {bar.Text}\n{bar.Fault ?? (bar.Place > 0 ? $"state after it: {bar.State}" : "not in the order")}";
            Put(
                page,
                $"<a id=\"bar-{section}-{i}\" href=\"#row-{section}-{i}\" class=\"{kind}{(bar.Returned is null ? " unknown" : "")}\">"
            );
            Put(page, $"<title>{Encode(details)}</title>");
            Put(page, $"<rect x=\"{left[i]}\" y=\"{top + 1}\" width=\"{right[i] - left[i]}\" height=\"{BarPixels}\" rx=\"3\"/>");
            Put(page, $"<text x=\"{left[i] + 4}\" y=\"{top + 16}\">{Encode(Short(bar.Text, LabelCharsMax))}</text></a>");
        }

        var (x, points) = (0, new List<string>());
        foreach (var (i, bar) in bars.Index().Where(static one => one.Item.Place > 0).OrderBy(static one => one.Item.Place))
        {
            // An operation with an unknown outcome may take effect after the end of its bar.
            x = Math.Max(x, Math.Min(Math.Max(x + 6, left[i] + 6), bar.Returned is null ? width : right[i]));
            var y = rows[bar.Client] + BarPixels + 1;
            var state = Short(bar.Fault is null ? bar.State : "", Math.Max(4, (right[i] - x) / CharPixels));
            points.Add(string.Create(CultureInfo.InvariantCulture, $"{x},{y}"));
            Put(page, $"<circle cx=\"{x}\" cy=\"{y}\" r=\"3\"/><text class=\"state\" x=\"{x + 4}\" y=\"{y + 13}\">{Encode(state)}</text>");
        }

        page.WriteLine($"<polyline points=\"{string.Join(' ', points)}\"/></svg></div>");
    }

    /// <summary>
    /// The left and right edges of the bars, and the total width, in pixels. At equal times, invocations come first, so that the operations
    /// overlap.
    /// </summary>
    private static (int[] Left, int[] Right, int Width) Lay(Bar[] bars)
    {
        var (left, right, x) = (new int[bars.Length], new int[bars.Length], MarginPixels);
        var events = bars.Index()
            .SelectMany(static one =>
                new[] { (one.Item.Invoked, false, one.Index), (one.Item.Returned ?? one.Item.Invoked, true, one.Index) }
            );
        foreach (var (_, isReturn, i) in events.Order())
        {
            if (isReturn)
            {
                x = right[i] = Math.Max(x, left[i] + (Math.Min(bars[i].Text.Length, LabelCharsMax) * CharPixels) + CharPixels);
            }
            else
            {
                left[i] = x;
            }

            x += GapPixels;
        }

        return (left, right, x);
    }

    private static void Tabulate(TextWriter page, int number, Section section, Recording? recording)
    {
        page.WriteLine($"<table><tr><th>order<th>where<th>client<th>operation<th>state after it{(recording is null ? "" : "<th>time")}");
        page.WriteLine($"<tr><td>0<td><td><td><td>{Encode(section.Initial)}");
        foreach (var (i, bar) in section.Bars.Index().OrderBy(static one => one.Item.Place == 0 ? int.MaxValue : one.Item.Place))
        {
            Put(
                page,
                $"<tr id=\"row-{number}-{i}\"{(bar.Fault is null ? "" : " class=\"culprit\"")}><td>{(bar.Place > 0 ? bar.Place : null)}"
            );
            Put(page, $"<td><a href=\"#bar-{number}-{i}\">{bar.Name}</a><td>{bar.Client}<td>{Encode(bar.Text)}");
            Put(page, $"<td>{Encode(bar.Fault ?? bar.State)}{(recording is null ? "" : "<td>")}{recording?.TimeOf(bar)}");
        }

        page.WriteLine("</table>");
    }

    private static void Put(TextWriter page, FormattableString html) => page.WriteLine(html.ToString(CultureInfo.InvariantCulture));

    private static string Short(string text, int length) => text.Length > length ? text[..(length - 1)] + "…" : text;

    private static string Encode(string text) => WebUtility.HtmlEncode(text);
}
