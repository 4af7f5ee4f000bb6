using Wetware.Linearizability.Reports;

namespace Wetware.Linearizability.Fuzzing;

/// <summary>
/// Shows a run as a table, with a column for each client. Lines separate the concurrent calls from those before and after them. Time that
/// passes has a row of its own, below the calls that had begun. A long cell is wrapped, because any part of it may be the wrong one.
/// </summary>
internal static class CallTable
{
    private const int CellCharsMax = 60;
    private const string Indent = "  ";

    public static string Of<TCall, TInput, TOutput>(
        ConcurrentProgram<TCall> program,
        Operation<TInput, TOutput>[] history,
        IReadOnlyList<Wait> waits
    )
    {
        var clients = Enumerable.Range(0, Math.Max(1, program.Clients.Length)).ToArray();
        var (start, end) = (program.Before.Length, program.Count - program.After.Length);
        var waitsBefore = waits.ToLookup(wait => Array.FindIndex(history, call => call.Invoked >= wait.At));
        List<string[]>[] parts =
        [
            [Array.ConvertAll(clients, static client => $"client {client}")],
            Part(0, start),
            Part(start, end),
            Part(end, history.Length),
        ];
        var widths = Array.ConvertAll(clients, client => parts.SelectMany(static rows => rows).Max(row => row[client].Length));
        var rule = $"\n{Line(Array.ConvertAll(widths, static width => new string('-', width)))}\n";
        return string.Join(rule, parts.Where(static rows => rows.Count > 0).Select(rows => string.Join('\n', rows.Select(Line))));

        string Line(string[] cells) => $"  | {string.Join(" | ", cells.Select((cell, client) => cell.PadRight(widths[client])))} |";

        List<string[]> Part(int first, int last)
        {
            var rows = new List<string[]>();
            for (var at = first; at < last; at++)
            {
                foreach (var wait in waitsBefore[at])
                {
                    rows.AddRange(Rows(history.Take(first..at)));
                    rows.Add(Array.ConvertAll(clients, client => client == history[at].Client ? wait.ToString() : ""));
                    first = at;
                }
            }

            return [.. rows, .. Rows(history.Take(first..last))];
        }

        IEnumerable<string[]> Rows(IEnumerable<Operation<TInput, TOutput>> calls)
        {
            var columns = Array.ConvertAll(clients, client =>
                Repeats
                    .Fold(calls.Where(call => call.Client == client), static call => ValueText.Of(call.Input), TextOf)
                    .Select(LinesOf)
                    .ToList()
            );
            for (var row = 0; row < clients.Max(client => columns[client].Count); row++)
            {
                var cells = Array.ConvertAll(clients, client => columns[client].ElementAtOrDefault(row) ?? []);
                for (var line = 0; line < cells.Max(static cell => cell.Count); line++)
                {
                    yield return Array.ConvertAll(cells, cell => cell.ElementAtOrDefault(line) ?? "");
                }
            }
        }
    }

    private static string TextOf<TInput, TOutput>(Operation<TInput, TOutput> call) =>
        call.Returned == long.MaxValue ? $"{ValueText.Of(call.Input)} (has not returned)" : call.ToString();

    /// <summary>The text of a call, wrapped at spaces where it has some. Later lines are indented.</summary>
    private static List<string> LinesOf(string text)
    {
        var lines = new List<string>();
        while (text.Length > CellCharsMax)
        {
            var space = text.LastIndexOf(' ', CellCharsMax);
            var length = space > Indent.Length ? space : CellCharsMax;
            lines.Add(text[..length]);
            text = Indent + text[length..].TrimStart(' ');
        }

        return [.. lines, text];
    }
}
