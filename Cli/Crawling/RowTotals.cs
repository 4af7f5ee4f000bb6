namespace Wetware.Cli.Crawling;

/// <summary>Measures the rows of a file, so that a run can be compared with the one before it.</summary>
internal sealed class RowTotals(IReadOnlyList<string> names)
{
    /// <summary>
    /// A drop in the total length of a field's values counts only if they had at least this many characters in the earlier file.
    /// </summary>
    private const ulong CharactersMin = 2000;

    /// <summary>The maximum number of distinct values that are counted for each field.</summary>
    private const int VarietyMax = 1000;

    private readonly ulong[] _values = new ulong[names.Count];
    private readonly ulong[] _characters = new ulong[names.Count];
    private readonly HashSet<long> _distinct = [];
    private readonly HashSet<int>[] _variety = [.. names.Select(static _ => new HashSet<int>())];

    public ulong Rows { get; private set; }

    public bool HasValues => Array.Exists(_values, static one => one > 0);

    public bool LacksField => _values.Contains(0UL);

    public void Add(Row row)
    {
        Rows++;
        _distinct.Add(row.Digest);
        foreach (var (i, value) in row.Values.Index())
        {
            _values[i] += value.Length > 0 ? 1u : 0;
            _characters[i] += (ulong)value.Length;
            if (value.Length > 0 && _variety[i].Count < VarietyMax)
            {
                _variety[i].Add(value.GetHashCode(StringComparison.Ordinal));
            }
        }
    }

    /// <summary>Describes a count that has dropped by more than is accepted, compared with the earlier file; null if none has.</summary>
    /// <param name="earlier">The earlier file, with the same fields.</param>
    /// <param name="limit">The fall that passes.</param>
    public string? FallFrom(RowTotals earlier, DropLimit limit)
    {
        if (IsSharp(earlier.Rows, Rows))
        {
            return $"the rows fell from {earlier.Rows} to {Rows}";
        }

        foreach (var (i, name) in names.Index())
        {
            if (IsSharp(earlier._values[i], _values[i]))
            {
                return $"the rows with '{name}' fell from {earlier._values[i]} to {_values[i]}";
            }
        }

        // Compare the number of distinct rows too. A block page can yield values, such as its heading, but they are the same for every URL.
        if (IsSharp((ulong)earlier._distinct.Count, (ulong)_distinct.Count))
        {
            return $"the distinct rows fell from {earlier._distinct.Count} to {_distinct.Count}";
        }

        // Compare the number of distinct values in each field. A site that has noticed the crawl can write "Log in" in place of every
        // price.
        foreach (var (i, name) in names.Index())
        {
            var (before, now) = ((ulong)earlier._variety[i].Count, (ulong)_variety[i].Count);
            if (now > 0 && 10 * now <= before && limit.IsExceeded(before, now, before))
            {
                return $"the distinct values of '{name}' fell from {(before < VarietyMax ? "" : "at least ")}{before} to {now}";
            }
        }

        // The length of texts varies more than counts do, so it must drop by more than half.
        foreach (var (i, name) in names.Index())
        {
            var (before, now) = (earlier._characters[i], _characters[i]);
            if (before >= CharactersMin && 2 * now < before && IsSharp(earlier.Rows, earlier.Rows * now / before))
            {
                return $"the characters of '{name}' fell from {before} to {now}";
            }
        }

        return null;

        bool IsSharp(ulong before, ulong now) => limit.IsExceeded(before, now, earlier.Rows);
    }
}
