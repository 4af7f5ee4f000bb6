using System.Buffers.Binary;
using System.CommandLine;
using System.Runtime.CompilerServices;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Queues;

/// <summary>
/// Length-prefixed messages in a byte stream. Each message is preceded by its length, a 32-bit big-endian number, so a message can contain
/// line breaks.
/// </summary>
internal static class Frames
{
    private const int ReadBytes = 256 << 10;

    public static Option<bool> Option(string verb) =>
        new("--framed") { Description = $"{verb} each message behind its length in 4 bytes, big-endian, instead of in a line." };

    public static byte[] Of(ReadOnlySpan<byte> message)
    {
        byte[] frame = [0, 0, 0, 0, .. message];
        BinaryPrimitives.WriteInt32BigEndian(frame, message.Length);
        return frame;
    }

    /// <summary>Returns the messages in batches, one for each read from the input.</summary>
    /// <exception cref="CommandException">A length is above the limit of a message, or the input ends inside a frame.</exception>
    public static async IAsyncEnumerable<List<byte[]>> ReadAsync(Stream input, [EnumeratorCancellation] CancellationToken stop)
    {
        var (buffer, filled, count) = (new byte[ReadBytes], 0, 0L);
        while (await input.ReadAsync(buffer.AsMemory(filled), stop).ConfigureAwait(false) is > 0 and var read)
        {
            var (messages, rest) = (new List<byte[]>(), buffer.AsMemory(0, filled + read));
            while (LengthOf(rest.Span) is var length && length <= Math.Min(rest.Length - sizeof(int), QueueLimits.PayloadBytesMax))
            {
                messages.Add(rest.Slice(sizeof(int), (int)length).ToArray());
                rest = rest[(sizeof(int) + (int)length)..];
            }

            count += messages.Count;
            yield return messages;
            var next = LengthOf(rest.Span);
            if (next > QueueLimits.PayloadBytesMax)
            {
                throw Failure($"has {next:N0} bytes; the limit is {QueueLimits.PayloadBytesMax:N0}. Is the input framed?", count);
            }

            buffer = next + sizeof(int) > buffer.Length ? new byte[next + sizeof(int)] : buffer;
            rest.CopyTo(buffer);
            filled = rest.Length;
        }

        if (filled > 0)
        {
            throw Failure("is incomplete.", count);
        }
    }

    /// <returns>The length from a frame's prefix; zero if fewer than four bytes have arrived.</returns>
    private static long LengthOf(ReadOnlySpan<byte> bytes) => BinaryPrimitives.TryReadUInt32BigEndian(bytes, out var length) ? length : 0;

    private static CommandException Failure(string what, long count) => new($"message {count + 1} {what} The {count} before it were sent");
}
