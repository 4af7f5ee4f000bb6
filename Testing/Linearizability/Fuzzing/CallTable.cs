namespace Wetware.Linearizability.Fuzzing;

/// <summary>Shows a run as a table, with a column for each client. Lines separate the concurrent calls from those before and after them.</summary>
internal static class CallTable
{
    private const int CellCharsMax = 60;

    public static string Of<TCall, TInput, TOutput>(ConcurrentProgram<TCall> program, Operation<TInput, TOutput>[] history)
    {
        var clients = Enumerable.Range(0, Math.Max(1, program.Clients.Length)).ToArray();
        var (start, end) = (program.Before.Length, program.Count - program.After.Length);
        List<string[]>[] parts =
        [
            [Array.ConvertAll(clients, static client => $"client {client}")],
            Rows(history.Take(start)),
            Rows(history.Take(start..end)),
            Rows(history.Skip(end)),
        ];
        var widths = Array.ConvertAll(clients, client => parts.SelectMany(static rows => rows).Max(row => row[client].Length));
        var rule = $"\n{Line(Array.ConvertAll(widths, static width => new string('-', width)))}\n";
        return string.Join(rule, parts.Where(static rows => rows.Count > 0).Select(rows => string.Join('\n', rows.Select(Line))));

        string Line(string[] cells) => $"  | {string.Join(" | ", cells.Select((cell, client) => cell.PadRight(widths[client])))} |";

        List<string[]> Rows(IEnumerable<Operation<TInput, TOutput>> calls)
        {
            var columns = calls.ToLookup(static call => call.Client, CellOf);
            var rows = Enumerable.Range(0, clients.Max(client => columns[client].Count()));
            return [.. rows.Select(row => Array.ConvertAll(clients, client => columns[client].ElementAtOrDefault(row) ?? ""))];
        }
    }

    private static string CellOf<TInput, TOutput>(Operation<TInput, TOutput> call)
    {
        var text = call.Returned == long.MaxValue ? $"{ValueText.Of(call.Input)} (has not returned)" : call.ToString();
        return text.Length > CellCharsMax ? $"{text[..(CellCharsMax / 2)]}...{text[^(CellCharsMax / 2)..]}" : text;
    }
}
