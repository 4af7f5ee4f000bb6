using System.Buffers;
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
    private readonly ArrayBufferWriter<byte> _record = new();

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

        return Check(key.Key.Span, key.Replaces, (ulong)key.Lifetime.TotalMilliseconds, command.Account);
    }

    /// <summary>Returns Ok if a record does not exist, and there is room for it.</summary>
    /// <param name="name">The name of the record.</param>
    /// <param name="replaces">A record with this revision does not count.</param>
    /// <param name="lifetime">Milliseconds for which the new record is kept; 0 for no record.</param>
    /// <param name="account">The account that gave the command.</param>
    public QueueStatus Check(ReadOnlySpan<byte> name, ulong replaces, ulong lifetime, uint account)
    {
        if (state.Keys.Find(name, state.Clock) is { Exists: true } record && record.Revision != replaces)
        {
            return QueueStatus.Repeated;
        }

        if (lifetime == 0)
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

        _keys.Begin(account);
        return _keys.CheckPut(name, QueueLimits.SmallValueBytesMax, lifetime);
    }

    /// <summary>
    /// Stores the reply under the command's idempotency key, unless a retry could have another outcome, as after a full queue or an empty
    /// lease. Without a stored reply, a repetition is executed again.
    /// </summary>
    public void Keep(CommandKind kind, Idempotency key, ReadOnlySpan<byte> encoded)
    {
        if (key.Lifetime > TimeSpan.Zero && key.IsFinal(kind, QueueCodec.DecodeReply(encoded.ToArray()), state.Level))
        {
            Put(key.Key.Span, key.Request.Span, key.Note.Span, encoded, (ulong)key.Lifetime.TotalMilliseconds);
        }
    }

    /// <summary>Stores the record that was checked last.</summary>
    public void Put(ReadOnlySpan<byte> name, ReadOnlySpan<byte> request, ReadOnlySpan<byte> note, ReadOnlySpan<byte> reply, ulong lifetime)
    {
        _record.ResetWrittenCount();
        IdempotencyCodec.EncodeRecord(request, note, reply, _record);
        _keys.Put(name, _record.WrittenSpan, lifetime, out _);
    }
}
