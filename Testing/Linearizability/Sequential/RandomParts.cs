using System.Numerics;

namespace Wetware.Linearizability.Sequential;

/// <summary>The parts of one operation's results that differ between runs with one thread, and which of them are ids.</summary>
/// <remarks>
/// Only what was seen to differ is random. In "R-7-9f3a", that is the last word, and in a list of GUIDs it is the items, but not their number.
/// An id is drawn at random, as a GUID is, or it depends on the date and is unique even while the clock stands still, as a Snowflake id is.
/// A time is neither.
/// </remarks>
internal sealed class RandomParts
{
    /// <summary>The random <see cref="Content.Difference.Aspects"/> at each path.</summary>
    private readonly Dictionary<string, ulong> _aspects = [];
    private readonly HashSet<string> _drawn = [];
    private readonly HashSet<string> _dated = [];
    private readonly HashSet<string> _sharedByChance = [];

    /// <summary>Grows with everything that is learned.</summary>
    public int Count { get; private set; }

    public IEnumerable<string> IdPaths => _drawn.Union(_dated).Except(_sharedByChance);

    public bool MayHaveIds => _drawn.Count + _dated.Count > 0;

    public bool HasWholeValue => _aspects.ContainsKey("");

    public bool HasRandomOrder(string path) => _aspects.ContainsKey(path);

    public bool IsId(string path) => (_drawn.Contains(path) || _dated.Contains(path)) && !_sharedByChance.Contains(path);

    /// <summary>Whether some aspect of the part is random, or a member that contains it is.</summary>
    public bool Touches(Content.Difference part) =>
        _aspects.Count > 0 && _aspects.Keys.Any(path => path.Length > 0 ? part.IsWithin(path) : part.Path.Length == 0);

    public bool Explains(Content.Difference part) =>
        _aspects.Count > 0 && _aspects.Any(one => one.Key == part.Path ? (part.Aspects & ~one.Value) == 0 : part.IsWithin(one.Key));

    public void Add(Content.Difference part)
    {
        var known = _aspects.GetValueOrDefault(part.Path);
        _aspects[part.Path] = part.Aspects == Content.Difference.Count ? ulong.MaxValue : known | part.Aspects;
        Count += BitOperations.PopCount(_aspects[part.Path] ^ known);
    }

    /// <summary>Notes a part in which two runs differ that had the same clock.</summary>
    public void AddDrawn(Content.Difference part) => AddId(_drawn, part);

    /// <summary>Notes a part in which two runs differ that had the same random numbers, but other dates.</summary>
    public void AddDated(Content.Difference part) => AddId(_dated, part);

    /// <summary>Notes that a part is no id, because runs with one thread disagree on which calls share it.</summary>
    public void AddSharedByChance(string path) => Note(_sharedByChance, path);

    /// <summary>Notes that a call has repeated an earlier value while the clock stood still.</summary>
    public void AddRepeated(string path)
    {
        if (!_drawn.Contains(path))
        {
            AddSharedByChance(path);
        }
    }

    private void AddId(HashSet<string> paths, Content.Difference part)
    {
        if (!Touches(part))
        {
            return;
        }

        // Another date also changes the words that a few milliseconds leave alone.
        Add(part);
        if (!part.IsPrivate && !part.Path.EndsWith(Content.Order, StringComparison.Ordinal))
        {
            Note(paths, part.Path);
        }
    }

    private void Note(HashSet<string> paths, string path)
    {
        if (paths.Add(path))
        {
            Count++;
        }
    }
}
