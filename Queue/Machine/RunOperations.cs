using Wetware.Capnp;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;
using Wetware.Queue.Sessions;

namespace Wetware.Queue.Machine;

/// <summary>
/// Checks and performs the batched operations of a transaction: runs (many enqueues in one operation) and ranges of acks. Each has the same
/// effect as its single operations. A plain queue (without deduplication, lanes, packing or a limit on accepted messages) takes a run as a
/// whole, and any other takes one message after another.
/// </summary>
internal sealed class RunOperations(QueueState state, Transaction transaction)
{
    /// <param name="id">The queue.</param>
    /// <param name="run">The messages.</param>
    /// <param name="place">Counts the single operations that have passed their checks.</param>
    /// <param name="beyond">
    /// The position, among the transaction's single operations, of the first message beyond the queue's lifetime limit on accepted
    /// messages; null for none.
    /// </param>
    public QueueStatus CheckEnqueue(QueueId id, scoped in RunReader run, ref int place, out int? beyond)
    {
        beyond = null;
        if (transaction.TryCheckRun(id, run))
        {
            place += run.Count;
            return QueueStatus.Ok;
        }

        for (int i = 0, start = 0; i < run.Count; start += run.SizeOf(i++), place++)
        {
            if (transaction.CheckEnqueue(id, hasKey: false, default, MessageAt(run, i, start)) is not QueueStatus.Ok and var status)
            {
                return status;
            }

            beyond ??= transaction.IsBeyondAccepted ? place : null;
        }

        return QueueStatus.Ok;
    }

    public QueueStatus CheckAck(QueueId id, LeaseToken first, int count, ref int place)
    {
        for (var i = 0U; i < count; i++, place++)
        {
            if (transaction.CheckAck(id, first with { Offset = first.Offset + i }) is not QueueStatus.Ok and var status)
            {
                return status;
            }
        }

        return QueueStatus.Ok;
    }

    /// <param name="id">The queue.</param>
    /// <param name="run">The messages.</param>
    /// <param name="first">The offset of the first one; 0 if none is stored.</param>
    /// <returns>How many leading messages were stored. The others exceed the queue's lifetime limit on accepted messages.</returns>
    public int Enqueue(QueueId id, scoped in RunReader run, out ulong first)
    {
        if (state.Queues.Find(id) is { IsPlain: true } queue)
        {
            first = state.Lifecycle.Enqueue(queue, run);
            return run.Count;
        }

        var stored = 0;
        first = 0;
        for (int i = 0, start = 0; i < run.Count; start += run.SizeOf(i++))
        {
            if (transaction.Enqueue(id, hasKey: false, default, MessageAt(run, i, start), out var offset) == OperationOutcome.Done)
            {
                first = i == 0 ? offset : first;
                Invariant.Check(stored == i && offset == first + (uint)i);
                stored++;
            }
        }

        return stored;
    }

    public void Ack(QueueId id, ulong first, int count)
    {
        var queue = state.Queues.Find(id)!;
        for (var i = 0U; i < count; i++)
        {
            state.Lifecycle.Ack(queue, queue.Index.Find(first + i));
        }
    }

    /// <summary>Executes each message of a run, or each ack of a range, as a transaction of its own, and appends the outcomes.</summary>
    /// <returns>The bytes of the messages.</returns>
    public int ExecuteEach(in OperationReader operation, List<OutcomeRange> outcomes)
    {
        if (operation.IsAckRange)
        {
            for (var i = 0U; i < operation.Count; i++)
            {
                outcomes.Add(AckAlone(operation.Queue, operation.Token with { Offset = operation.Token.Offset + i }));
            }

            return 0;
        }

        RunReader run;
        try
        {
            run = operation.Run;
        }
        catch (DecodeException)
        {
            outcomes.AddRange(Enumerable.Repeat(OutcomeRange.Refused(QueueStatus.Malformed), operation.Count));
            return 0;
        }

        for (int i = 0, start = 0; i < run.Count; start += run.SizeOf(i++))
        {
            outcomes.Add(EnqueueAlone(operation.Queue, MessageAt(run, i, start), operation.IsRequired));
        }

        return run.Bytes.Length;
    }

    private OutcomeRange AckAlone(QueueId id, LeaseToken token)
    {
        transaction.Begin();
        var status = transaction.CheckAck(id, token);
        transaction.EndChecks();
        if (status != QueueStatus.Ok)
        {
            return OutcomeRange.Refused(status);
        }

        Ack(id, token.Offset, 1);
        transaction.EndChanges();
        return new(OperationOutcome.Done, 0);
    }

    private OutcomeRange EnqueueAlone(QueueId id, in NewMessage message, bool isRequired)
    {
        transaction.Begin();
        var status = transaction.CheckEnqueue(id, hasKey: false, default, message);
        transaction.EndChecks();
        if (status == QueueStatus.Ok)
        {
            status = isRequired && transaction.IsBeyondAccepted ? QueueStatus.QueueAcceptedFull : transaction.CheckRoom(0, 0);
        }

        if (status != QueueStatus.Ok)
        {
            return OutcomeRange.Refused(status, transaction.FullInlet);
        }

        var outcome = transaction.Enqueue(id, hasKey: false, default, message, out var offset);
        transaction.EndChanges();
        return new(outcome, offset);
    }

    private static NewMessage MessageAt(scoped in RunReader run, int index, int start)
    {
        var content = Content.Split(run.Bytes.Slice(start, run.SizeOf(index)), run.HasHeaders(index));
        return new NewMessage
        {
            Payload = content.Payload,
            Headers = content.Headers,
            Priority = run.Priority,
        };
    }
}
