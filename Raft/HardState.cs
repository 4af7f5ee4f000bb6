using Wetware.Core;

namespace Wetware.Raft;

/// <summary>
/// The state besides the entries that a member must find again after a restart (Ongaro 2014, figure 3.1: persistent state). The commit
/// index is only a hint: losing it costs some time, while losing the term or the vote breaks safety.
/// </summary>
/// <param name="Term">The latest term the member has seen.</param>
/// <param name="Vote">The member that it voted for in that term; <see cref="NodeId.None"/> if it has not voted.</param>
/// <param name="Commit">The highest index it knows to be committed.</param>
public readonly record struct HardState(Term Term, NodeId Vote, LogIndex Commit)
{
    /// <summary>
    /// The last entry that the member has acknowledged and lost, according to a leader; zero if none is lost. Until the entries are
    /// restored, the member must remember this, because its vote could otherwise elect a leader that lacks them.
    /// </summary>
    public LogIndex LostUpTo { get; init; }

    /// <summary>The term of the leader that reported the loss.</summary>
    public Term LostIn { get; init; }

    /// <summary>Whether this is the state of a new member. In a <see cref="Ready"/>, it means that there is nothing to persist.</summary>
    public bool IsEmpty => this == default;
}
