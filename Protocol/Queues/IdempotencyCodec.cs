using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using Wetware.Capnp;

namespace Wetware.Protocol.Queues;

/// <summary>
/// Encodes commands with idempotency keys, and their records. A record stores the first reply, so that a repeated command gets it too.
/// </summary>
internal static class IdempotencyCodec
{
    /// <summary>The length of a record's name: "ww/http/", eight hexadecimal digits, a slash, and the key in Base64.</summary>
    public const int NameBytes = 8 + 8 + 1 + 22;

    private const int NoteAt = Idempotency.HashBytes + sizeof(ushort);

    /// <exception cref="DecodeException">The command is malformed.</exception>
    public static bool IsIn(ReadOnlyMemory<byte> command)
    {
        using var message = new ScratchReader(command);
        return message.GetRoot<Generated.Command.Reader>().Which == Generated.Command.Which.Idempotent;
    }

    /// <summary>Returns the command inside an idempotency wrapper, or the command itself if it is not wrapped.</summary>
    public static Generated.Command.Reader Inner(Generated.Command.Reader wire) =>
        wire.Which == Generated.Command.Which.Idempotent ? wire.Idempotent.Command : wire;

    /// <summary>Writes the wrapper with an idempotency key, and returns the builder for the command inside it.</summary>
    public static Generated.Command.Builder Write(Generated.Command.Builder outer, Idempotency key)
    {
        var wire = outer.InitIdempotent();
        wire.SetKey(key.Key.Span);
        wire.SetRequest(key.Request.Span);
        wire.SetNote(key.Note.Span);
        wire.Lifetime = (uint)Math.Ceiling(key.Lifetime.TotalMilliseconds);
        wire.Replaces = key.Replaces;
        wire.Queue = key.Queue;
        var provisional = wire.InitProvisional(key.Provisional.Count);
        for (var i = 0; i < key.Provisional.Count; i++)
        {
            provisional[i] = (ushort)key.Provisional[i];
        }

        return wire.InitCommand();
    }

    /// <exception cref="DecodeException">A field exceeds its limit.</exception>
    public static Idempotency Read(Generated.Idempotent.Reader wire, int level)
    {
        var lifetime = TimeSpan.FromMilliseconds(wire.Lifetime);
        if (
            wire.Request.Span.Length != Idempotency.HashBytes
            || wire.Key.Span.Length > QueueLimits.KeyNameBytesMax
            || wire.Note.Span.Length > Idempotency.NoteBytesMax(level)
            || wire.Provisional.Count > QueueLimits.OperationsMax
            || lifetime > Idempotency.LifetimeMax
        )
        {
            throw new DecodeException("the idempotency key of the command is malformed");
        }

        var conditions = wire.Provisional;
        var provisional = new int[conditions.Count];
        for (var i = 0; i < provisional.Length; i++)
        {
            provisional[i] = conditions[i];
        }

        return new(wire.Key.ToArray(), wire.Request.ToArray())
        {
            Note = wire.Note.ToArray(),
            Lifetime = lifetime,
            Replaces = wire.Replaces,
            Provisional = provisional,
            Queue = wire.Queue,
        };
    }

    /// <summary>
    /// Splits a wrapped command into its idempotency key and the inner command, which inherits the wrapper's session and sequence number.
    /// The inner command is null if the request only reads the key's record.
    /// </summary>
    /// <exception cref="DecodeException">The key or the command is malformed.</exception>
    public static (Idempotency Key, byte[]? Command) Unwrap(ReadOnlyMemory<byte> command)
    {
        using var reader = new ScratchReader(command);
        var outer = reader.GetRoot<Generated.Command.Reader>();
        var (key, inner) = (Read(outer.Idempotent, ClusterLevel.Max), outer.Idempotent.Command);
        var isSupported =
            inner.Which is Generated.Command.Which.Tick or Generated.Command.Which.Across
            || Idempotency.Supports((CommandKind)inner.Which, ClusterLevel.Max);
        if (key.Key.Length != Idempotency.HashBytes || !isSupported)
        {
            throw new DecodeException("an idempotency key has 16 bytes, and is for a command that changes queues or keys");
        }

        using var message = new MessageBuilder();
        var wire = message.InitRoot<Generated.Command.Builder>();
        wire.Raw.CopyFrom(inner.Raw);
        (wire.Session, wire.Sequence) = (outer.Session, outer.Sequence);
        return (key, inner.Which == Generated.Command.Which.Tick ? null : message.ToArray());
    }

