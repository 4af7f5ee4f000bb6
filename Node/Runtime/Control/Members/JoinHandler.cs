using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Joining;
using Wetware.Host.Consensus.Membership;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Members;

/// <summary>Answers the nodes that want to become members. Safe for concurrent use.</summary>
internal sealed class JoinHandler(RaftLoop loop, NodeId self, MemberHandler handler, IAdmission admission, ILogger logger)
{
    public async ValueTask JoinAsync(PeerId peer, CallContext<Wire.Consensus.JoinParams.Reader, Wire.Consensus.JoinResults.Builder> call)
    {
        if (!PeerId.TryFromBytes(call.Params.Peer.Utf8, out var joiner) || joiner != peer)
        {
            throw new RpcException($"peer {peer} asks for another peer to join");
        }

        if (MemberInfo.IsOf(self, peer))
        {
            handler.Runs.RefuseTwin();
            Membership.Metrics.Twins.Add(1);
            Membership.Log.TwinRefused(logger);
            return;
        }

        if (admission.Refuse(peer, default, asNode: true) is { } refusal)
        {
            throw new RpcException($"peer {peer} cannot be a member: {refusal}");
        }

        var node = new NodeId(call.Params.Node);
        if (!MemberInfo.IsOf(node, peer))
        {
            throw new RpcException($"{node} is not a member number of peer {peer}");
        }

        var member = new MemberInfo(node, peer, ReadAddresses(call.Params.Addrs), call.Params.Votes);
        foreach (var status in loop.Status.Take(1))
        {
            if (IsOther(loop.Find(status.Group)!.Directory.History, call.Params.History))
            {
                // The caller has the data of another cluster. It finds that out itself, from the cluster ids that all nodes announce by
                // gossip.
                continue;
            }

            call.Results.Leader = status.Leader.Value;
            if (!IsMember(status, node) && loop.Find(status.Group)!.Directory.IsRetired(node))
            {
                call.Results.IsRemoved = true;
                call.Results.SetNote(MemberJoiner.RemovalNote(peer));
                continue;
            }

            if (WhyNotAdmitted(status, member) is { } note)
            {
                call.Results.SetNote(note);
                continue;
            }

            if (
                status.IsLeader
                && !IsMember(status, node)
                && await handler.DialBackCheck.CheckAsync(member).ConfigureAwait(false) is var result and not Reachability.Reached
            )
            {
                call.Results.SetNote((result as Reachability.Failed)?.Reason);
                continue;
            }

            _ = loop.Post(new RaftEvent(RaftEventKind.Join, status.Group) { Subject = member });
        }
    }

    public async ValueTask ReachAsync(PeerId peer, CallContext<Wire.Consensus.ReachParams.Reader, Wire.Consensus.ReachResults.Builder> call)
    {
        var result = await handler.DialBackCheck.CheckAsync(peer, ReadAddresses(call.Params.Addrs)).ConfigureAwait(false);
        call.Results.Reached = result is Reachability.Reached;
        call.Results.SetNote((result as Reachability.Failed)?.Reason);
    }

    private static ImmutableArray<Multiaddr> ReadAddresses(PointerListReader<DataReader> list)
    {
        var addresses = ImmutableArray.CreateBuilder<Multiaddr>();
        foreach (var wire in list)
        {
            if (Multiaddr.TryFromBytes(wire.Span, out var address))
            {
                addresses.Add(address);
            }
        }

        return addresses.ToImmutable();
    }

    private static bool IsOther(ulong history, ulong other) => history != 0 && other != 0 && history != other;

    private static bool IsMember(GroupStatus status, NodeId node) => status.Voters.Contains(node) || status.Learners.Contains(node);

    /// <summary>
    /// Returns why a node that asks to join will not become a member soon; empty if the reason is unknown. Null if it will become one, or
    /// already is one.
    /// </summary>
    private string? WhyNotAdmitted(GroupStatus status, MemberInfo member)
    {
        if (IsMember(status, member.Node))
        {
            return null;
        }

        if (status.Leader == NodeId.None)
        {
            // If this node is not a member either, it knows no reason. A voter may know why there is no leader.
            return status.Voters.IsEmpty
                ? ""
                : $"the cluster has {handler.Health.WhyNoLeader ?? QuorumAdvice.NoLeader(status.Voters.Length)}";
        }

        return status.Voters.Length + status.Learners.Length >= Raft.Limits.MembersMax
            ? $"the cluster has {Raft.Limits.MembersMax} members, which is the maximum; 'ww member remove' makes room"
            : null;
    }
}
