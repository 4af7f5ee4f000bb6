using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Consensus.Links;

/// <summary>
/// Receives a snapshot's data, and posts the leader's snapshot message to the Raft loop once the data is complete and correct.
/// </summary>
internal sealed class SnapshotSink(RaftLoop loop, SnapshotStore store, GroupId group, Message message, SnapshotReceiver intake)
    : Wire.Consensus.Sink.IServer,
        IDisposable
{
    public ValueTask WriteAsync(CallContext<Wire.Consensus.Sink.WriteParams.Reader, StreamResult.Builder> call) =>
        intake.Take(call.Params.Chunk.Span) is { } refusal ? throw new RpcException(refusal) : ValueTask.CompletedTask;

    public async ValueTask DoneAsync(CallContext<Wire.Consensus.Sink.DoneParams.Reader, Wire.Consensus.Sink.DoneResults.Builder> call)
    {
        if (intake.End(call.Params.Crc, out var stored) is { } trouble)
        {
            throw new RpcException(trouble);
        }

        store.Received.Clear(group);
        var check = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        await loop.CallAsync(group, () => Begin(stored!, check.SetResult)).ConfigureAwait(false);
        await Task.WhenAny(check.Task, loop.Ended).ConfigureAwait(false);
        if (!check.Task.IsCompleted)
        {
            throw new WetwareException(FailureReason.Unavailable, "the node is stopping");
        }

        if (await check.Task.ConfigureAwait(false) is { } reason)
        {
            throw new WetwareException(FailureReason.Invalid, $"the snapshot cannot be used: {reason}");
        }

        message.Snapshot = stored;
        _ = loop.Post(RaftEvent.Of(group, message));
    }

    public void Dispose() => intake.Dispose();

    private bool Begin(Snapshot stored, Action<string?> then)
    {
        if (loop.Find(group) is not { } member)
        {
            store.Drop(group, stored);
            then("its group has moved away");
            return false;
        }

        member.Snapshots.Check(stored, (reason, terms) =>
        {
            if (reason is null && member.WouldLose(stored.Metadata.Index, terms))
            {
                reason = "it lacks entries that this member has committed";
                member.Fork.Avoid(message.From);
            }

            if (reason is not null)
            {
                store.Drop(group, stored);
            }

            then(reason);
        });
        return true;
    }
}
