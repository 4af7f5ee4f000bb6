using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Services.Queues;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Migration;

/// <summary>
/// Appends commands to a Raft log. It applies each one to its own <c>QueueMachine</c> first, so the log contains none that would fail.
/// </summary>
/// <param name="append">Appends an entry.</param>
/// <param name="last">The last entry of the log.</param>
/// <param name="term">The term of the new entries.</param>
/// <param name="time">The time of all commands, in Unix milliseconds.</param>
/// <param name="payloads">Where the <c>QueueMachine</c> stores payloads.</param>
internal sealed class CommandLog(Action<Entry> append, LogIndex last, Term term, ulong time, PayloadOptions payloads) : IDisposable
{
    /// <summary>The size at which a transaction is full and the next one begins, in bytes of keys and payloads.</summary>
    private const int BatchBytes = 512 << 10;

    private readonly QueueMachine _machine = new(payloads);
    private LogIndex _last = last;

    public QueueReply Execute(QueueCommand command) => Execute(GroupCalls.Encode(command).Span);

    /// <exception cref="LogFormatException">The <c>QueueMachine</c> has refused the command.</exception>
    public QueueReply Execute(ReadOnlySpan<byte> command)
    {
        var output = new ArrayBufferWriter<byte>();
        _machine.Apply(_last = _last.Next, time, command, output);
        var reply = QueueCodec.DecodeReply(output.WrittenMemory);
        if (reply.Status != QueueStatus.Ok)
        {
            throw new LogFormatException($"a part of its state was refused: {reply.Status}");
        }

        byte[] data = [.. new byte[EntryHeader.Bytes], .. command];
        EntryHeader.Stamp(data, time);
        append(new Entry(term, _last, EntryType.Normal, data));
        return reply;
    }

    /// <summary>Performs any number of operations, in transactions of limited size.</summary>
    public void Perform(IEnumerable<QueueOperation> operations)
    {
        var batch = new List<QueueOperation>();
        var bytes = 0;
        foreach (var operation in operations)
        {
            batch.Add(operation);
            bytes += operation.Payload.Length + (operation.Key?.Length ?? 0);
            if (bytes >= BatchBytes || batch.Count == QueueLimits.OperationsMax)
            {
                Execute(QueueCommand.Transact(batch));
                batch = [];
                bytes = 0;
            }
        }

        if (batch.Count > 0)
        {
            Execute(QueueCommand.Transact(batch));
        }
    }

    public QueueStats StatsOf(QueueId queue) => _machine.Stats(queue)!.Value;

    public void Dispose() => _machine.Dispose();
}
