using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Testing.Simulations;

/// <summary>The rules that keep the quorums of all active configurations overlapping (Ongaro 2014, chapter 4).</summary>
internal sealed class ConfigurationOracle : RuleOracle
{
    // All configuration changes that were ever appended.
    private readonly HashSet<(LogIndex Index, Term Term)> _changes = [];

    /// <summary>
    /// Checks that a leader appends a configuration change only after it has applied the previous one. The first member to append
    /// an entry is normally the entry's leader.
    /// </summary>
    public override void Appended(SimMember member, in Entry entry)
    {
        if (entry.IsConfChange && _changes.Add((entry.Index, entry.Term)) && Count(member, member.Applied, entry.Index.Previous) > 0)
        {
            // A witness (a voter that stores no payloads) or a follower is the first to append only if the leader crashed in the same
            // iteration of its Raft loop. That is no violation.
            member.Oracle.Require(
                !MemberState.Of(member.Raft).Leads(entry.Term),
                $"leader {member.Id} appends a configuration change at {entry.Index} while an earlier one is pending"
            );
        }
    }

    public override void Turned(SimMember member, in MemberState before, in MemberState now)
    {
        if (now.Role == Role.Leader && (!before.Leads(now.Term) || now.Last != before.Last))
        {
            member.Oracle.Require(
                Count(member, now.PendingChange > now.Applied ? now.PendingChange : now.Applied, now.Last.Index) == 0,
                $"leader {member.Id} does not wait for a configuration change in its log"
            );
        }

        member.Oracle.Require(
            now.Role != Role.Leader || now.Config.Voters.Contains(member.Id) || now.Config.VotersOutgoing.Contains(member.Id),
            $"node {member.Id} leads although it is no voter"
        );
        if (before.Config != now.Config && now.Role == Role.Leader)
        {
            Progresses(member, now);
        }

        if (before.Config == now.Config)
        {
            if (before.Role == Role.Follower && now.Role is Role.PreCandidate or Role.Candidate)
            {
                Campaigns(member, before, now);
            }
        }
        else if (member.Raft.Core.Log.FirstIndex <= before.Applied.Next && Count(member, before.Applied, now.Applied) == 1)
        {
            member.Oracle.Require(
                MayFollow(before.Config, now.Config),
                $"node {member.Id} changes from {Describe(before.Config)} to {Describe(now.Config)} in one step"
            );
        }
    }

    private static string Describe(ConfState config) =>
        $"voters [{string.Join(' ', config.Voters)}] and outgoing [{string.Join(' ', config.VotersOutgoing)}]";

    private static bool MayFollow(ConfState before, ConfState now) =>
        before.IsJoint ? before.Voters.SequenceEqual(now.Voters) && (!now.IsJoint || before.IsEquivalentTo(now))
        : now.IsJoint ? before.Voters.SequenceEqual(now.VotersOutgoing)
        : before.Voters.Except(now.Voters).Count() + now.Voters.Except(before.Voters).Count() <= 1;

    /// <summary>
    /// Checks that a leader commits at once what the new configuration's quorum has acknowledged. No further acknowledgement may
    /// arrive to trigger the commit.
    /// </summary>
    private static void Progresses(SimMember leader, in MemberState now)
    {
        var next = now.Commit.Next;
        leader.Oracle.Require(
            next > now.Last.Index
                || leader.TermAt(next) != now.Term
                || !IsQuorum(now.Config, voter => leader.Raft.TryProgress(voter, out var progress) && progress.Match >= next),
            $"leader {leader.Id} does not commit {next}, which a quorum of {Describe(now.Config)} has acknowledged"
        );
    }

    private void Campaigns(SimMember member, in MemberState before, in MemberState now)
    {
        member.Oracle.Require(
            now.Config.Voters.Contains(member.Id) || now.Config.VotersOutgoing.Contains(member.Id),
            $"node {member.Id} campaigns although it is no voter"
        );
        member.Oracle.Require(
            Count(member, now.Applied, before.Commit) == 0,
            $"node {member.Id} campaigns before it has applied a committed configuration change"
        );
    }

    /// <summary>
    /// The number of configuration changes in a member's log with an index after <c>after</c>, up to and including <c>last</c>.
    /// </summary>
    private int Count(SimMember member, LogIndex after, LogIndex last) =>
        _changes.Count(change => change.Index > after && change.Index <= last && member.TermAt(change.Index) == change.Term);
}
