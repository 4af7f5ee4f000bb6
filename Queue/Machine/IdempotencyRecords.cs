using Wetware.Protocol.Queues;
using Wetware.Queue.Keys;

namespace Wetware.Queue.Machine;

/// <summary>
/// Remembers the replies to commands with idempotency keys, as records: keys with reserved names and a time to live. A command sees only
/// whether a record exists: the record's value can be damaged on one replica, so the client's node reads the value with a separate query.
/// </summary>
internal sealed class IdempotencyRecords(QueueState state)
{
    private readonly KeyOperations _keys = new(state, KeyLimits.Account);

    /// <summary>Returns Ok if the command is to be executed.</summary>
    public QueueStatus Check(scoped in CommandReader command, Idempotency key)
    {
        // A lease command with an idempotency key needs a command session. Only then does its reply omit the payloads, which must not go
        // into the record.
        var isSupported = Idempotency.Supports(command.Kind, state.Level) && (command.Kind != CommandKind.Lease || command.Session != 0);
        if (!isSupported || !key.Key.Span.StartsWith(QueueLimits.IdempotencyKeys))
        {
            return QueueStatus.Malformed;
        }

        if (state.Keys.Find(key.Key.Span, state.Clock) is { Exists: true } record && record.Revision != key.Replaces)
        {
            return QueueStatus.Repeated;
        }

        if (key.Lifetime == TimeSpan.Zero)
        {
            return QueueStatus.Ok;
        }

        // Reserve room for the record, assuming that the command itself adds the maximum number of keys and bytes.
        if (
            state.Keys.Count + QueueLimits.OperationsMax >= QueueLimits.KeyValuesMax
            || state.Keys.Bytes + (2L * QueueLimits.CommandBytesMax) > QueueLimits.KeyValueBytesTotalMax
        )
        {
            return QueueStatus.Full;
        }

        _keys.Begin(command.Account);
        return _keys.CheckPut(key.Key.Span, QueueLimits.SmallValueBytesMax, (ulong)key.Lifetime.TotalMilliseconds);
    }

    /// <summary>
    /// Stores the reply under the command's idempotency key, unless a retry could have another outcome, as after a full queue or an empty
    /// lease. Without a stored reply, a repetition is executed again.
    /// </summary>
    public void Keep(CommandKind kind, Idempotency key, ReadOnlySpan<byte> encoded)
    {
        if (key.Lifetime > TimeSpan.Zero && key.IsFinal(kind, QueueCodec.DecodeReply(encoded.ToArray()), state.Level))
        {
            _keys.Put(key.Key.Span, IdempotencyCodec.EncodeRecord(key, encoded), (ulong)key.Lifetime.TotalMilliseconds, out _);
        }
    }
}
