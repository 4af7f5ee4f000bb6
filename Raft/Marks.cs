using System.Collections.Immutable;
using Wetware.Core;

namespace Wetware.Raft;

/// <summary>
/// What a member keeps beside its log, to recognize old copies of disks: the high-water mark of each voter, and whether its own disk is
/// suspect. The core replaces the value, and the host stores it now and then, from any thread. A lost change only weakens the evidence.
/// </summary>
internal sealed class Marks(Marks.Value stored)
{
    private volatile Value _current = stored;

    public Value Current
    {
        get => _current;
        set => _current = value;
    }

    /// <summary>A committed entry that a member has had on its disk. No leader removes it, so the member's log never ends before it.</summary>
    internal readonly record struct Mark(NodeId Member, Term Term, LogIndex Index);

    /// <param name="IsSuspect">Whether there is evidence that this member's disk is an old copy, and no leader has healed it yet.</param>
    /// <param name="Seen">The latest mark of each member, including this one.</param>
    internal sealed record Value(bool IsSuspect, ImmutableArray<Mark> Seen)
    {
        public static Value None { get; } = new(false, []);

        /// <summary>The mark of a member; its index is zero if there is none.</summary>
        public Mark Of(NodeId member)
        {
            foreach (var mark in Seen)
            {
                if (mark.Member == member)
                {
                    return mark;
                }
            }

            return default;
        }
    }
}
