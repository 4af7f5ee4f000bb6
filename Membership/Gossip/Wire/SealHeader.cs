using System.Buffers;
using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Membership.Gossip.Wire;

/// <summary>
/// The plain-text header of a frame (gossip packet): its sender, the numbers of the keys with which it is encrypted, and its sequence
/// number. Each peer has a permanent identity key, and a temporary session key whose number changes at each rotation. The header is
/// authenticated, but not encrypted.
/// </summary>
internal readonly ref struct SealHeader
{
    /// <summary>
    /// The kind of an unencrypted frame. Such a frame is allowed only on a connection, which has its own security, and never as a datagram.
    /// </summary>
    internal const byte Open = 1;

    /// <summary>The kind of a frame that is encrypted ("sealed") with the session keys of both peers.</summary>
    internal const byte Sealed = 2;

    /// <summary>
    /// The kind of a frame for a receiver that may not know the sender. It is encrypted with the sender's session key, which it carries,
    /// and the receiver's identity key.
    /// </summary>
    internal const byte Introducing = 3;

    internal byte Kind { get; private init; }

    /// <summary>
    /// The numbers of the keys that were used: the receiver's in the upper four bits, the sender's in the lower four. Zero means the
    /// identity key instead of a session key.
    /// </summary>
    internal byte Keys { get; private init; }

    /// <summary>The sender's public session key, preceded by its number; empty unless the kind is <c>Introducing</c>.</summary>
    internal ReadOnlySpan<byte> Session { get; private init; }

    /// <summary>The last 64 bits of the sender's peer id.</summary>
    internal ulong From { get; private init; }

    internal ulong Number { get; private init; }

    /// <summary>The length of the header in bytes.</summary>
    internal int Length { get; private init; }

    /// <summary>Writes the header of a frame that is not sealed.</summary>
    internal static void WriteOpen(IBufferWriter<byte> output, ulong from)
    {
        var span = output.GetSpan(1 + sizeof(ulong));
        span[0] = Open;
        BinaryPrimitives.WriteUInt64LittleEndian(span[1..], from);
        output.Advance(1 + sizeof(ulong));
    }

    /// <summary>
    /// Writes the header of an encrypted frame. Its kind is <c>Sealed</c> if <c>session</c> is empty, and <c>Introducing</c> otherwise.
    /// </summary>
    internal static void Write(IBufferWriter<byte> output, byte keys, ReadOnlySpan<byte> session, ulong from, ulong number)
    {
        Invariant.Check(session.Length is 0 or FrameSeal.SessionBytes);
        var span = output.GetSpan(2 + session.Length + sizeof(ulong) + Varint.BytesMax);
        var length = 1;
        if (session.IsEmpty)
        {
            (span[0], span[length++]) = (Sealed, keys);
        }
        else
        {
            span[0] = Introducing;
            session.CopyTo(span[length..]);
            length += session.Length;
        }

        BinaryPrimitives.WriteUInt64LittleEndian(span[length..], from);
        length += sizeof(ulong);
        output.Advance(length + Varint.Write(span[length..], number));
    }

    /// <summary>Reads a header. Returns false if the bytes do not start with a valid header, or if no payload follows it.</summary>
    internal static bool TryRead(ReadOnlySpan<byte> bytes, out SealHeader header)
    {
        header = default;
        var kind = bytes.IsEmpty ? (byte)0 : bytes[0];
        var keyBytes = kind switch
        {
            Open => 0,
            Sealed => 1,
            Introducing => FrameSeal.SessionBytes,
            _ => bytes.Length,
        };
        if (bytes.Length <= 1 + keyBytes + sizeof(ulong))
        {
            return false;
        }

        var rest = bytes[(1 + keyBytes)..];
        var from = BinaryPrimitives.ReadUInt64LittleEndian(rest);
        rest = rest[sizeof(ulong)..];
        var number = 0UL;
        if (kind != Open && (!Varint.TryRead(ref rest, out number) || number == 0 || rest.Length <= FrameSeal.TagBytes))
        {
            return false;
        }

        header = new SealHeader
        {
            Kind = kind,
            Keys =
                kind == Open ? (byte)0
                : kind == Sealed ? bytes[1]
                : (byte)(bytes[1] & FrameSeal.EpochMax),
            Session = kind == Introducing ? bytes.Slice(1, FrameSeal.SessionBytes) : default,
            From = from,
            Number = number,
            Length = bytes.Length - rest.Length,
        };
        return true;
    }
}
