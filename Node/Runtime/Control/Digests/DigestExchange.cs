using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Digests;

/// <summary>
/// Both ends of the call with which members ask each other for digests (hashes of the replicated state at a log index). Safe for concurrent
/// use.
/// </summary>
/// <param name="loop">The groups of this node.</param>
/// <param name="peers">Calls the other members.</param>
/// <param name="release">The build of this node.</param>
internal sealed class DigestExchange(RaftLoop loop, GroupPeers peers, Release release)
{
    /// <summary>
    /// Compares this node's replicas with those of another member. The result omits groups for which the two have no digest at a common
    /// index. It is empty if the member does not answer.
    /// </summary>
    /// <param name="member">The other member.</param>
    /// <param name="asked">For each group, an index that this node has applied.</param>
    /// <param name="stop">Ends the call.</param>
    public async Task<List<(GroupId Group, DigestComparison Result)>> CompareAsync(
        NodeId member,
        IReadOnlyList<(GroupId Group, LogIndex Index)> asked,
        CancellationToken stop
    )
    {
        try
        {
            var (theirs, digests) = await peers
                .CallAsync(member, GroupPeers.Patience, (remote, limit) => AskAsync(remote, member, asked, limit), stop)
                .ConfigureAwait(false);
            return await loop.CallAsync(GroupInfo.First, () => digests
                        .Select(one => (one.Group, Theirs: one.Digest, Ours: Find(one.Group, one.Digest.Index)))
                        // Another term at the same index is a fork of the log, which the Raft layer handles. Leave it out of the result.
                        .Where(static one => (one.Ours?.Index, one.Ours?.Term) == (one.Theirs.Index, one.Theirs.Term))
                        .Select(one => (one.Group, new DigestComparison(member, theirs, one.Theirs, one.Ours!.Value.Digest)))
                        .ToList())
                .ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or Capnp.DecodeException)
        {
            // Ignore the failure: the Raft layer already reports unreachable members.
            return [];
        }
    }

    public async ValueTask AnswerAsync(CallContext<Wire.Consensus.DigestsParams.Reader, Wire.Consensus.DigestsResults.Builder> call)
    {
        PeerText.Require("the number of groups", call.Params.Asked.Count, ExceededLimit.Of(Raft.Log.LogLimits.GroupsMax));
        var asked = Read(call.Params.Asked);
        var known = await loop.CallAsync(GroupInfo.First, () =>
                asked
                    .Select(one => (one.Group, Digest: Find(one.Group, one.Digest.Index)))
                    .Where(static one => one.Digest is not null)
                    .Select(static one => (one.Group, one.Digest!.Value))
                    .ToList()
            )
            .ConfigureAwait(false);
        call.Results.Node = peers.Self.Value;
        release.Write(call.Results.InitRelease());
        Write(call.Results.InitKnown(known.Count), known);
    }

    private static async Task<(Release, List<(GroupId Group, ReplicaDigest Digest)>)> AskAsync(
        Wire.Consensus.Client remote,
        NodeId member,
        IReadOnlyList<(GroupId Group, LogIndex Index)> asked,
        CancellationToken limit
    )
    {
        var request = remote.DigestsRequest();
        Write(
            request.Params.InitAsked(asked.Count),
            [.. asked.Select(static one => (one.Group, new ReplicaDigest(one.Index, default, 0)))]
        );
        using var answer = request.Send(limit);
        var results = await answer.ConfigureAwait(false);
        // A host that has lost its disk answers under a new member id. Ignore its digests.
        return (Release.Read(results.Release), results.Node == member.Value ? Read(results.Known) : []);
    }

    private static List<(GroupId Group, ReplicaDigest Digest)> Read(Capnp.StructListReader<Wire.ReplicaDigest.Reader> list)
    {
        var digests = new List<(GroupId, ReplicaDigest)>();
        foreach (var wire in list)
        {
            digests.Add((new GroupId(wire.Group), new ReplicaDigest(new LogIndex(wire.Index), new Term(wire.Term), wire.Digest)));
        }

        return digests;
    }

    private static void Write(Capnp.StructListBuilder<Wire.ReplicaDigest.Builder> list, List<(GroupId Group, ReplicaDigest Digest)> digests)
    {
        for (var i = 0; i < digests.Count; i++)
        {
            var (wire, (group, digest)) = (list[i], digests[i]);
            wire.Group = group.Value;
            wire.Index = digest.Index.Value;
            wire.Term = digest.Term.Value;
            wire.Digest = digest.Digest;
        }
    }

    private ReplicaDigest? Find(GroupId group, LogIndex index) => loop.Find(group)?.Digests.UpTo(index);
}
