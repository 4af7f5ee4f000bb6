using System.Buffers;
using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Host.Admission;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Snapshots;
using Wetware.Host.Consensus.Transport;
using Wetware.Host.Services.Digests;
using Wetware.Host.Services.Upgrades;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Members;

/// <summary>
/// Passes messages from another member to the Raft loop. A member speaks only for itself: messages that name another sender are refused.
/// </summary>
/// <param name="peer">The other member.</param>
/// <param name="links">Sends messages to the other member.</param>
/// <param name="route">The route to that member over the same connection; null if the member has to offer it.</param>
/// <param name="loop">The loop.</param>
/// <param name="snapshots">Stores the snapshots from leaders.</param>
/// <param name="backups">Provides the snapshots that members fetch.</param>
/// <param name="self">This member.</param>
/// <param name="handler">Handles orders about the members.</param>
/// <param name="groups">Handles calls about placement groups.</param>
/// <param name="upgrade">Marks the data folder for a higher level.</param>
/// <param name="digests">Tells the digests of the replicas.</param>
/// <param name="admission">Decides which nodes may become members.</param>
/// <param name="copy">Tells the revocations and the policy.</param>
/// <param name="known">Decides which nodes take part in the consensus.</param>
/// <param name="timeout">The time after which the outcome of a proposal is unknown.</param>
/// <param name="logger">The logger for other processes with the identity of this node.</param>
internal sealed class ConsensusServer(
    PeerId peer,
    RaftLinks links,
    Route? route,
    RaftLoop loop,
    SnapshotStore snapshots,
    Backups backups,
    NodeId self,
    MemberHandler handler,
    GroupHandler groups,
    ClusterUpgrade upgrade,
    DigestExchange digests,
    IAdmission admission,
    AdmissionCopy copy,
    KnownSenders known,
    TimeSpan timeout,
    ILogger logger
) : Wire.Consensus.IServer
{
    private volatile Route? _route = route;

    public ValueTask AttachAsync(CallContext<Wire.Consensus.AttachParams.Reader, Wire.Consensus.AttachResults.Builder> call)
    {
        var node = new NodeId(call.Params.Node);
        RequireOwn(node);
        if (!handler.Runs.Accepts(node, new ServerId(call.Params.Process)))
        {
            throw new WetwareException(FailureReason.Unavailable, "the member's former process was heard a moment ago");
        }

        if (_route is null)
        {
            var back = new Route(call.Params.Back.Capability.AddRef());
            _route = back;
            links.Attach(node, back);
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask StepAsync(CallContext<Wire.Consensus.StepParams.Reader, StreamResult.Builder> call)
    {
        var messages = call.Params.Messages;
        RequireOwn(new NodeId(call.Params.Node));
        if (!handler.Runs.Accepts(new NodeId(call.Params.Node), new ServerId(call.Params.Process)))
        {
            return ValueTask.CompletedTask;
        }

        // This node answers a message with another one soon, at the latest after the next heartbeat.
        call.Untyped.AnswerCanWait = _route is { } back && links.Uses(new NodeId(call.Params.Node), back);
        var arrived = ArrayPool<RaftEvent>.Shared.Rent(messages.Count);
        var count = 0;
        foreach (var wire in messages)
        {
            var message = MessageCodec.ReadHead(wire);
            RequireOwn(message);
            if (message.To == self && IsHeard(new GroupId(wire.Group), message))
            {
                arrived[count++] = new RaftEvent(RaftEventKind.Message, new GroupId(wire.Group))
                {
                    Subject = MessageCodec.ReadEntries(wire, message),
                };
            }
        }

        // Posted together, so that the answers of all groups are also sent together.
        var isTaken = loop.Post(arrived.AsSpan(0, count));
        ArrayPool<RaftEvent>.Shared.Return(arrived, clearArray: true);
        return isTaken || loop.Failure is not { } failure
            ? ValueTask.CompletedTask
            : throw new WetwareException(FailureReason.Storage, $"its consensus has stopped: {failure.Message}");
    }

    public async ValueTask SnapshotAsync(CallContext<Wire.Consensus.SnapshotParams.Reader, Wire.Consensus.SnapshotResults.Builder> call)
    {
        var (wire, size) = (call.Params.Message, call.Params.Size);
        var group = new GroupId(wire.Group);
        var message = MessageCodec.Read(wire);
        RequireOwn(message);
        if (message.To != self || loop.Find(group) is not { } replica)
        {
            throw new RpcException($"a snapshot of {size} bytes for member {message.To} of group {group} is not for this node");
        }

        if (!IsHeard(group, message))
        {
            throw new WetwareException(FailureReason.Denied, $"member {message.From} of group {group} is unknown here");
        }

        if (message.Snapshot is not { Metadata: var metadata })
        {
            throw new RpcException("the message does not announce a snapshot");
        }

        if (metadata.Index <= replica.Status.Commit)
        {
            // The file of a snapshot in use could be replaced.
            throw new WetwareException(FailureReason.Conflict, $"this member already has the state at {metadata.Index}");
        }

        var writer = await loop.CallAsync(group, () => snapshots.Begin(group, metadata)).ConfigureAwait(false);
        var intake = new SnapshotReceiver(writer, (long)size);
        using var client = Wire.Consensus.Sink.Client.Serve(new SnapshotSink(loop, snapshots, group, message, intake));
        call.Results.SetSink(client);
        call.Results.From = (ulong)intake.From;
    }

    public async ValueTask FetchAsync(CallContext<Wire.Consensus.FetchParams.Reader, Wire.Consensus.FetchResults.Builder> call)
    {
        var (group, node) = (new GroupId(call.Params.Group), new NodeId(call.Params.Node));
        RequireOwn(node);
        if (loop.Find(group)?.Directory.Find(node) is null)
        {
            throw new WetwareException(FailureReason.Denied, $"member {node} of group {group} is unknown here");
        }

        if (loop.Find(group)?.Refusal is not null)
        {
            throw new WetwareException(FailureReason.Unavailable, "its state is not that of the cluster");
        }

        // After a restart, this member may not know that the entry is committed, and there may be no leader without the caller.
        var (from, term) = (new LogIndex(call.Params.From), new Term(call.Params.Term));
        await loop.CallAsync(group, () => loop.Find(group)?.LearnCommitted(from, term)).ConfigureAwait(false);
        var reader = await backups.OpenFromAsync(group, from).ConfigureAwait(false);
        using var data = Wire.Backup.Client.Serve(new BackupServer(backups, group, reader) { IsBare = true });
        var message = new Message
        {
            Type = MessageType.MsgSnap,
            From = self,
            To = node,
            Snapshot = new Snapshot(reader.Metadata, default),
        };
        MessageCodec.Write(call.Results.InitMessage(), group, message);
        (call.Results.Size, call.Results.Crc) = ((ulong)reader.Reference.Bytes, reader.Reference.Checksum);
        call.Results.SetData(data);
    }

    public ValueTask ProposeAsync(CallContext<Wire.Consensus.ProposeParams.Reader, Wire.Consensus.ProposeResults.Builder> call) =>
        ForwardedCommands.ServeAsync(loop, timeout, call);

    public async ValueTask JoinAsync(CallContext<Wire.Consensus.JoinParams.Reader, Wire.Consensus.JoinResults.Builder> call)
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
                // It has the data of another cluster. It learns that from the announcements of all nodes, and judges for itself.
                continue;
            }

            call.Results.Leader = status.Leader.Value;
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

    public async ValueTask ReachAsync(CallContext<Wire.Consensus.ReachParams.Reader, Wire.Consensus.ReachResults.Builder> call)
    {
        var result = await handler.DialBackCheck.CheckAsync(peer, ReadAddresses(call.Params.Addrs)).ConfigureAwait(false);
        call.Results.Reached = result is Reachability.Reached;
        call.Results.SetNote((result as Reachability.Failed)?.Reason);
    }

    public async ValueTask MembersAsync(CallContext<Wire.Consensus.MembersParams.Reader, Wire.Consensus.MembersResults.Builder> call) =>
        MemberCodec.Write(call.Results.InitView(), await handler.DescribeAsync(new GroupId(call.Params.Group)).ConfigureAwait(false));

    public async ValueTask OrderAsync(CallContext<Wire.Consensus.OrderParams.Reader, Wire.Consensus.OrderResults.Builder> call) =>
        MemberCodec.Write(
            call.Results.InitVerdict(),
            await handler.CarryOutAsync(MemberCodec.Read(call.Params.Order)).ConfigureAwait(false)
        );

    public ValueTask StatusAsync(CallContext<Wire.Consensus.StatusParams.Reader, Wire.Consensus.StatusResults.Builder> call)
    {
        GroupStatusCodec.Write(call.Results.InitGroups, loop, handler.Health.Survey(call.Params.All), upgrade.Release);
        return ValueTask.CompletedTask;
    }

    public ValueTask RelayAsync(CallContext<Wire.Consensus.RelayParams.Reader, Wire.Consensus.RelayResults.Builder> call) =>
        groups.RelayAsync(peer, call);

    public ValueTask SteerAsync(CallContext<Wire.Consensus.SteerParams.Reader, Wire.Consensus.SteerResults.Builder> call) =>
        groups.SteerAsync(peer, call);

    public ValueTask PlacesAsync(CallContext<Wire.Consensus.PlacesParams.Reader, Wire.Consensus.PlacesResults.Builder> call) =>
        groups.PlacesAsync(call);

    public ValueTask CopyAsync(CallContext<Wire.Consensus.CopyParams.Reader, Wire.Consensus.CopyResults.Builder> call) =>
        groups.CopyAsync(peer, call);

    public ValueTask PayloadAsync(CallContext<Wire.Consensus.PayloadParams.Reader, Wire.Consensus.PayloadResults.Builder> call) =>
        groups.PayloadAsync(peer, call);

    public ValueTask StoredEntryAsync(
        CallContext<Wire.Consensus.StoredEntryParams.Reader, Wire.Consensus.StoredEntryResults.Builder> call
    ) => groups.StoredEntryAsync(peer, call);

    public ValueTask AdmissionAsync(CallContext<Wire.Consensus.AdmissionParams.Reader, Wire.Consensus.AdmissionResults.Builder> call) =>
        copy.AnswerAsync(call);

    public async ValueTask MarkLevelAsync(CallContext<Wire.Consensus.MarkLevelParams.Reader, Wire.Consensus.MarkLevelResults.Builder> call)
    {
        // The syncs must not stall the connection, which carries heartbeats.
        var level = call.Params.Level;
        await Task.Run(() => upgrade.Mark(peer, level), call.Cancellation).ConfigureAwait(false);
    }

    public ValueTask DigestsAsync(CallContext<Wire.Consensus.DigestsParams.Reader, Wire.Consensus.DigestsResults.Builder> call) =>
        digests.AnswerAsync(call);

    /// <summary>Whether a message counts. Nodes forward commands and transfers in other ways than by these messages.</summary>
    private bool IsHeard(GroupId group, in Message message) =>
        message.Type is not (MessageType.MsgProp or MessageType.MsgTransferLeader) && known.Accepts(group, message.From);

    /// <summary>Members forward questions for an index in the name of others.</summary>
    private void RequireOwn(in Message message)
    {
        if (message.Type != MessageType.MsgReadIndex)
        {
            RequireOwn(message.From);
        }
    }

    /// <exception cref="WetwareException">The member number belongs to another peer.</exception>
    private void RequireOwn(NodeId sender)
    {
        if (!MemberInfo.IsOf(sender, peer))
        {
            throw new WetwareException(FailureReason.Denied, $"peer {peer} cannot speak for member {sender}");
        }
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

    /// <summary>Why a node that asks will not become a member soon; null if it will, or if it is one.</summary>
    private string? WhyNotAdmitted(GroupStatus status, MemberInfo member)
    {
        var directory = loop.Find(status.Group)!.Directory;
        if (IsMember(status, member.Node))
        {
            return null;
        }

        if (status.Leader == NodeId.None)
        {
            // A node that is no member either knows nothing. A voter may know more than the number of voters.
            return status.Voters.IsEmpty
                ? ""
                : handler.Health.Note ?? $"the cluster has {QuorumAdvice.WithoutLeader(status.Voters.Length)}";
        }

        return directory.IsRetired(member.Node) ? $"an operator removed this node; 'ww member add {member.Peer}' lets it back in"
            : status.Voters.Length + status.Learners.Length >= Raft.Limits.MembersMax
                ? $"the cluster has {Raft.Limits.MembersMax} members, which is the maximum; 'ww member remove' makes room"
            : null;
    }
}
