namespace Wetware.Host.Platform.Settings;

/// <summary>Suggests a name for a mistyped one.</summary>
internal static class NearestName
{
    /// <summary>
    /// Returns "; did you mean 'x'?" with the nearest of the names, to append to a message; empty if none is similar enough.
    /// </summary>
    public static string Advice(string typed, IEnumerable<string> names)
    {
        var nearest = names.Select(name => (Name: name, Edits: Edits(typed, name))).DefaultIfEmpty().MinBy(static found => found.Edits);
        return nearest.Name is { } name && nearest.Edits <= Math.Max(2, typed.Length / 3) ? $"; did you mean '{name}'?" : "";
    }

    /// <summary>The number of letters to add, remove, change or swap (optimal string alignment distance), ignoring case.</summary>
    private static int Edits(string one, string other)
    {
        one = one.ToUpperInvariant();
        other = other.ToUpperInvariant();
        var row = Enumerable.Range(0, other.Length + 1).ToArray();
        var last = new int[row.Length];
        var older = new int[row.Length];
        for (var i = 1; i <= one.Length; i++)
        {
            (older, last, row) = (last, row, older);
            row[0] = i;
            for (var j = 1; j <= other.Length; j++)
            {
                row[j] = Math.Min(last[j - 1] + (one[i - 1] == other[j - 1] ? 0 : 1), Math.Min(last[j], row[j - 1]) + 1);
                if (i > 1 && j > 1 && one[i - 1] == other[j - 2] && one[i - 2] == other[j - 1])
                {
                    row[j] = Math.Min(row[j], older[j - 2] + 1);
                }
            }
        }

        return row[^1];
    }
}
