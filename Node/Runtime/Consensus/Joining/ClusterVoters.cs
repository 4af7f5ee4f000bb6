using Wetware.Core;
using Wetware.Host.Consensus.Membership;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Consensus.Joining;

/// <summary>What a node tells a node of another cluster, or an empty one, about its own cluster.</summary>
/// <param name="History">The id of the cluster; zero if it is not known.</param>
/// <param name="Voters">Its voters, with the addresses that it has recorded for them.</param>
internal sealed record ClusterVoters(ulong History, IReadOnlyList<MemberInfo> Voters)
{
    public static ClusterVoters Unknown { get; } = new(0, []);

    /// <summary>A node that was removed does not speak for its former cluster.</summary>
    public static ClusterVoters Of(RaftGroup group) =>
        group.Topology is var status && status.HasMember(status.Node)
            ? new(group.Directory.History, [.. status.Voters.Select(group.Directory.Find).OfType<MemberInfo>()])
            : Unknown;

    /// <returns><see cref="Unknown"/> if the node does not answer in time, or its release lacks the call.</returns>
    public static async Task<ClusterVoters> AskAsync(Wire.Consensus.Client node, CancellationToken limit)
    {
        try
        {
            using var answer = node.Voters(limit);
            return Read(await answer.ConfigureAwait(false));
        }
        catch (Exception failure)
            when (failure is WetwareException or Rpc.RpcException or Capnp.DecodeException or OperationCanceledException)
        {
            return Unknown;
        }
    }

    public void Write(Wire.Consensus.VotersResults.Builder wire)
    {
        wire.History = History;
        var list = wire.InitVoters(Voters.Count);
        for (var i = 0; i < Voters.Count; i++)
        {
            list.SetData(i, Voters[i].Encode());
        }
    }

    private static ClusterVoters Read(Wire.Consensus.VotersResults.Reader wire)
    {
        List<MemberInfo> voters = [];
        foreach (var voter in wire.Voters)
        {
            if (MemberInfo.Decode(voter.Span) is { } member)
            {
                voters.Add(member);
            }
        }

        return new(wire.History, voters);
    }
}
