using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Unicode;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Messages;

/// <summary>
/// Where and why a message has died (used up its attempts): the replicated form of a <see cref="DeadLetter"/>. The last failure of a
/// message that is retried has the same form. Its arrays never change.
/// </summary>
/// <param name="Source">The name of its source queue.</param>
/// <param name="Offset">Its offset there.</param>
/// <param name="Attempts">The number of its attempts.</param>
/// <param name="Error">Why the last attempt failed, in UTF-8.</param>
/// <param name="Time">When it died, by the members' system clocks, in Unix milliseconds.</param>
internal sealed record DeadLetterRecord(byte[] Source, ulong Offset, uint Attempts, byte[] Error, ulong Time)
{
    /// <summary>The most bytes that <see cref="Encode"/> writes.</summary>
    public const int EncodedBytesMax = 64 + QueueLimits.QueueNameBytesMax + QueueLimits.ErrorBytesMax;

    /// <summary>The bytes that this record counts towards <see cref="Limits.DeadLetterBytesMax"/>.</summary>
    public int Bytes => Limits.DeadLetterBytes + Error.Length;

    /// <summary>The stored length of the dead message in bytes. Not replicated.</summary>
    public int PayloadBytes { get; init; }

    /// <summary>The stack trace, which comes from the <see cref="StackTraces"/>; null for none.</summary>
    public StackTraces.Entry? Stack { get; init; }

    public ulong Hash =>
        StateHash.Mix(StateHash.Mix(StateHash.Of(Source) ^ Offset, Attempts) ^ Time, StateHash.Of(Error)) + (Stack?.Hash ?? 0);

    /// <summary>
    /// Truncates a UTF-8 error text for a record. It cuts at a character boundary, at the size limit or the first invalid byte.
    /// </summary>
    public static ReadOnlySpan<byte> Shorten(ReadOnlySpan<byte> error, int bytesMax)
    {
        Span<char> text = stackalloc char[Math.Min(error.Length, bytesMax)];
        Utf8.ToUtf16(error[..text.Length], text, out var valid, out _, replaceInvalidSequences: false);
        return error[..valid];
    }

    public bool IsFrom(LiveQueue queue) => Source.AsSpan().SequenceEqual(queue.Name);

    /// <summary>Reads what <see cref="Encode"/> has written. <c>stacks</c> has the stack traces by their hashes.</summary>
    public static DeadLetterRecord Decode(ReadOnlySpan<byte> bytes, IReadOnlyDictionary<ulong, StackTraces.Entry> stacks)
    {
        var head = MemoryMarshal.Read<Head>(bytes);
        var texts = bytes[Unsafe.SizeOf<Head>()..];
        return new(texts[..head.SourceBytes].ToArray(), head.Offset, head.Attempts, texts[head.SourceBytes..].ToArray(), head.Time)
        {
            PayloadBytes = head.PayloadBytes,
            Stack = head.HasStack ? stacks[head.Stack] : null,
        };
    }

    /// <summary>Writes the record to the start of a buffer, and returns that part. Only this process reads the encoding.</summary>
    public Span<byte> Encode(Span<byte> buffer)
    {
        var head = new Head(Offset, Time, Stack?.Hash ?? 0, Attempts, PayloadBytes, checked((byte)Source.Length), Stack is not null);
        MemoryMarshal.Write(buffer, head);
        var texts = buffer[Unsafe.SizeOf<Head>()..];
        Source.CopyTo(texts);
        Error.CopyTo(texts[Source.Length..]);
        return buffer[..(Unsafe.SizeOf<Head>() + Source.Length + Error.Length)];
    }

    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    private readonly record struct Head(
        ulong Offset,
        ulong Time,
        ulong Stack,
        uint Attempts,
        int PayloadBytes,
        byte SourceBytes,
        bool HasStack
    );
}
