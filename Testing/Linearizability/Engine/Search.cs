using Wetware.Core;

namespace Wetware.Linearizability.Engine;

/// <summary>
/// Searches a linearization for one partition of a history (the operations on one independent part of the object), with the algorithm of
/// Wing and Gong, Lowe's memory of visited configurations, and just-in-time linearization. A configuration consists of the first return
/// whose operation is not linearized yet, the model's state, and the operations linearized ahead of that return. An open call is one whose
/// outcome is unknown. Reads with a correct answer are linearized at once and never branch. After its arrays have grown, a step allocates
/// nothing. In the worst case, the time is exponential in the number of concurrent operations.
/// </summary>
internal sealed class Search
{
    private const int Observed = -1;

    private readonly Configurations _met = new();
    private readonly Trail _trail = new();
    private Schedule _schedule = new();
    private Transitions _transitions = null!;
    private ulong[] _scratch = [];
    private Frame[] _frames = [];
    private int _depth;
    private Budget _budget;
    private int _slotWords;

    /// <summary>The number of configurations that the last run expanded.</summary>
    public long Nodes { get; private set; }

    /// <summary>The valid partial order that got past the most returns, as positions in the partition. Valid until the next run.</summary>
    public ReadOnlySpan<int> Best => _trail.Best;

    /// <param name="schedule">The operations to linearize.</param>
    /// <param name="transitions">The model, with ids in place of its states and calls.</param>
    /// <param name="budget">Checked before each step.</param>
    public Verdict Run(Schedule schedule, Transitions transitions, Budget budget)
    {
        Reset(schedule, transitions);
        _budget = budget;
        _scratch.AsSpan().Clear();
        if (Settle())
        {
            return Verdict.Linearizable;
        }

        _ = IsDeadEnd() || Push(0, Observed);
        while (_depth > 0)
        {
            if (Nodes >= budget.StepsMax || budget.IsLate || !_met.HasRoom || _met.Bytes + transitions.Bytes > budget.BytesMax)
            {
                return Verdict.Undecided;
            }

            Nodes++;
            if (Advance())
            {
                return Verdict.Linearizable;
            }
        }

        return Verdict.NotLinearizable;
    }

    private void Reset(Schedule schedule, Transitions transitions)
    {
        _schedule = schedule;
        _transitions = transitions;
        _slotWords = (schedule.SlotCount + 63) / 64;
        _met.Reset(1 + _slotWords, (schedule.Open.Length + 63) / 64);
        var operations = schedule.Returned.Length + schedule.Open.Length;
        _trail.Reset(operations);
        if (_frames.Length < operations + 1)
        {
            _frames = new Frame[operations + 1];
        }

        if (_scratch.Length != _met.Stride)
        {
            _scratch = new ulong[_met.Stride];
        }

        _depth = 0;
        Nodes = 0;
    }

    // Takes one step from the top configuration: linearizes the next candidate that leads to a new configuration, or else backtracks.
    // Returns true when the whole partition is linearized.
    private bool Advance()
    {
        ref var frame = ref _frames[_depth - 1];
        _trail.Truncate(frame.Trail);
        var here = _met[frame.Configuration];
        var p = (int)(here[0] >> 32);
        var candidates = _schedule.Candidates(p);
        var returned = candidates.Length;
        var all = returned + _schedule.OpenVisible[p];
        while (frame.Cursor < all)
        {
            var cursor = frame.Cursor++;
            _budget.Poll(cursor);
            here = _met[frame.Configuration];
            var taken = cursor < returned ? TakeReturned(here, candidates[cursor]) : TakeOpen(here, cursor - returned);
            if (!taken)
            {
                continue;
            }

            var trail = frame.Trail;
            if (Settle())
            {
                return true;
            }

            if (IsDeadEnd())
            {
                _trail.Truncate(trail);
            }
            else if (Push(trail, cursor >= returned && _trail.Length == trail + 1 ? (int)(uint)here[0] : Observed))
            {
                return false;
            }
        }

        _depth--;
        return false;
    }

    private bool TakeReturned(ReadOnlySpan<ulong> here, int number)
    {
        ref var call = ref _schedule.Returned[number];

        // A read with a correct answer would have been linearized already.
        if (call.IsRead || Has(here, 1, call.Slot))
        {
            return false;
        }

        return Take(here, call, 1, call.Slot);
    }

    private bool TakeOpen(ReadOnlySpan<ulong> here, int number)
    {
        ref var call = ref _schedule.Open[number];
        var first = 1 + _slotWords;

        // Equal open calls are interchangeable, so they are used in the order of their invocation.
        if (Has(here, first, number) || (call.Slot >= 0 && !Has(here, first, call.Slot)))
        {
            return false;
        }

        return Take(here, call, first, number);
    }

