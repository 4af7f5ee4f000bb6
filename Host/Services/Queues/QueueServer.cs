using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Queues;

/// <summary>The replicated queues, for clients.</summary>
/// <param name="proposer">Replicates commands, and answers queries.</param>
/// <param name="machine">The queues.</param>
/// <param name="gate">Decides which queues can be used.</param>
/// <param name="ready">Wakes waiting consumers.</param>
/// <param name="changes">Answers watchers of keys.</param>
/// <param name="offsets">Wakes waiting readers.</param>
internal sealed class QueueServer(
    Proposer proposer,
    IStateMachine machine,
    QueueGate gate,
    ReadyWatch ready,
    KeyWatch changes,
    OffsetWatch offsets
) : QueueService.IServer
{
    /// <summary>The longest wait for a message or a change, after which a client has to ask again.</summary>
    private const uint WaitMillisecondsMax = 60_000;

    /// <summary>The longest query, in bytes. It contains at most two keys.</summary>
    private const int QueryBytesMax = 64 << 10;

    public async ValueTask ProposeAsync(CallContext<QueueService.ProposeParams.Reader, QueueService.ProposeResults.Builder> call)
    {
        var sent = call.Params.Command.Memory;
        PeerText.Require("a command", sent.Length, ExceededLimit.Of(QueueLimits.CommandBytesMax));
        var (command, opened) = await gate.CheckAsync(sent).ConfigureAwait(false);
        var outcome = await proposer.ProposeAsync(command, call.Cancellation).ConfigureAwait(false);
        if (opened is not null)
        {
            gate.Learn(opened, outcome);
        }

        OutcomeCodec.Write(call.Results.InitOutcome(), outcome);
    }

    public async ValueTask QueryAsync(CallContext<QueueService.QueryParams.Reader, QueueService.QueryResults.Builder> call)
    {
        var query = Copy(call.Params.Query.Span);
        await gate.CheckQueryAsync(query).ConfigureAwait(false);
        var answer = await proposer.QueryAsync(query, machine).WaitAsync(call.Cancellation).ConfigureAwait(false);
        call.Results.SetReply(gate.Filter(answer));
    }

    public async ValueTask AwaitReadyAsync(CallContext<QueueService.AwaitReadyParams.Reader, QueueService.AwaitReadyResults.Builder> call)
    {
        var queue = new QueueId(call.Params.Queue);
        var time = TimeSpan.FromMilliseconds(Math.Min(call.Params.Milliseconds, WaitMillisecondsMax));
        await gate.CheckAsync(queue).ConfigureAwait(false);
        proposer.RequireServing();
        call.Results.Ready = await ready.WaitAsync(queue, time, call.Cancellation).ConfigureAwait(false);
    }

    public async ValueTask AwaitOffsetAsync(
        CallContext<QueueService.AwaitOffsetParams.Reader, QueueService.AwaitOffsetResults.Builder> call
    )
    {
        var (queue, offset) = (new QueueId(call.Params.Queue), call.Params.Offset);
        var time = TimeSpan.FromMilliseconds(Math.Min(call.Params.Milliseconds, WaitMillisecondsMax));
        await gate.CheckAsync(queue).ConfigureAwait(false);
        proposer.RequireServing();
        call.Results.Reached = await offsets.WaitAsync(queue, offset, time, call.Cancellation).ConfigureAwait(false);
    }

    public async ValueTask AwaitChangesAsync(
        CallContext<QueueService.AwaitChangesParams.Reader, QueueService.AwaitChangesResults.Builder> call
    )
    {
        var query = Copy(call.Params.Query.Span);
        var time = TimeSpan.FromMilliseconds(Math.Min(call.Params.Milliseconds, WaitMillisecondsMax));
        var (prefix, from) = gate.CheckChanges(query);
        proposer.RequireServing();
        call.Results.SetReply(await changes.WaitAsync(prefix, from, query, time, call.Cancellation).ConfigureAwait(false));
    }

    private static byte[] Copy(ReadOnlySpan<byte> query)
    {
        PeerText.Require("a query", query.Length, ExceededLimit.Of(QueryBytesMax));
        return query.ToArray();
    }
}
