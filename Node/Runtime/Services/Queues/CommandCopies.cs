using Wetware.Capnp;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues;

// A kind that the schema gains must not compile here until it is measured. Only the values without a name need no arm.
#pragma warning disable CS8524

/// <summary>Measures what a command would store that it does not carry: copies for subscribers, and messages that change their queue.</summary>
internal static class CommandCopies
{
    /// <returns>0 for a malformed command, which stores nothing.</returns>
    public static long BytesOf(ReadOnlyMemory<byte> command, QueueMachine state)
    {
        try
        {
            using var message = new ScratchReader(command);
            var wire = IdempotencyCodec.Inner(message.GetRoot<Wire.Command.Reader>());
            return Enum.IsDefined(wire.Which) ? BytesOf(wire, state) : 0;
        }
        catch (DecodeException)
        {
            return 0;
        }
    }

    private static long BytesOf(Wire.Command.Reader wire, QueueMachine state) =>
        wire.Which switch
        {
            Wire.Command.Which.Transact => BytesOf(wire.Transact, state),
            Wire.Command.Which.Batch => BytesOf(wire.Batch.Operations, state),
            Wire.Command.Which.Redrive => BytesOf(wire.Redrive, state),
            Wire.Command.Which.PassOn => state.BytesToPass(new(wire.PassOn)),
            // Replicas refuse these two.
            Wire.Command.Which.Across or Wire.Command.Which.Idempotent => 0,
            // Any command can move the dead letters of expired leases, but only about a megabyte of them.
            Wire.Command.Which.Tick or Wire.Command.Which.Lease or Wire.Command.Which.Transfer => 0,
            Wire.Command.Which.Purge or Wire.Command.Which.Discard or Wire.Command.Which.DeleteQueue => 0,
            Wire.Command.Which.CreateQueue or Wire.Command.Which.UpdateQueue or Wire.Command.Which.Pause or Wire.Command.Which.Subscribe =>
                0,
            Wire.Command.Which.Declare => 0,
            Wire.Command.Which.OpenSession
            or Wire.Command.Which.CloseSession
            or Wire.Command.Which.SetDate
            or Wire.Command.Which.RaiseLevel => 0,
        };

    private static long BytesOf(StructListReader<Wire.Operation.Reader> operations, QueueMachine state)
    {
        var bytes = 0L;
        for (var i = 0; i < Math.Min(operations.Count, QueueLimits.OperationsMax); i++)
        {
            var operation = operations[i];
            bytes += Enum.IsDefined(operation.Which) ? BytesOf(operation, new(operation.Queue), state) : 0;
        }

        return bytes;
    }

    private static long BytesOf(Wire.Operation.Reader operation, QueueId queue, QueueMachine state) =>
        operation.Which switch
        {
            Wire.Operation.Which.Enqueue or Wire.Operation.Which.Run when state.CopiesOf(queue) is > 1 and var copies => (copies - 1)
                * CommandEffects.PublishedBy(operation),
            Wire.Operation.Which.Nack when !operation.Nack.GivesBack && !operation.IsUnrecorded => DeadBytes(
                queue,
                operation.Nack.Offset,
                operation.Nack.IsFinal,
                state
            ),
            Wire.Operation.Which.Revive when (RetryAction)operation.PendingRetry == RetryAction.GiveUp => DeadBytes(
                queue,
                operation.Revive,
                isFinal: true,
                state
            ),
            Wire.Operation.Which.Enqueue or Wire.Operation.Which.Run or Wire.Operation.Which.Nack or Wire.Operation.Which.Revive => 0,
            Wire.Operation.Which.Ack or Wire.Operation.Which.AckRange or Wire.Operation.Which.Extend or Wire.Operation.Which.Drop => 0,
            Wire.Operation.Which.Put or Wire.Operation.Which.Delete or Wire.Operation.Which.Expect or Wire.Operation.Which.ExpectOffset =>
                0,
            Wire.Operation.Which.Pace or Wire.Operation.Which.MarkDead => 0,
        };

    public static long BytesOf(Wire.Redrive.Reader redrive, QueueMachine state)
    {
        var offsets = redrive.Offsets;
        var bytes = 0L;
        for (var i = 0; i < Math.Min(offsets.Count, QueueLimits.RedriveCountMax); i++)
        {
            bytes += CommandEffects.ItemBytes + state.BytesOf(new(redrive.Queue), offsets[i]);
        }

        return Math.Min(bytes, QueueLimits.CommandBytesMax);
    }

    private static long DeadBytes(QueueId queue, ulong offset, bool isFinal, QueueMachine state) =>
        state.WouldMove(queue, offset, isFinal) ? CommandEffects.ItemBytes + state.BytesOf(queue, offset) : 0;
}
