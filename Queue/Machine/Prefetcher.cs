using Wetware.Capnp;
using Wetware.Protocol.Queues;
using Wetware.Queue.Frontier;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Machine;

/// <summary>
/// Prefetches what a command is likely to read from the disk. It changes no replicated state, so a wrong prediction only costs time.
/// </summary>
internal static class Prefetcher
{
    /// <summary>
    /// Compacts chunks that will soon need compaction and whose bytes were already prefetched, so that no command has to wait for the disk
    /// in order to compact them.
    /// </summary>
    public static void CompactEarly(QueueState state)
    {
        state.Cold.CompactEarly();
        if (state.Payloads.PrefetchSparse() is { } chunk)
        {
            Compaction.Empty(state, chunk);
        }
    }

    /// <summary>Prefetches the index pages and the payloads of the messages that a lease command will take.</summary>
    public static void RequestMessages(QueueState state, scoped in CommandReader command, bool needsPayloads)
    {
        if (command.IsBatch && command.Raw.Batch.HasLease)
        {
            RequestMessages(state, command.Part(command.Raw.Batch.Lease), needsPayloads);
        }

        if (command.Kind != CommandKind.Lease || state.Queues.Find(command.LeaseQueue) is not { Lanes: null } queue)
        {
            return;
        }

        var count = Math.Min(command.LeaseCount, QueueLimits.LeaseCountMax);
        var room = command.LeaseBytesMax;

        var share = queue.Waiting > 0 && queue.Ready > 0 && queue.Ready < count ? (int)((count - queue.Ready) / queue.Ready) : 0;
        var runLength = Math.Min(command.LeaseRunLength, share);

        // The loop also prefetches the page of the first message that is not leased, because the lease updates that message's list link.
        for (var slot = queue.First; slot != 0 && state.Messages.Prefetch(slot) && count > 0 && room > 0; count--)
        {
            room -= RequestPayload(state, slot, needsPayloads);
            var first = runLength > 0 ? queue.Groups.FirstWaiting(state.Messages.GroupOf(slot)) : 0;
            var lent = first;
            for (var left = runLength; left > 0 && lent != 0 && room > 0 && state.Messages.Prefetch(lent); left--)
            {
                room -= RequestPayload(state, lent, needsPayloads);
                lent = queue.Groups.After(lent, first);
            }

            slot = state.Messages.Read(slot).Next;
        }
    }

    /// <summary>
    /// Prefetches the key-tree leaves with the keys that a command names, expires or flushes, and the blocks of its dedupe keys.
    /// </summary>
    /// <exception cref="DecodeException">An operation is malformed.</exception>
    public static void RequestKeys(QueueState state, ulong time, scoped in CommandReader command)
    {
        var keys = RequestOperations(state, command.Operations);
        keys += command.IsBatch ? RequestRecords(state, new(command.Raw.Batch)) : 0;
        if (command.Idempotency is { } idempotency)
        {
            state.Keys.Prefetch(idempotency.Key.Span, QueueLimits.SmallValueBytesMax);
            keys++;
        }

        var step = TimerProcessor.StepOf(state, isTick: command.Kind == CommandKind.Tick);
        state.Keys.PrefetchDue(Math.Max(time, state.Clock), step / Limits.TreeItemCost);
        state.Keys.Leaves.PrefetchFlushes(keys);
    }

    /// <returns>The length of the payload.</returns>
    private static int RequestPayload(QueueState state, int slot, bool isNeeded)
    {
        var payload = state.Messages.Read(slot).Payload;
        if (isNeeded && payload.Length is > 0 and <= QueueLimits.InlineBytesMax)
        {
            state.Payloads.Prefetch(payload);
        }

        return payload.Length;
    }

    /// <returns>The number of idempotency records that the batch can write.</returns>
    private static int RequestRecords(QueueState state, in BatchReader batch)
    {
        var records = 0;
        Span<byte> name = stackalloc byte[IdempotencyCodec.NameBytes];
        foreach (var transaction in batch.Transactions)
        {
            if (transaction.HasKey)
            {
                IdempotencyCodec.WriteName(batch.RecordOwner, transaction.Key.Span, name);
                state.Keys.Prefetch(name, QueueLimits.SmallValueBytesMax);
                records++;
            }
        }

        return records;
    }

    /// <returns>The number of keys that the operations change.</returns>
    private static int RequestOperations(QueueState state, StructListReader<Wire.Operation.Reader> operations)
    {
        var changes = 0;
        for (var i = 0; i < Math.Min(operations.Count, QueueLimits.OperationsMax); i++)
        {
            var operation = new OperationReader(operations[i]);
            switch (operation.Kind)
            {
                case OperationKind.Put or OperationKind.Delete or OperationKind.Expect:
                    state.Keys.Prefetch(operation.Key, operation.Kind == OperationKind.Put ? operation.Value.Length : 0);
                    changes += operation.Kind == OperationKind.Expect ? 0 : 1;
                    break;
                case OperationKind.Enqueue when operation.HasKey && state.Queues.Find(operation.Queue) is { } queue:
                    var key = KeySet.Fingerprint(operation.Key);
                    queue.Keys?.New.Prefetch(key);
                    queue.Keys?.Old.Prefetch(key);
                    queue.Backlog?.Keys.Prefetch(key);
                    break;
            }
        }

        return changes;
    }
}
