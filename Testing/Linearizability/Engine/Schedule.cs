using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Linearizability.Engine;

/// <summary>
/// The operations of one partition of a history, prepared for the search. Operations with a return are numbered in the order of their
/// returns. Each occupies a slot (a bit position) from its invocation to its return. So a few bits say which operations in progress are
/// already linearized, however long the history is. Open operations, whose outcome is unknown, are stored separately in the order of their
/// invocation, because they have no return. Open reads are ignored, because they contain no information.
/// </summary>
internal sealed class Schedule
{
    /// <summary>The return time of an open operation: one whose outcome is unknown.</summary>
    public const long Never = long.MaxValue;

    /// <summary>The call id of an open operation that no valid order needs, so that the search ignores it.</summary>
    public const int Pruned = -1;

    private readonly List<int> _candidates = [];
    private Range[] _ranges = [];

    /// <summary>The operations with a return, indexed by their number. Return p is the return of operation p.</summary>
    public ScheduledCall[] Returned { get; private set; } = [];

    /// <summary>
    /// The operations with an unknown outcome ("open"). They occupy no slot. Instead, their <c>Slot</c> is the index in this array of the
    /// previous interchangeable operation, or -1.
    /// </summary>
    public ScheduledCall[] Open { get; private set; } = [];

    /// <summary>The number of open operations that were invoked before return p or at the same time.</summary>
    public int[] OpenVisible { get; private set; } = [];

    /// <summary>
    /// For each return p, the highest number of an operation that resets the state, as an overwrite does, and was invoked no later than p.
    /// It is <c>int.MaxValue</c> if one such operation is open, and -1 if there is none.
    /// </summary>
    public int[] LastReset { get; private set; } = [];

    public int SlotCount { get; private set; }

    /// <summary>
    /// Whether any operation must follow its client's previous call although their times touch; see <see cref="ScheduledCall.After"/>.
    /// </summary>
    public bool HasClientOrder { get; private set; }

    /// <summary>
    /// The estimated memory in bytes. The list of candidates counts three times, because its old and its new array both exist while it
    /// grows.
    /// </summary>
    public long Bytes => (3L * sizeof(int) * _candidates.Count) + ((long)Returned.Length * Limits.OperationBytes);

    /// <summary>
    /// The operations in progress at return number p, in the order of their returns. The first of them is operation p itself.
    /// </summary>
    public ReadOnlySpan<int> Candidates(int p) => CollectionsMarshal.AsSpan(_candidates)[_ranges[p]];

    /// <summary>Loads the operations of a partition.</summary>
    /// <param name="invoked">Invocation times, by position.</param>
    /// <param name="returned">Return times, by position.</param>
    /// <param name="calls">Interned calls, by position.</param>
    /// <param name="reads">Whether a call only reads, by position.</param>
    /// <param name="resets">Whether a call resets the state, by position.</param>
    /// <param name="previous">
    /// For each position, the same client's call that must precede it although their times touch, or -1. Null if no call has one. See
    /// <see cref="ClientOrder.Previous"/>.
    /// </param>
    /// <param name="budget">The limits on time and memory.</param>
    public void Load(long[] invoked, long[] returned, int[] calls, bool[] reads, bool[] resets, int[]? previous, Budget budget)
    {
        var byInvocation = Enumerable.Range(0, calls.Length).Where(at => calls[at] != Pruned).ToArray();
        Sort(byInvocation, invoked);
        var byReturn = byInvocation.Where(at => returned[at] != Never).ToArray();
        Sort(byReturn, returned);
        var numbers = new int[calls.Length];
        Array.Fill(numbers, int.MaxValue);
        for (var p = 0; p < byReturn.Length; p++)
        {
            numbers[byReturn[p]] = p;
        }

        HasClientOrder = previous is not null;
        Returned = Array.ConvertAll(byReturn, Scheduled);
        Open = [.. byInvocation.Where(at => returned[at] == Never && !reads[at]).Select(Scheduled)];
        ChainEqualOpenCalls();
        _ranges = new Range[byReturn.Length];
        OpenVisible = new int[byReturn.Length];
        LastReset = new int[byReturn.Length];
        Sweep(invoked, returned, resets, byInvocation, numbers, budget);

        ScheduledCall Scheduled(int at) => new(at, calls[at], reads[at], -1, previous?[at] is >= 0 and var before ? numbers[before] : -1);
    }

    private static void Sort(int[] positions, long[] times) =>
        Array.Sort(positions, (left, right) => times[left] != times[right] ? times[left].CompareTo(times[right]) : left.CompareTo(right));

    private void ChainEqualOpenCalls()
    {
        var last = new Dictionary<int, int>();
        for (var i = 0; i < Open.Length; i++)
        {
            Open[i] = Open[i] with { Slot = last.GetValueOrDefault(Open[i].Call, -1) };

            // An open call that must follow its client's previous call is not interchangeable with a later equal call.
            if (Open[i].After < 0)
            {
                last[Open[i].Call] = i;
            }
        }
    }

    private void Sweep(long[] invoked, long[] returned, bool[] resets, int[] byInvocation, int[] numbers, Budget budget)
    {
        _candidates.Clear();
        SlotCount = 0;
        var vacant = new Stack<int>();
        var (next, open, lastReset, from) = (0, 0, -1, 0);
        for (var p = 0; p < Returned.Length; p++)
        {
            var (time, end) = (returned[Returned[p].Position], _candidates.Count);
            for (; next < byInvocation.Length && invoked[byInvocation[next]] <= time; next++)
            {
                var number = numbers[byInvocation[next]];
                if (number != int.MaxValue)
                {
                    Returned[number] = Returned[number] with { Slot = vacant.TryPop(out var slot) ? slot : SlotCount++ };
                    _candidates.Add(number);
                }

                lastReset = resets[byInvocation[next]] ? Math.Max(lastReset, number) : lastReset;
            }

            // Consecutive returns without an invocation between them share one list of candidates. That keeps the memory linear when many
            // times are equal.
            if (_candidates.Count > end)
            {
                budget.Require(Bytes);
                for (; from < end; from++)
                {
                    _candidates.Add(_candidates[from]);
                }

                CollectionsMarshal.AsSpan(_candidates)[from..].Sort();
            }

            while (open < Open.Length && invoked[Open[open].Position] <= time)
            {
                open++;
            }

            Invariant.Check(_candidates[from] == p, "an operation is in progress until it returns");
            OpenVisible[p] = open;
            LastReset[p] = lastReset;
            _ranges[p] = new(from++, _candidates.Count);
            vacant.Push(Returned[p].Slot);
        }
    }
}
