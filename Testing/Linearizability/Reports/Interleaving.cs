using System.Text;

namespace Wetware.Linearizability.Reports;

/// <summary>What the threads did, in order, in one run under the test's scheduler.</summary>
/// <param name="Rows">The steps.</param>
/// <param name="IsComplete">False if the run had more steps than were recorded.</param>
internal sealed record Interleaving(List<Interleaving.Row> Rows, bool IsComplete)
{
    /// <summary>
    /// The number of rows that the text keeps at the start and at the end of each uninterrupted run of a thread. The HTML timeline has all
    /// rows.
    /// </summary>
    private const int EdgeRows = 12;

    private const int TurnsMax = 40;
    private const int SourceCharsMax = 100;

    public override string ToString()
    {
        var text = new StringBuilder("interleaving:");
        var at = 0;
        for (var turns = 0; at < Rows.Count && turns < TurnsMax; turns++)
        {
            var rows = Rows.Skip(at).TakeWhile(row => row.Thread == Rows[at].Thread).ToArray();
            var turn = Repeats.Fold(rows, static row => row.Call, TextOf).ToArray();
            var kept =
                turn.Length > 3 * EdgeRows ? [.. turn[..EdgeRows], $"  ({turn.Length - (2 * EdgeRows)} more)", .. turn[^EdgeRows..]] : turn;
            text.Append("\n  ").Append(Rows[at].Thread).Append("\n    ").AppendJoin("\n    ", kept);
            at += rows.Length;
        }

        return text.Append(IsComplete && at == Rows.Count ? "" : "\n  (and so on)").ToString();
    }

    private static string TextOf(Row row)
    {
        var step = row.Place.Length == 0 ? row.Action : $"  {row.Place}: {row.Action}";
        return row.Source.Length == 0
            ? step
            : $"{step, -60} | {(row.Source.Length > SourceCharsMax ? row.Source[..SourceCharsMax] + "..." : row.Source)}";
    }

    /// <param name="Thread">Who acts.</param>
    /// <param name="Place">The file and the line, or else the method; empty for the start and the end of a call.</param>
    /// <param name="Action">What happens.</param>
    /// <param name="Source">The text of that line, if its file is on this computer.</param>
    public sealed record Row(string Thread, string Place, string Action, string Source)
    {
        /// <summary>The call without its result, if the row shows a whole call; otherwise null.</summary>
        public string? Call { get; init; }
    }
}
