using System.Globalization;
using System.Text;

namespace Wetware.Cli.Tests.Telemetry;

/// <summary>Prints a trace in the form of docs/reference/telemetry.md.</summary>
internal static class TraceText
{
    public static string Draw(IReadOnlyList<ExportedSpan> trace)
    {
        var text = new StringBuilder();
        foreach (var root in trace.Where(span => trace.All(other => other.Id != span.Parent)).OrderBy(static span => span.Start))
        {
            Draw(text, trace, root, depth: 0);
        }

        return text.ToString();
    }

    private static void Draw(StringBuilder text, IReadOnlyList<ExportedSpan> trace, ExportedSpan span, int depth)
    {
        var name = new string(' ', 2 * depth) + span.Name;
        text.AppendLine(
            CultureInfo.InvariantCulture,
            $"{name, -36} {span.Kind, -9} {(span.End - span.Start) / 1e6, 8:0.00} ms  "
                + $"{(span.Node.Length > 12 ? "…" + span.Node[^6..] : span.Node)}"
        );
        foreach (var child in trace.Where(other => other.Parent == span.Id).OrderBy(static child => child.Start))
        {
            Draw(text, trace, child, depth + 1);
        }
    }
}
