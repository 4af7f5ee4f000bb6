using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Links;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Transport;
using Wetware.Host.Replication;
using Wetware.Protocol.Members;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Members;

/// <summary>
/// Passes messages from another member to the Raft loop. A member speaks only for itself: messages that name another sender are refused.
/// </summary>
/// <param name="peer">The other member.</param>
/// <param name="route">
/// The route to that member over the same connection; null if the member has yet to provide it, by calling <c>AttachAsync</c>.
/// </param>
/// <param name="consensus">The groups of this node.</param>
/// <param name="handlers">The handlers of the calls that carry no Raft message, such as joins and backups.</param>
internal sealed class ConsensusServer(PeerId peer, Route? route, ILocalMember consensus, PeerHandlers handlers)
    : Wire.Consensus.IServer,
        IDisposable
{
    private volatile Route? _route = route;
    private volatile Route? _attached;

    /// <summary>Called when the connection has closed.</summary>
    /// <remarks>
    /// A stream repeats its first error. Say learner 2 has refused a message because its disk has failed, and then restarts. Calls on its
    /// former route still report the disk, and never the lost connection. So without this, the leader would never dial it again. Nor
    /// would learner 2 dial the leader, unless it knows that member as a voter.
    /// </remarks>
    public void Dispose()
    {
        _attached?.Fail();
        handlers.Members.Runs.NoteClosed(this);
    }

    public ValueTask AttachAsync(CallContext<Wire.Consensus.AttachParams.Reader, Wire.Consensus.AttachResults.Builder> call)
    {
        var node = new NodeId(call.Params.Node);
        RequireOwn(node);
        if (!handlers.Members.Runs.Accepts(node, new ServerId(call.Params.Process), this))
        {
            throw new WetwareException(FailureReason.Unavailable, "the member's former process was heard a moment ago");
        }

        if (_route is null)
        {
            var back = new Route(call.Params.Back.Capability.AddRef());
            _route = back;
            _attached = back;
            consensus.Links.Attach(node, back);
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask StepAsync(CallContext<Wire.Consensus.StepParams.Reader, StreamResult.Builder> call)
    {
        var messages = call.Params.Messages;
        RequireOwn(new NodeId(call.Params.Node));
        if (!handlers.Members.Runs.Accepts(new NodeId(call.Params.Node), new ServerId(call.Params.Process), this))
        {
            return ValueTask.CompletedTask;
        }

        // The RPC's return message need not be flushed at once. It can leave with the next Raft message on the same connection, which this
        // node sends at the latest after a heartbeat interval.
        call.Borrowed.AnswerCanWait = _route is { } back && consensus.Links.Uses(new NodeId(call.Params.Node), back);
        var arrived = ArrayPool<RaftEvent>.Shared.Rent(messages.Count);
        var count = 0;
        foreach (var wire in messages)
        {
            var message = MessageCodec.ReadHead(wire);
            RequireOwn(message);
            if (message.To == consensus.Self.Node && IsHeard(new GroupId(wire.Group), message))
            {
                arrived[count++] = new RaftEvent(RaftEventKind.Message, new GroupId(wire.Group))
                {
                    Subject = MessageCodec.ReadEntries(wire, message),
                };
            }
        }

        MessageCodec.KeepPayloads(arrived.AsSpan(0, count), call.Borrowed);

        // Posted together, so that the answers of all groups are also sent together.
        var isTaken = consensus.Loop.Post(arrived.AsSpan(0, count));
        ArrayPool<RaftEvent>.Shared.Return(arrived, clearArray: true);
        return isTaken || consensus.Loop.Failure is not { } failure
            ? ValueTask.CompletedTask
            : throw new WetwareException(FailureReason.Storage, $"its consensus has stopped: {failure.Message}");
    }

    public async ValueTask SnapshotAsync(CallContext<Wire.Consensus.SnapshotParams.Reader, Wire.Consensus.SnapshotResults.Builder> call)
    {
        var wire = call.Params.Message;
        var size = call.Params.Size;
        var group = new GroupId(wire.Group);
        var message = MessageCodec.Read(wire);
        RequireOwn(message);
        if (message.To != consensus.Self.Node || consensus.Loop.Find(group) is not { } replica)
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
            // Refuse a snapshot that is not newer: receiving it could overwrite the file of a snapshot in use.
            throw new WetwareException(FailureReason.Conflict, $"this member already has the state at {metadata.Index}");
        }

        var writer = await consensus.Loop.CallAsync(group, () => consensus.Snapshots.Begin(group, metadata)).ConfigureAwait(false);
        if (call.Params.HasParts)
        {
            await PartsCatchUp
                .RunAsync(consensus.Loop, consensus.StoredLog, group, call.Params.Parts, (long)size, writer, call.Cancellation)
                .ConfigureAwait(false);
        }

        var intake = new SnapshotReceiver(writer, (long)size);
        using var client = Wire.Consensus.Sink.Client.Serve(new SnapshotSink(consensus.Loop, consensus.Snapshots, group, message, intake));
        call.Results.SetSink(client);
        call.Results.From = (ulong)intake.From;
    }

    public async ValueTask FetchAsync(CallContext<Wire.Consensus.FetchParams.Reader, Wire.Consensus.FetchResults.Builder> call)
    {
        var group = new GroupId(call.Params.Group);
        var node = new NodeId(call.Params.Node);
        RequireOwn(node);
        if (consensus.Loop.Find(group)?.Directory.Find(node) is null)
        {
            throw new WetwareException(FailureReason.Denied, $"member {node} of group {group} is unknown here");
        }

        if (consensus.Loop.Find(group)?.Refusal is not null)
        {
            throw new WetwareException(FailureReason.Unavailable, "its state is not that of the cluster");
        }

        // Learn from the caller that the entry at From is committed. After a restart, this member might not know that. And it might not
        // learn it from a leader, if none can be elected until the caller is repaired.
        var from = new LogIndex(call.Params.From);
        var term = new Term(call.Params.Term);
        await consensus.Loop.CallAsync(group, () => consensus.Loop.Find(group)?.LearnCommitted(from, term)).ConfigureAwait(false);
        var reader = await consensus.Backups.OpenFromAsync(group, from).ConfigureAwait(false);
        using var data = Wire.Backup.Client.Serve(new BackupServer(consensus.Backups, group, reader) { IsBare = true });
        var message = new Message
        {
            Type = MessageType.MsgSnap,
            From = consensus.Self.Node,
            To = node,
            Snapshot = new Snapshot(reader.Metadata, default),
        };
        MessageCodec.Write(call.Results.InitMessage(), group, message);
        call.Results.Size = (ulong)reader.Reference.Bytes;
        call.Results.Crc = reader.Reference.Checksum;
        call.Results.SetData(data);
        var again = consensus.Snapshots.Open(group, new(reader.Metadata, reader.Reference.Encode()));
        using var parts = Wire.Consensus.Parts.Client.Serve(new PartsServer(again, consensus.Backups.ThrottleAsync));
        call.Results.SetParts(parts);
    }

    public ValueTask ProposeAsync(CallContext<Wire.Consensus.ProposeParams.Reader, Wire.Consensus.ProposeResults.Builder> call) =>
        ForwardedCommands.ServeAsync(consensus.Loop, consensus.ProposalTimeout, call);

    public ValueTask JoinAsync(CallContext<Wire.Consensus.JoinParams.Reader, Wire.Consensus.JoinResults.Builder> call) =>
        handlers.Joins.JoinAsync(peer, call);

    public ValueTask FoundingAsync(CallContext<Wire.Consensus.FoundingParams.Reader, Wire.Consensus.FoundingResults.Builder> call)
    {
        handlers.AnswerFounding(call.Results);
        return ValueTask.CompletedTask;
    }

    public ValueTask ReachAsync(CallContext<Wire.Consensus.ReachParams.Reader, Wire.Consensus.ReachResults.Builder> call) =>
        handlers.Joins.ReachAsync(peer, call);

    public async ValueTask MembersAsync(CallContext<Wire.Consensus.MembersParams.Reader, Wire.Consensus.MembersResults.Builder> call) =>
        MemberCodec.Write(
            call.Results.InitView(),
            await handlers.Members.DescribeAsync(new GroupId(call.Params.Group)).ConfigureAwait(false)
        );

    public async ValueTask OrderAsync(CallContext<Wire.Consensus.OrderParams.Reader, Wire.Consensus.OrderResults.Builder> call) =>
        MemberCodec.Write(
            call.Results.InitVerdict(),
            await handlers.Members.CarryOutAsync(MemberCodec.Read(call.Params.Order)).ConfigureAwait(false)
        );

    public ValueTask StatusAsync(CallContext<Wire.Consensus.StatusParams.Reader, Wire.Consensus.StatusResults.Builder> call)
    {
        GroupStatusCodec.Write(
            call.Results.InitGroups,
            consensus.Loop,
            handlers.Members.Health.Survey(call.Params.All),
            handlers.Upgrade.Release
        );
        return ValueTask.CompletedTask;
    }

    public ValueTask PingAsync(CallContext<Wire.Consensus.PingParams.Reader, Wire.Consensus.PingResults.Builder> call)
    {
        call.Results.SetPadding(new byte[Math.Min(call.Params.ReplyBytes, Health.LinkProbe.LargeBytes)]);
        return ValueTask.CompletedTask;
    }

    public async ValueTask HealthAsync(CallContext<Wire.Consensus.HealthParams.Reader, Wire.Consensus.HealthResults.Builder> call) =>
        (await handlers.Health.ReportAsync(call.Cancellation).ConfigureAwait(false)).Write(call.Results.InitReport());

    public ValueTask RelayAsync(CallContext<Wire.Consensus.RelayParams.Reader, Wire.Consensus.RelayResults.Builder> call) =>
        handlers.Groups.RelayAsync(peer, call);

    public ValueTask SteerAsync(CallContext<Wire.Consensus.SteerParams.Reader, Wire.Consensus.SteerResults.Builder> call) =>
        handlers.Groups.SteerAsync(peer, call);

    public ValueTask PlacesAsync(CallContext<Wire.Consensus.PlacesParams.Reader, Wire.Consensus.PlacesResults.Builder> call) =>
        handlers.Groups.PlacesAsync(call);

    public ValueTask CutAsync(CallContext<Wire.Consensus.CutParams.Reader, Wire.Consensus.CutResults.Builder> call) =>
        handlers.Groups.CutAsync(peer, call);

    public ValueTask PayloadAsync(CallContext<Wire.Consensus.PayloadParams.Reader, Wire.Consensus.PayloadResults.Builder> call) =>
        handlers.Groups.PayloadAsync(peer, call);

    public ValueTask StoredEntryAsync(
        CallContext<Wire.Consensus.StoredEntryParams.Reader, Wire.Consensus.StoredEntryResults.Builder> call
    ) => handlers.Groups.StoredEntryAsync(peer, call);

    public ValueTask StoredTermsAsync(
        CallContext<Wire.Consensus.StoredTermsParams.Reader, Wire.Consensus.StoredTermsResults.Builder> call
    ) => handlers.Groups.StoredTermsAsync(peer, call);

    public ValueTask AdmissionAsync(CallContext<Wire.Consensus.AdmissionParams.Reader, Wire.Consensus.AdmissionResults.Builder> call) =>
        handlers.Admission.AnswerAsync(call);

    public async ValueTask MarkLevelAsync(CallContext<Wire.Consensus.MarkLevelParams.Reader, Wire.Consensus.MarkLevelResults.Builder> call)
    {
        // Run the disk syncs on another thread, so that they do not stall the connection, which carries heartbeats.
        var level = call.Params.Level;
        await Task.Run(() => handlers.Upgrade.Mark(peer, level), call.Cancellation).ConfigureAwait(false);
    }

    public ValueTask DigestsAsync(CallContext<Wire.Consensus.DigestsParams.Reader, Wire.Consensus.DigestsResults.Builder> call) =>
        handlers.Digests.AnswerAsync(call);

    public ValueTask ConsumersAsync(CallContext<Wire.Consensus.ConsumersParams.Reader, Wire.Consensus.ConsumersResults.Builder> call) =>
        handlers.Consumers.AnswerAsync(call);

    public ValueTask VotersAsync(CallContext<Wire.Consensus.VotersParams.Reader, Wire.Consensus.VotersResults.Builder> call)
    {
        if (consensus.Loop.Find(Protocol.Members.GroupInfo.First) is { } group)
        {
            Consensus.Joining.ClusterVoters.Of(group).Write(call.Results);
        }

        return ValueTask.CompletedTask;
    }

    /// <summary>
    /// Whether a Raft message is accepted. Proposals and leadership transfers are not: nodes forward those through other calls.
    /// </summary>
    private bool IsHeard(GroupId group, in Message message) =>
        message.Type is not (MessageType.MsgProp or MessageType.MsgTransferLeader) && handlers.Senders.Accepts(group, message.From);

    /// <summary>
    /// Checks that a message names its real sender. Read index requests are exempt, because members forward them on behalf of others.
    /// </summary>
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
}
