using Wetware.Core;

namespace Wetware.Linearizability.Engine;

/// <summary>
/// One part of a history in the form for the search. Operations with a return are numbered in the order of their returns, and have a slot
/// from invocation to return. So the operations that are linearized before the first unsatisfied return need only some slot bits, however
/// long the history is. Open operations are stored separately, in the order of their invocation, because no return waits for them. Open
/// reads are ignored, because they contain no information.
/// </summary>
internal sealed class Schedule
{
    /// <summary>The return time of an open operation: one whose outcome is unknown.</summary>
    public const long Never = long.MaxValue;

    private readonly List<int> _candidates = [];
    private readonly List<int> _slotHolders = [];

    /// <summary>For each operation with a return: its position, its call, whether it only reads, and its slot.</summary>
    public ScheduledCall[] Returned { get; private set; } = [];

    /// <summary>The same for open operations. Here, the slot is the previous open operation with the same call; or -1.</summary>
    public ScheduledCall[] Open { get; private set; } = [];

    /// <summary>The operations in progress at return p are the candidates from [p] to [p + 1]. The first of them is p.</summary>
    public int[] CandidatesFrom { get; private set; } = [];

    /// <summary>The number of open operations that were invoked before return p or at the same time.</summary>
    public int[] OpenVisible { get; private set; } = [];

    /// <summary>
    /// The highest number of an operation that resets the state and was invoked before return p. The largest number if one of them is open,
    /// -1 if there is none.
    /// </summary>
    public int[] LastReset { get; private set; } = [];

    public int SlotCount => _slotHolders.Count;

    public List<int> Candidates => _candidates;

    /// <summary>Loads the operations of a partition.</summary>
    /// <param name="invoked">Invocation times, by position.</param>
    /// <param name="returned">Return times, by position.</param>
    /// <param name="calls">Interned calls, by position.</param>
    /// <param name="reads">Whether a call only reads, by position.</param>
    /// <param name="resets">Whether a call resets the state, by position.</param>
    /// <param name="count">The number of operations.</param>
    public void Load(long[] invoked, long[] returned, int[] calls, bool[] reads, bool[] resets, int count)
    {
        var byInvocation = Enumerable.Range(0, count).ToArray();
        Sort(byInvocation, invoked);
        var byReturn = byInvocation.Where(at => returned[at] != Never).ToArray();
        Sort(byReturn, returned);
        Returned = Array.ConvertAll(byReturn, at => new ScheduledCall(at, calls[at], reads[at], 0));
        LoadOpen([.. byInvocation.Where(at => returned[at] == Never && !reads[at])], calls);
        CandidatesFrom = new int[byReturn.Length + 1];
        OpenVisible = new int[byReturn.Length];
        LastReset = new int[byReturn.Length];
        Sweep(invoked, returned, resets, byInvocation);
    }

    private static void Sort(int[] positions, long[] times) =>
        Array.Sort(positions, (left, right) => times[left] != times[right] ? times[left].CompareTo(times[right]) : left.CompareTo(right));

    private void LoadOpen(int[] open, int[] calls)
    {
        var last = new Dictionary<int, int>();
        Open = new ScheduledCall[open.Length];
        for (var i = 0; i < open.Length; i++)
        {
            var call = calls[open[i]];
            Open[i] = new ScheduledCall(open[i], call, IsRead: false, last.GetValueOrDefault(call, -1));
            last[call] = i;
        }
    }

    private void Sweep(long[] invoked, long[] returned, bool[] resets, int[] byInvocation)
    {
        _candidates.Clear();
        _slotHolders.Clear();
        var numbers = new Dictionary<int, int>(Returned.Length);
        for (var p = 0; p < Returned.Length; p++)
        {
            numbers.Add(Returned[p].Position, p);
        }

        var vacant = new SortedSet<int>();
        var (next, open, lastReset) = (0, 0, -1);
        for (var p = 0; p < Returned.Length; p++)
        {
            var time = returned[Returned[p].Position];
            for (; next < byInvocation.Length && invoked[byInvocation[next]] <= time; next++)
            {
                if (numbers.TryGetValue(byInvocation[next], out var number))
                {
                    Returned[number] = Returned[number] with { Slot = Occupy(vacant, number) };
                }
                else
                {
                    number = int.MaxValue;
                }

                lastReset = resets[byInvocation[next]] ? Math.Max(lastReset, number) : lastReset;
            }

            while (open < Open.Length && invoked[Open[open].Position] <= time)
            {
                open++;
            }

            OpenVisible[p] = open;
            LastReset[p] = lastReset;
            Leave(vacant, p);
        }

        CandidatesFrom[Returned.Length] = _candidates.Count;
    }

    private int Occupy(SortedSet<int> vacant, int number)
    {
        if (vacant.Count == 0)
        {
            _slotHolders.Add(number);
            return _slotHolders.Count - 1;
        }

        var slot = vacant.Min;
        vacant.Remove(slot);
        _slotHolders[slot] = number;
        return slot;
    }

    private void Leave(SortedSet<int> vacant, int p)
    {
        CandidatesFrom[p] = _candidates.Count;
        _candidates.Add(p);
        foreach (var holder in _slotHolders)
        {
            if (holder > p)
            {
                _candidates.Add(holder);
            }
        }

        Invariant.Check(_slotHolders[Returned[p].Slot] == p, "an operation holds its slot until it returns");
        _slotHolders[Returned[p].Slot] = -1;
        vacant.Add(Returned[p].Slot);
    }
}
