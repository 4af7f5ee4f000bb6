using System.Globalization;

namespace Wetware.Raft.Driver;

/// <summary>The state of a group at one moment, as one member knows it.</summary>
/// <param name="Term">The member's term, which grows with each election.</param>
/// <param name="Leader">The address of the leader; null if none is known.</param>
/// <param name="LastIndex">The last entry in the member's log. Of survivors with the same term, recover from the one with the highest.</param>
/// <param name="CommitIndex">The last entry that it knows to be committed.</param>
/// <param name="AppliedIndex">The last entry that its state machine has.</param>
/// <param name="Members">The members, in the order of their addresses; empty until it has a group.</param>
public sealed record RaftStatus(
    ulong Term,
    string? Leader,
    ulong LastIndex,
    ulong CommitIndex,
    ulong AppliedIndex,
    IReadOnlyList<RaftPeerStatus> Members
)
{
    /// <summary>Returns the status with that of each member.</summary>
    public override string ToString() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"RaftStatus {{ Term = {Term}, Leader = {Leader}, LastIndex = {LastIndex}, CommitIndex = {CommitIndex}, AppliedIndex = {AppliedIndex}, Members = [{string.Join(", ", Members)}] }}"
        );
}
