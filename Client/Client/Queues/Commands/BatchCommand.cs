using System.Runtime.InteropServices;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Client;

/// <summary>
/// Independent commands that share one log entry: plain transactions, and at most one lease. Like a <see cref="PooledCommand"/>, it goes
/// back to its pool after a reply, but not after an exception.
/// </summary>
internal sealed class BatchCommand : PendingCommand<QueueStatus>
{
    private List<PooledCommand>? _commands;
    private OperationList? _all;
    private PooledBuffer? _encoded;
    private PooledCommand? _lease;

    public override bool IsIdempotent => false;

    public static BatchCommand Of(List<PooledCommand> commands)
    {
        var batch = Pool<BatchCommand>.Rent();
        var all = OperationList.Rent();
        batch._commands = commands;
        batch._all = all;
        foreach (var command in commands)
        {
            var operations = command.Operations;
            if (operations.IsEmpty)
            {
                Invariant.Check(batch._lease is null && command.Given is { Kind: CommandKind.Lease });
                batch._lease = command;
            }
            else if (operations.Length > 1 || command.Key is not null)
            {
                all.Transactions.Add(new(all.Operations.Count, all.Operations.Count + operations.Length, command.Key));
            }

            all.Operations.AddRange(operations);
        }

        return batch;
    }

    public override ReadOnlyMemory<byte> Encode(ulong session, ulong number)
    {
        using var message = ScratchBuilder.Begin();
        var wire = message.InitRoot<Wire.Command.Builder>();
        wire.Session = session;
        wire.Sequence = number;
        BatchCodec.Write(
            wire.InitBatch(),
            CollectionsMarshal.AsSpan(_all!.Operations),
            CollectionsMarshal.AsSpan(_all.Transactions),
            _lease?.Given
        );
        (_encoded ??= PooledBuffer.Rent()).Clear();
        message.WriteTo(_encoded);
        return _encoded.Written;
    }

    /// <summary>Gives each command its reply. If the status is not Ok, no command was executed.</summary>
    public override QueueStatus ReadReply(ReadOnlyMemory<byte> reply)
    {
        using var message = new ScratchReader(reply);
        var wire = message.GetRoot<Wire.Reply.Reader>();
        if (wire.Status != Wire.Status.Ok)
        {
            return (QueueStatus)wire.Status;
        }

        var batch = wire.Which == Wire.Reply.Which.Batch ? wire.Batch : throw new DecodeException("the reply is not that of a batch");
        ShareOutcomes(batch.Outcomes, wire.Clock);
        ShareRefusals(batch.Outcomes, wire.Clock);
        _lease?.ReadReply(_lease.ReplyBuffer.Set(batch.Lease.Span));
        return QueueStatus.Ok;
    }

    public void Return()
    {
        _all!.Clear();
        _all.Return();
        _encoded?.Return();
        _commands = null;
        _all = null;
        _encoded = null;
        _lease = null;
        Reset();
        Pool<BatchCommand>.Return(this);
    }

    private void ShareOutcomes(StructListReader<Wire.Reply.Outcome.Reader> outcomes, ulong clock)
    {
        CollectionsMarshal.SetCount(_all!.Outcomes, _all.Operations.Count);
        var results = CollectionsMarshal.AsSpan(_all.Outcomes);
        RunCodec.ReadOutcomes(outcomes, results);
        foreach (var command in _commands!)
        {
            var count = command.Operations.Length;
            command.Succeed(results[..count], clock);
            results = results[count..];
        }
    }

    private void ShareRefusals(StructListReader<Wire.Reply.Outcome.Reader> outcomes, ulong clock)
    {
        // Both positions count single operations: those that the outcomes so far stand for, and those of the commands before `next`.
        var answered = 0;
        var passed = 0;
        var next = 0;
        foreach (var outcome in outcomes)
        {
            answered += Math.Max(1, (int)outcome.Count);
            if (outcome.Status == Wire.Status.Ok)
            {
                continue;
            }

            while (passed < answered)
            {
                passed += _commands![next++].Operations.Length;
            }

            var refused = _commands![next - 1];
            if (passed != answered || refused.Operations.Length != outcome.Count || outcome.Offset >= outcome.Count)
            {
                throw new DecodeException("a refusal in the reply is not that of one command");
            }

            // Such a kind names the inlet of a full subscriber.
            var failed = (int)outcome.Kind >= QueueLimits.QueuesMax ? (int)outcome.Kind : (int)outcome.Offset;
            refused.Refuse((QueueStatus)outcome.Status, failed, clock);
        }
    }
}
