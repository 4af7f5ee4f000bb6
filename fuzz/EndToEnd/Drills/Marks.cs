namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>
/// The branches that the nodes of a drill have reached. A mark is the name of a log event, so the production code needs no hook, and a
/// drill that no longer gets to its rare branch fails instead of passing for nothing.
/// </summary>
internal sealed class Marks
{
    private readonly HashSet<string> _reached = [with(StringComparer.Ordinal)];

    public void Add(string? mark) => _reached.Add(mark ?? "");

    public bool Has(string mark) => _reached.Contains(mark);

    public void Require(params IEnumerable<string> marks)
    {
        foreach (var mark in marks)
        {
            Violation.Unless(_reached.Contains(mark), $"the drill has not reached its branch: no node has logged {mark}");
        }
    }

    public void Forbid(IEnumerable<string> marks)
    {
        foreach (var mark in marks)
        {
            Violation.Unless(!_reached.Contains(mark), $"a node has logged {mark}");
        }
    }
}
