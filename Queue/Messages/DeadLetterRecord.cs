using System.Text.Unicode;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Messages;

/// <summary>
/// Where and why a message has died (used up its attempts): the replicated form of a <see cref="DeadLetter"/>. Its arrays never change.
/// </summary>
/// <param name="Source">The name of its source queue.</param>
/// <param name="Offset">Its offset there.</param>
/// <param name="Attempts">The number of its attempts.</param>
/// <param name="Error">Why the last attempt failed, in UTF-8.</param>
/// <param name="Time">When it died, by the members' system clocks, in Unix milliseconds.</param>
internal sealed record DeadLetterRecord(byte[] Source, ulong Offset, uint Attempts, byte[] Error, ulong Time)
{
    /// <summary>The bytes that this record counts towards <see cref="Limits.DeadLetterBytesMax"/>.</summary>
    public int Bytes => Limits.DeadLetterBytes + Error.Length;

    /// <summary>The stored length of the dead message in bytes. Not replicated.</summary>
    public int PayloadBytes { get; init; }

    public ulong Hash => StateHash.Mix(StateHash.Mix(StateHash.Of(Source) ^ Offset, Attempts) ^ Time, StateHash.Of(Error));

    /// <summary>
    /// Truncates a UTF-8 error text for a record. It cuts at a character boundary, at the size limit or the first invalid byte.
    /// </summary>
    public static byte[] Shorten(ReadOnlySpan<byte> error)
    {
        Span<char> text = stackalloc char[QueueLimits.ErrorBytesMax];
        Utf8.ToUtf16(error[..Math.Min(error.Length, text.Length)], text, out var valid, out _, replaceInvalidSequences: false);
        return error[..valid].ToArray();
    }

    public bool IsFrom(LiveQueue queue) => Source.AsSpan().SequenceEqual(queue.Name);
}
