using Wetware.Capnp;

namespace Wetware.Protocol.Queues;

/// <summary>Encodes the operations that report a failed attempt, and decodes what queues have recorded of them.</summary>
internal static class FailureCodec
{
    public static void Write(Generated.Operation.Nack.Builder wire, in QueueOperation operation)
    {
        wire.Offset = operation.Token.Offset;
        wire.Lease = operation.Token.Lease;
        (wire.Delay, wire.DelayHigh) = ((uint)operation.NackDelay, (uint)(operation.NackDelay >> 32));
        wire.GivesBack = operation.GivesBack;
        wire.KeepsPlace = operation.KeepsPlace;
        wire.IsUnseen = operation.IsUnseen;
        wire.IsFinal = operation.IsFinal;
        wire.ReportsFate = operation.ReportsFate;
        if (operation.Error is { Length: > 0 } error)
        {
            wire.SetError(error);
        }

        if (!operation.Stack.IsEmpty)
        {
            wire.SetStack(operation.Stack.Span);
        }
    }

    public static void Write(Generated.DeadLetter.Builder wire, in QueueOperation operation)
    {
        wire.SetQueue(operation.Key!.Value.Span);
        wire.Offset = operation.Token.Offset;
        wire.Attempts = operation.Token.Lease;
        wire.SetError(operation.Error);
        wire.SetStack(operation.Stack.Span);
    }

    public static DeadLetter Read(Generated.DeadLetter.Reader wire) =>
        new(wire.Queue.ToString(), wire.Offset, wire.Attempts, wire.Error.ToString(), DateOf(wire.Time))
        {
            Group = wire.Group,
            StackTrace = wire.Stack.ToString(),
        };

    public static PendingRetry Read(Generated.DeadLetter.Reader wire, ulong due) =>
        new()
        {
            Error = wire.Error.ToString(),
            StackTrace = wire.Stack.ToString(),
            Time = DateOf(wire.Time),
            Due = due == 0 ? null : DateOf(due),
        };

    public static (string Name, ulong Count)[] Read(StructListReader<Generated.Answer.Holder.Reader> wire)
    {
        var all = wire.Count == 0 ? [] : new (string, ulong)[Math.Min(wire.Count, QueueLimits.QueuesMax)];
        for (var i = 0; i < all.Length; i++)
        {
            all[i] = (wire[i].Name.ToString(), wire[i].Count);
        }

        return all;
    }

    private static DateTimeOffset DateOf(ulong time) =>
        DateTimeOffset.FromUnixTimeMilliseconds((long)Math.Min(time, QueueLimits.TimeMillisecondsMax));
}
