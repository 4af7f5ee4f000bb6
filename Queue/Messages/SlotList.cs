using Wetware.Core;

namespace Wetware.Queue.Messages;

/// <summary>
/// A list of slots (the numbers of messages in the message store) that allocates memory in pages as it grows and releases it as it shrinks.
/// Invariant: at most one page is unused.
/// </summary>
internal sealed class SlotList
{
    public const int PageLength = 1 << PageLog;
    private const int PageLog = 10;

    private int[]?[] _pages = [];

    public int Count { get; private set; }

    public ref int this[int place] => ref _pages[place >> PageLog]![place & (PageLength - 1)];

    public void Add(int slot)
    {
        var page = Count >> PageLog;
        if (page == _pages.Length)
        {
            Array.Resize(ref _pages, (2 * page) + 1);
        }

        (_pages[page] ??= new int[PageLength])[Count++ & (PageLength - 1)] = slot;
    }

    /// <summary>Removes the last slot, and returns it.</summary>
    public int Pop()
    {
        Invariant.Check(Count > 0);
        if (--Count % PageLength == 0 && (Count >> PageLog) + 1 < _pages.Length)
        {
            _pages[(Count >> PageLog) + 1] = null;
        }

        return this[Count];
    }
}