    /// <summary>
    /// Wraps a command with an idempotency key, which reverses <see cref="Unwrap"/>, and sets the account that it runs for.
    /// </summary>
    /// <exception cref="Core.WetwareException">The result is too large.</exception>
    public static byte[] Wrap(Idempotency key, ReadOnlyMemory<byte> command, uint account)
    {
        using var reader = new ScratchReader(command);
        using var message = new MessageBuilder();
        var inner = reader.GetRoot<Generated.Command.Reader>();
        var outer = message.InitRoot<Generated.Command.Builder>();
        (outer.Session, outer.Sequence, outer.Account) = (inner.Session, inner.Sequence, account);
        Write(outer, key).Raw.CopyFrom(inner.Raw);
        var wrapped = message.ToArray();
        PeerText.Require("a command", wrapped.Length, Core.ExceededLimit.Of(QueueLimits.CommandBytesMax));
        return wrapped;
    }

    /// <summary>Writes the name of the record for an account's key, which has <see cref="NameBytes"/> bytes.</summary>
    public static void WriteName(uint account, ReadOnlySpan<byte> key, Span<byte> name)
    {
        QueueLimits.IdempotencyKeys.CopyTo(name);
        var rest = name[QueueLimits.IdempotencyKeys.Length..];
        Core.Invariant.Check(account.TryFormat(rest, out var digits, "x8", provider: null));
        rest[digits] = (byte)'/';
        Core.Invariant.Check(Base64Url.EncodeToUtf8(key, rest[(digits + 1)..]) == rest.Length - digits - 1);
    }

    public static void EncodeRecord(
        ReadOnlySpan<byte> request,
        ReadOnlySpan<byte> note,
        ReadOnlySpan<byte> reply,
        IBufferWriter<byte> record
    )
    {
        record.Write(request);
        BinaryPrimitives.WriteUInt16LittleEndian(record.GetSpan(sizeof(ushort)), (ushort)note.Length);
        record.Advance(sizeof(ushort));
        record.Write(note);
        record.Write(reply);
    }

    /// <summary>Decodes the reply that a record stores; null if the same idempotency key was used for a different request.</summary>
    public static QueueReply? DecodeRecord(Idempotency key, ReadOnlyMemory<byte> record)
    {
        // The records of the HTTP API below cluster level 5 have another format, so nothing may be assumed about a foreign one.
        var replyAt = NoteAt + (record.Length < NoteAt ? 0 : BinaryPrimitives.ReadUInt16LittleEndian(record.Span[Idempotency.HashBytes..]));
        var isRepeat =
            record.Span.StartsWith(key.Request.Span)
            || (key.HasSummary && replyAt <= record.Length && RequestSummary.IsRepeat(record.Span[NoteAt..replyAt], key.Note.Span));
        if (!isRepeat)
        {
            return null;
        }

        return QueueCodec.DecodeReply(record[replyAt..].ToArray()) with
        {
            IsReplayed = true,
            Note = record[NoteAt..replyAt],
        };
    }

    /// <summary>
    /// Encodes the reply to a repeated command: the status Repeated with the stored record, which is empty if the key has none.
    /// </summary>
    public static byte[] EncodeRepeat(ReadOnlySpan<byte> record)
    {
        using var message = new MessageBuilder();
        var wire = message.InitRoot<Generated.Reply.Builder>();
        wire.Status = Generated.Status.Repeated;
        wire.SetRecord(record);
        return message.ToArray();
    }

    public static bool IsRepeat(ReadOnlyMemory<byte> reply)
    {
        using var message = new ScratchReader(reply);
        return message.GetRoot<Generated.Reply.Reader>().Status == Generated.Status.Repeated;
    }
}
