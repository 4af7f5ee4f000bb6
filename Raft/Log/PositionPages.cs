namespace Wetware.Raft.Log;

/// <summary>A pool of unused pages (fixed-size arrays of entry positions), shared by all groups of a log.</summary>
internal sealed class PositionPages
{
    /// <summary>
    /// The number of positions in a page. A page has 12 KiB: small enough for an idle group, and large enough that new pages are rarely
    /// needed.
    /// </summary>
    public const int PageSize = 1 << PageShift;

    /// <summary>The base-2 logarithm of <see cref="PageSize"/>.</summary>
    public const int PageShift = 9;

    // The maximum number of unused pages that are kept (6 MiB): about what a few busy groups free in one compaction.
    private const int SparesMax = 512;

    private readonly Stack<EntryPosition[]> _spares = new(SparesMax);

    public EntryPosition[] Take() => _spares.Count > 0 ? _spares.Pop() : new EntryPosition[PageSize];

    public void Return(EntryPosition[] page)
    {
        if (_spares.Count < SparesMax)
        {
            _spares.Push(page);
        }
    }
}
