using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Testing.Simulations;

/// <summary>The Raft state of a member between two iterations of its Raft loop.</summary>
internal readonly record struct MemberState(
    Term Term,
    NodeId Vote,
    Role Role,
    LogIndex Commit,
    LogIndex Applied,
    (Term Term, LogIndex Index) Last,
    ConfState Config,
    LogIndex PendingChange
)
{
    public static MemberState Of(RawNode raft)
    {
        var (core, log) = (raft.Core, raft.Core.Log);
        return new(
            core.Term,
            core.Vote,
            core.Role,
            log.Committed,
            raft.Applied,
            (log.LastTerm, log.LastIndex),
            raft.ConfState,
            core.PendingConfIndex
        );
    }

    public bool Leads(Term term) => Role == Role.Leader && Term == term;
}
