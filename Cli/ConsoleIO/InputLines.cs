using System.Runtime.CompilerServices;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.ConsoleIO;

/// <summary>Reads the lines of standard input as bytes. A line ends with LF or CR LF.</summary>
internal static class InputLines
{
    private const int ReadBytes = 256 << 10;

    /// <summary>
    /// Returns the lines in batches, one for each read. So a file comes in large batches, and a typed line comes at once.
    /// </summary>
    /// <exception cref="CommandException">A line is longer than the maximum size of a queue message.</exception>
    public static async IAsyncEnumerable<List<byte[]>> ReadAsync([EnumeratorCancellation] CancellationToken stop)
    {
        using var input = StandardInput.Open();
        using var begun = new MemoryStream();
        var (buffer, count) = (new byte[ReadBytes], 0L);
        while (await input.ReadAsync(buffer, stop).ConfigureAwait(false) is > 0 and var read)
        {
            var lines = Split(buffer.AsSpan(0, read), begun);
            count += lines.Count;
            yield return lines;
            if (begun.Length > QueueLimits.PayloadBytesMax + 1)
            {
                throw new CommandException(
                    $"line {count + 1} has more than {QueueLimits.PayloadBytesMax >> 20} MiB. The {count} lines before it were sent"
                );
            }
        }

        if (begun.Length > 0)
        {
            yield return [begun.ToArray()];
        }
    }

    /// <summary>
    /// Returns the values that a command sends: each line of standard input with <c>--lines</c>, and otherwise one value, which is the
    /// argument or all of standard input.
    /// </summary>
    public static IAsyncEnumerable<byte[]> ValuesAsync(string? value, bool lines, CancellationToken stop) =>
        BatchesAsync(value, lines, stop).SelectMany(static arrived => arrived);

    /// <summary>Returns the <see cref="ValuesAsync"/> in the batches in which they arrive.</summary>
    public static async IAsyncEnumerable<List<byte[]>> BatchesAsync(
        string? value,
        bool lines,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        if (!lines)
        {
            yield return [await StandardInput.ReadUnlessGivenAsync(value, stop).ConfigureAwait(false)];
            yield break;
        }

        await foreach (var arrived in ReadAsync(stop).ConfigureAwait(false))
        {
            yield return arrived;
        }
    }

    private static List<byte[]> Split(ReadOnlySpan<byte> bytes, MemoryStream begun)
    {
        var lines = new List<byte[]>();
        while (bytes.IndexOf((byte)'\n') is >= 0 and var end)
        {
            begun.Write(bytes[..end]);
            var line = begun.ToArray();
            lines.Add(line is [.., (byte)'\r'] ? line[..^1] : line);
            begun.SetLength(0);
            bytes = bytes[(end + 1)..];
        }

        begun.Write(bytes);
        return lines;
    }
}