    private bool Take(ReadOnlySpan<ulong> here, in ScheduledCall call, int firstWord, int bit)
    {
        var state = (int)(uint)here[0];
        var next = IsDue(call, here, (int)(here[0] >> 32)) ? _transitions.Next(state, call.Call) : StepTable.Illegal;
        if (next == StepTable.Illegal)
        {
            return false;
        }

        // Prune if the previous call in the order is an open call whose effect no read has seen, and this call overwrites that effect, as a
        // write overwrites a write. The order without that open call reaches the same state, and is at least as good.
        if (_frames[_depth - 1].Unobserved is not Observed and var without && _transitions.Next(without, call.Call) == next)
        {
            return false;
        }

        here.CopyTo(_scratch);
        _scratch[0] = (here[0] & ~(ulong)uint.MaxValue) | (uint)next;
        _scratch[firstWord + (bit >> 6)] |= 1UL << (bit & 63);
        _trail.Push(call.Position);
        return true;
    }

    // Linearizes each read in progress whose output fits the state, and moves past the next return if its operation is linearized. Repeats
    // this until nothing changes. Returns true if no return is left.
    private bool Settle()
    {
        var p = (int)(_scratch[0] >> 32);
        var state = (int)(uint)_scratch[0];
        while (p < _schedule.Returned.Length)
        {
            _budget.Poll(p);
            LinearizeReads(p, state);
            var slot = _schedule.Returned[p].Slot;
            if (!Has(_scratch, 1, slot))
            {
                break;
            }

            _scratch[1 + (slot >> 6)] &= ~(1UL << (slot & 63));
            p++;
        }

        _scratch[0] = ((ulong)(uint)p << 32) | (uint)state;
        _trail.Note(p);
        return p == _schedule.Returned.Length;
    }

    /// <summary>
    /// Whether a read in progress can never be linearized: its output is impossible from this state without a reset (such as an overwrite),
    /// and every resetting operation has already returned or begins after the read.
    /// </summary>
    private bool IsDeadEnd()
    {
        var p = (int)(_scratch[0] >> 32);
        var state = (int)(uint)_scratch[0];
        foreach (var number in _schedule.Candidates(p))
        {
            ref var call = ref _schedule.Returned[number];
            if (call.IsRead && _schedule.LastReset[number] < p && !Has(_scratch, 1, call.Slot) && _transitions.Excludes(state, call.Call))
            {
                return true;
            }
        }

        return false;
    }

    private void LinearizeReads(int p, int state)
    {
        int before;
        do
        {
            before = _trail.Length;
            foreach (var number in _schedule.Candidates(p))
            {
                ref var call = ref _schedule.Returned[number];
                if (
                    call.IsRead
                    && !Has(_scratch, 1, call.Slot)
                    && IsDue(call, _scratch, p)
                    && _transitions.Next(state, call.Call) != StepTable.Illegal
                )
                {
                    _scratch[1 + (call.Slot >> 6)] |= 1UL << (call.Slot & 63);
                    _trail.Push(call.Position);
                }
            }
        } while (_schedule.HasClientOrder && _trail.Length > before);
    }

    /// <summary>
    /// Whether the call may be linearized now: its client's previous call, if it must follow that, is linearized already.
    /// </summary>
    private bool IsDue(in ScheduledCall call, ReadOnlySpan<ulong> here, int p) =>
        call.After < p || Has(here, 1, _schedule.Returned[call.After].Slot);

    // Pushes a frame for a new configuration; returns false if it was visited before. The frame stores the length of the trail (the order
    // so far) before its first candidate, which includes the operations that Settle has linearized.
    private bool Push(int trailBefore, int unobserved)
    {
        var id = _met.Add(_scratch);
        if (id < 0)
        {
            _trail.Truncate(trailBefore);
            return false;
        }

        Invariant.Check(_depth < _frames.Length, "a configuration for each operation at most");
        _frames[_depth++] = new Frame
        {
            Configuration = id,
            Cursor = 0,
            Unobserved = unobserved,
            Trail = _trail.Length,
        };
        return true;
    }

    private static bool Has(ReadOnlySpan<ulong> words, int first, int bit) => (words[first + (bit >> 6)] & (1UL << (bit & 63))) != 0;

    private struct Frame
    {
        public int Configuration;
        public int Cursor;
        public int Trail;

        /// <summary>The state before the open call that has led here, if no read has seen its effect; otherwise <see cref="Observed"/>.</summary>
        public int Unobserved;
    }
}
