using Wetware.Core;

namespace Wetware.Raft.Log;

/// <summary>What is certain about the terms of a log, whose entries may be damaged or lost. Immutable.</summary>
/// <param name="Compacted">The last entry that a snapshot has replaced.</param>
/// <param name="Commit">The last entry that is known to be committed.</param>
/// <param name="Ranges">At most one for each term. Lost entries can leave gaps between them.</param>
public sealed record LogTerms(LogIndex Compacted, LogIndex Commit, IReadOnlyList<TermRange> Ranges)
{
    /// <summary>
    /// Whether an entry of any member is certainly one of this log. A leader never overwrites its entries, so a log that has one of them
    /// has all its earlier ones too (Log Matching, section 5.3 of the Raft paper).
    /// </summary>
    public bool Includes(LogIndex index, Term term) => Ranges.Any(range => range.Term == term && range.Last >= index);

    /// <summary>Whether this log certainly has another term at an index.</summary>
    public bool Contradicts(LogIndex index, Term term) =>
        Ranges.Any(range => range.Last >= index && (range.Term < term || (range.Term > term && range.First <= index)));

    /// <summary>Adds what another log knows about their common prefix, which ends at an entry that both have, or have committed.</summary>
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
