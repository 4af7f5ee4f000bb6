namespace Wetware.Linearizability.Sequential;

/// <summary>Counts what a test has compared of one operation.</summary>
internal sealed class OperationTally(string name)
{
    /// <summary>The most parts that are named as left out. A linked structure has one for each depth.</summary>
    private const int LeftOutMax = 8;

    private const string UnreadMend = "let the operation return what a caller would read from that";

    private readonly HashSet<ulong> _results = [];
    private readonly SortedSet<string> _leftOut = [with(StringComparer.Ordinal)];
    private readonly SortedSet<string> _unread = [with(StringComparer.Ordinal)];
    private readonly SortedSet<string> _thrown = [with(StringComparer.Ordinal)];
    private long _calls;

    public string Name => name;

    /// <summary>Whether a call has ended without an exception.</summary>
    public bool HasReturned { get; private set; }

    /// <summary>Whether a call has given a value or an exception.</summary>
    public bool HasResult { get; private set; }

    public OperationSummary Summary => new(name, _calls, _results.Count) { LeftOut = new ValueList<string>(_leftOut) };

    public IEnumerable<Gap> Gaps =>
        _leftOut
            .Union(_unread)
            .Select(part => GapOf($"in the results of {name}: {part}", _unread.Contains(part) ? UnreadMend : null))
            .Concat(HasReturned ? [] : [GapOf(NeverReturned, "give it arguments, or add other operations, with which it succeeds")]);

    private string NeverReturned =>
        _calls == 0 ? $"no call of {name} has ended" : $"every call of {name} threw {string.Join(" or ", _thrown)}";

    public void Add(CallResult result)
    {
        _calls++;
        HasReturned |= result.Thrown is null;
        HasResult |= result.Content != CallResult.Done.Content;
        if (!HasReturned)
        {
            _thrown.Add(result.Text["throws ".Length..]);
        }

        if (_results.Count < OperationSummary.ResultsMax)
        {
            _results.Add(HashOf(result.Text));
        }

        foreach (var part in result.Unread)
        {
            _unread.Add(part);
            LeaveOut(part);
        }
    }

    public void LeaveOut(string part) => _leftOut.Add(_leftOut.Count < LeftOutMax || _leftOut.Contains(part) ? part : "further parts");

    private Gap GapOf(string text, string? mend) => new(GapKinds.UncomparedResult, text) { Subject = name, Mend = mend };

    /// <summary>FNV-1a, which is the same in each process.</summary>
    private static ulong HashOf(string text)
    {
        var hash = 0xCBF29CE484222325;
        foreach (var letter in text)
        {
            hash = (hash ^ letter) * 0x100000001B3;
        }

        return hash;
    }
}
