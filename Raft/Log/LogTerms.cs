using Wetware.Core;

namespace Wetware.Raft.Log;

/// <summary>What is certain about the terms of a log, whose entries may be damaged or lost. Immutable.</summary>
/// <param name="Compacted">The last entry that a snapshot has replaced.</param>
/// <param name="Commit">The last entry that is known to be committed.</param>
/// <param name="Ranges">The index ranges whose term is known, at most one for each term. Lost entries can leave gaps between them.</param>
internal sealed record LogTerms(LogIndex Compacted, LogIndex Commit, IReadOnlyList<TermRange> Ranges)
{
    /// <summary>
    /// Whether an entry with this index and term, from any member, certainly belongs to this log. It does if this log has an entry of the
    /// same term at that index or later (Log Matching, section 5.3 of the Raft paper).
    /// </summary>
    /// <remarks>
    /// This log has lost index 8, and has index 9 of term 3. A copy of index 8 with term 3 comes from the same leader, which never
    /// overwrites its own entries, so it is the lost entry. A copy with term 2 may be one that this leader replaced, so it proves nothing.
    /// </remarks>
    public bool Includes(LogIndex index, Term term) => Ranges.Any(range => range.Term == term && range.Last >= index);

    /// <summary>Whether this log's entry at the given index certainly has a different term than the given one.</summary>
    public bool Contradicts(LogIndex index, Term term) =>
        Ranges.Any(range => range.Last >= index && (range.Term < term || (range.Term > term && range.First <= index)));

    /// <summary>
    /// Adds the terms that another log knows, but only for the prefix that both logs share. That prefix reaches up to the last entry that
    /// both are known to have, or that both have committed.
    /// </summary>
    internal LogTerms With(LogTerms other)
    {
        var ranges = Ranges.ToDictionary(static range => range.Term);
        var common = Min(Commit, other.Commit);
        foreach (var theirs in other.Ranges)
        {
            common = Max(common, Min(theirs.Last, ranges.GetValueOrDefault(theirs.Term).Last));
        }

        foreach (var theirs in other.Ranges.Where(range => range.First <= common && range.Last >= Compacted))
        {
            var shared = theirs with { Last = Min(theirs.Last, common) };
            var own = ranges.GetValueOrDefault(theirs.Term, shared);
            ranges[theirs.Term] = new(theirs.Term, Min(own.First, shared.First), Max(own.Last, shared.Last));
        }

        return new(Compacted, Max(Commit, Min(common, other.Commit)), [.. ranges.Values]);
    }

    private static LogIndex Min(LogIndex left, LogIndex right) => left < right ? left : right;

    private static LogIndex Max(LogIndex left, LogIndex right) => left > right ? left : right;
}
