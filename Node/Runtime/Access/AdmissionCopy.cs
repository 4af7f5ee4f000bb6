using System.Collections.Concurrent;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Rpc;
using Results = Wetware.Protocol.Wire.Consensus.AdmissionResults;

namespace Wetware.Host.Access;

/// <summary>
/// Copies the revocations and the policy between nodes, for nodes whose own replica is new, lagging or removed. A statement is a
/// revocation, or the naming of a successor key, that the certificate authority has signed. Safe for concurrent use.
/// </summary>
/// <param name="admission">Decides which nodes belong to the cluster, so that their data is trusted.</param>
/// <param name="book">Receives the statements of the authority.</param>
/// <param name="policy">Receives the policy.</param>
/// <param name="policies">The policy in this node's replica.</param>
/// <param name="isReady">Returns whether this node's replica is up to date.</param>
internal sealed class AdmissionCopy(
    ClusterAdmission admission,
    RevocationBook book,
    PolicyWatch policy,
    PolicyBook policies,
    Func<bool> isReady
)
{
    /// <summary>The most statements in one answer. Each has a few hundred bytes.</summary>
    private const int PageMax = 256;

    /// <summary>
    /// The maximum number of entries in <c>_copied</c>. It needs a bound, because untrusted peers can create any number of keys.
    /// </summary>
    private const int SourcesMax = 1_024;

    /// <summary>
    /// How many statements this node has fetched from each other node: the position of the next request. It is counted separately for the
    /// time in which that node is not admitted, because some of its statements are skipped then.
    /// </summary>
    private readonly ConcurrentDictionary<(PeerId Peer, bool IsMember), uint> _copied = new();

    /// <summary>Whether there is nothing to copy, because every peer belongs to the cluster.</summary>
    public bool IsOpen => admission.IsOpen;

    /// <summary>Answers another node's request for the statements and the policy.</summary>
    public async ValueTask AnswerAsync(CallContext<Protocol.Wire.Consensus.AdmissionParams.Reader, Results.Builder> call)
    {
        var knowsPolicy = isReady();
        var (text, version) = knowsPolicy ? await policies.ReadAsync(0, isLinear: false).ConfigureAwait(false) : default;
        var page = admission.Authorities.Statements.Skip((int)Math.Min(call.Params.From, int.MaxValue)).Take(PageMax).ToArray();
        var results = call.Results;
        var wire = results.InitStatements(page.Length);
        for (var i = 0; i < page.Length; i++)
        {
            wire.SetData(i, page[i].Span);
        }

        results.SetPolicy(text ?? "");
        results.PolicyVersion = version;
        results.KnowsPolicy = knowsPolicy;
        results.IsClosed = !IsOpen;
        results.KnowsAccess = true;
    }

    /// <summary>
    /// Copies the statements and the policy from another node. That node need not be admitted: its certificate may be signed by a newer key
    /// of the authority, which this node does not know yet.
    /// </summary>
    /// <exception cref="WetwareException">The node does not answer.</exception>
    public async Task CopyAsync(RemoteNode other, CancellationToken limit)
    {
        while (!IsOpen && await CopyPageAsync(other, limit).ConfigureAwait(false))
        {
            limit.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Drops the policy that was copied from another node. Called once this node's own replica is up to date.</summary>
    public void Withdraw() => policy.Offer(null);

    /// <returns>Whether the other node may have more statements.</returns>
    private async Task<bool> CopyPageAsync(RemoteNode other, CancellationToken limit)
    {
        var source = (other.Peer, IsMember: admission.Refuse(other.Peer, default, asNode: true) is null);
        var from = _copied.GetValueOrDefault(source);
        using var answer = other.Consensus.Admission(from, limit);
        var count = Take(await answer.ConfigureAwait(false), source.IsMember);
        if (_copied.Count >= SourcesMax)
        {
            _copied.Clear();
        }

        _copied[source] = from + (uint)count;
        return count == PageMax;
    }

    /// <summary>
    /// Accepts a page of statements, and returns their number, including the skipped ones. From a node that is not admitted, it takes no
    /// policy, and only statements signed by a known key of the authority.
    /// </summary>
    private int Take(Results.Reader results, bool isMember)
    {
        var count = Math.Min(results.Statements.Count, PageMax);
        for (var i = 0; i < count; i++)
        {
            var statement = results.Statements[i].Span;
            if (isMember || admission.Authorities.IndexOf(MembershipCertificate.SignerOf(statement)) >= 0)
            {
                book.Accept(statement);
            }
        }

        if (isMember && results.KnowsPolicy)
        {
            policy.Offer(new StoredPolicy(results.Policy.ToString(), results.PolicyVersion));
        }

        return count;
    }
}
