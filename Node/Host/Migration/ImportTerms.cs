using Wetware.Core;
using Wetware.Raft.Log;

namespace Wetware.Host.Migration;

/// <summary>
/// The Raft terms for a migrated log. They make the members agree, although each member migrates alone and their logs end at different
/// entries.
/// </summary>
/// <remarks>
/// Each member appends uncommitted commands that build the state at the end of its own log. The term of these commands encodes where the
/// old log ended, so the term orders the members as Raft ordered their old logs. The first leader therefore has every acknowledged command,
/// and its entries replace those of the others, like any uncommitted ones. No two voters use the same term, so Raft never takes their
/// entries for equal. All members continue with a current term above every such term, so a member that migrates late cannot win with a
/// longer log.
/// </remarks>
/// <param name="Commands">The term of the commands that build the state.</param>
/// <param name="Current">The member's current term.</param>
internal readonly record struct ImportTerms(Term Commands, Term Current)
{
    // The bit widths of the three fields of an encoded term. They total 52 bits, so that terms stay exact as JSON numbers.
    private const int TermBits = 16;
    private const int IndexBits = 33;
    private const int VoterBits = 3;

    /// <summary>The terms for a cluster's only member, which no other member can contradict.</summary>
    public static ImportTerms Alone(Term current) => new(current.Next, current.Next);

    /// <summary>The terms for one of several members.</summary>
    /// <param name="term">The term of the last entry in its old log.</param>
    /// <param name="index">The index of that entry.</param>
    /// <param name="voter">Its place among the voters after that entry, from 1 to 7; 0 for a learner.</param>
    /// <exception cref="LogVersionException">The numbers are too large.</exception>
    public static ImportTerms Among(Term term, LogIndex index, int voter)
    {
        Invariant.Check(term > Term.Zero && voter is >= 0 and < 1 << VoterBits);
        return term.Value >> TermBits == 0 && index.Value >> IndexBits == 0
            ? new(
                new((((term.Value << IndexBits) | index.Value) << VoterBits) | (uint)voter),
                new(1UL << (TermBits + IndexBits + VoterBits))
            )
            : throw new LogVersionException($"its log ends at index {index} in term {term}, which is more than a migration supports");
    }
}
