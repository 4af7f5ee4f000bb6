using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Host.Control.Founding;

/// <summary>
/// Elects one founder among nodes with empty data folders. This class does no I/O, and the safety of the election depends on no clock.
/// </summary>
/// <remarks>
/// A quorum is at least the expected number of nodes, and also more than half of the listed nodes: those at the addresses of the
/// <c>Join</c> option. A node that sees a quorum, and no lower peer id than its own, becomes a candidate with a new ballot, a random
/// number. It founds the cluster when a quorum votes for that ballot. A node changes its vote only after the candidate has withdrawn the
/// ballot, which is never used again, or after the candidate's address is no longer listed.
/// <para>
/// For example, A to E expect three nodes. B and C vote for A, which founds the cluster and is cut off before they learn that. B sees a
/// quorum in C, D and E. But B and C keep their votes until they hear from A, so there is no second cluster.
/// </para>
/// </remarks>
/// <param name="self">This node.</param>
/// <param name="expected">The expected number of nodes.</param>
/// <param name="newBallot">Returns a random number.</param>
internal sealed class FounderElection(PeerId self, int expected, Func<ulong> newBallot)
{
    /// <summary>The addresses of the nodes whose last answer was that a cluster already exists.</summary>
    private readonly HashSet<Multiaddr> _members = [];

    /// <summary>
    /// The address of the candidate that this node votes for. Invariant: null exactly if this node votes for itself or for nobody.
    /// </summary>
    private Multiaddr? _candidate;

    /// <summary>The ballot of this node while it is a candidate; otherwise zero.</summary>
    public ulong Ballot { get; private set; }

    /// <summary>The ballot that this node votes for; zero for none.</summary>
    public ulong Vote { get; private set; }

    /// <summary>Handles the answers of the others.</summary>
    /// <param name="survey">The answers.</param>
    /// <param name="mayVote">
    /// False during the wait after the start, which gives the members of an existing cluster time to find this node.
    /// </param>
    /// <returns>Whether this node founds the cluster; if not, also a description of what it waits for.</returns>
    public (bool Founds, string Awaited) Step(FoundingSurvey survey, bool mayVote)
    {
        Forget(survey);
        var others = survey.Answers.Where(answer => answer.Peer != self).DistinctBy(static answer => answer.Peer).ToList();
        var voters = others.FindAll(other => other.State.ExpectedNodes == expected);
        var quorum = Math.Max(expected, ((1 + voters.Count + survey.Silent) / 2) + 1);
        var obstacle =
            _members.Count > 0 ? $"the node at {_members.First()} had a cluster, and does not answer"
            : survey.Refusal is { } refusal ? $"a node that may have a cluster does not let this one in: {refusal}"
            : 1 + voters.Count < quorum ? ExplainShortage(1 + voters.Count, quorum, others.Count - voters.Count, survey.Silence)
            : !mayVote ? "the nodes wait a moment in case a cluster already exists, and then found a new one"
            : null;
        var lower = voters.Where(other => other.Peer < self).OrderBy(static other => other.Peer).ToList();
        if (_candidate is null && (obstacle is not null || lower.Count > 0))
        {
            Ballot = 0;
            Vote = 0;
        }

        if (obstacle is null && Vote == 0)
        {
            if (lower.Count == 0)
            {
                Ballot = Math.Max(1, newBallot());
                Vote = Ballot;
            }
            else if (lower[0].State.Ballot != 0)
            {
                Vote = lower[0].State.Ballot;
                _candidate = lower[0].Address;
            }
        }

        Invariant.Check((_candidate is null) == (Vote == Ballot));
        return (
            Ballot != 0 && 1 + voters.Count(other => other.State.Vote == Ballot) >= quorum,
            _candidate is null
                ? obstacle ?? "the nodes elect a founder"
                : $"it has voted for the node at {_candidate}, which may have founded the cluster"
        );
    }

    private static string ExplainShortage(int present, int quorum, int unlike, string? silence) =>
        $"{present} of the {quorum} nodes that found the cluster are there"
        + (unlike > 0 ? $"; {unlike} more have another --expected-nodes (option ExpectedNodes), or no vote" : "")
        + (silence is null ? "; --join leads to no further one (option Join)" : $"; {silence}");

    /// <summary>
    /// Updates which addresses have a cluster, and frees this node's vote if its candidate has another ballot or is no longer
    /// listed. An address that is merely silent keeps its last answer.
    /// </summary>
    private void Forget(FoundingSurvey survey)
    {
        _members.RemoveWhere(address => survey.Listed?.Contains(address) == false);
        foreach (var (address, _, state) in survey.Answers.Where(answer => answer.Peer != self))
        {
            _ = state.HasCluster ? _members.Add(address) : _members.Remove(address);
        }

        if (
            _candidate is { } candidate
            && (
                survey.Listed?.Contains(candidate) == false
                || survey.Answers.Any(answer => answer.Address.Equals(candidate) && answer.State.Ballot != Vote)
            )
        )
        {
            _candidate = null;
            Vote = 0;
        }
    }
}
