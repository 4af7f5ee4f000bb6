using System.Collections;
using Wetware.Core;

namespace Wetware.Raft.Consensus;

/// <summary>
/// Lets a member accept each forwarded proposal at most once, although the network may repeat it. Every other message of Raft is harmless
/// when it is repeated. A sender stamps a proposal with its run (one life of its node), a sequence number and its term.
/// </summary>
/// <remarks>
/// What a receiver has seen is only in its memory. Leader 1 accepts a proposal that was stamped in term 5, and restarts. If the copy
/// arrives now, node 1 has forgotten the original. But it has stored term 5, and can never lead that term again. So it drops every stamp
/// up to the term in which it has started.
/// </remarks>
/// <param name="startTerm">The term with which this node has started.</param>
internal sealed class ForwardedProposals(Term startTerm)
{
    /// <summary>How many later proposals of the same run may overtake one. Beyond that, it is dropped, as if the network had lost it.</summary>
    private const int OvertakersMax = 1 << 14;

    /// <summary>The number of runs that are remembered. The one that has been silent for the longest time is forgotten.</summary>
    private const int RunsMax = 4 * Limits.MembersMax;

    private LruCache<uint, Window>? _windows;
    private uint _run;
    private uint _sent;

    /// <summary>Stamps a proposal that this node forwards.</summary>
    public void Stamp(RaftCore core, ref Message message)
    {
        if (_run == 0 || _sent == uint.MaxValue)
        {
            // Hosts may give each life of each node the same seed.
            var random = new Prng(core.Config.Seed ^ new Prng(core.Id.Value).Next());
            _run = (uint)new Prng(random.Next() ^ core.Log.LastIndex.Value).Next() | 1;
            _sent = 0;
        }

        message.Stamp = (_run, ++_sent, core.Term);
    }

    /// <summary>Records a received proposal. Returns false if it may have been received before.</summary>
    public bool TryAccept(in Message message)
    {
        var (run, sequence, term) = message.Stamp;
        if (run == 0)
        {
            return true;
        }

        if (term <= startTerm)
        {
            return false;
        }

        _windows ??= new(RunsMax);
        if (!_windows.TryGet(run, out var window))
        {
            window = new();
            _windows.Set(run, window, weight: 1);
        }

        return window.TryAdd(sequence);
    }

    /// <summary>Which of the latest sequence numbers of one run have arrived.</summary>
    private sealed class Window
    {
        private readonly BitArray _seen = new(OvertakersMax);
        private ulong _highest;

        public bool TryAdd(ulong sequence)
        {
            if (sequence + OvertakersMax <= _highest)
            {
                return false;
            }

            for (var next = _highest + 1; next <= sequence && next <= _highest + OvertakersMax; next++)
            {
                _seen[Slot(next)] = false;
            }

            _highest = Math.Max(_highest, sequence);
            var isNew = !_seen[Slot(sequence)];
            _seen[Slot(sequence)] = true;
            return isNew;
        }

        private static int Slot(ulong sequence) => (int)(sequence % OvertakersMax);
    }
}
