using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;

namespace Wetware.Crawler.Fetch;

/// <summary>Reads the pages of a WARC file.</summary>
internal static class WarcReader
{
    /// <summary>The longest header of a record, in bytes. A longer one shows that the file is not a WARC file.</summary>
    private const int HeadBytesMax = 1 << 20;

    private const int ChunkBytes = 64 << 10;

    /// <summary>
    /// The URLs with a successful response or a revisit record, each with its body if that is HTML and can be decoded completely.
    /// </summary>
    /// <param name="records">The records, not compressed.</param>
    /// <param name="stop">Cancels the reading.</param>
    /// <exception cref="InvalidDataException">The file is not a WARC file.</exception>
    /// <exception cref="EndOfStreamException">The file is truncated.</exception>
    public static async IAsyncEnumerable<(string Url, ReadOnlyMemory<byte>? Html)> ReadPagesAsync(
        Stream records,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        var chunk = new byte[ChunkBytes];
        while (ReadHead(records) is { } fields)
        {
            var left = long.TryParse(fields["Content-Length"], NumberStyles.None, CultureInfo.InvariantCulture, out var length)
                ? length
                : throw new InvalidDataException("a record has no length");
            var start = new ArraySegment<byte>(chunk, 0, (int)Math.Min(left, ChunkBytes));
            await records.ReadExactlyAsync(start, stop).ConfigureAwait(false);
            left -= start.Count;
            var isPage = fields["WARC-Type"] == "response" && start.AsSpan()[(start.AsSpan().IndexOf((byte)' ') + 1)..] is [(byte)'2', ..];
            var headers = isPage ? ArchivedBody.TakeHead(ref start) : null;
            ReadOnlyMemory<byte>? html = null;
            if (headers is not null && ContentType.IsHtml(ContentType.MediaTypeOf(headers["Content-Type"])) && left <= Limits.BodyBytesMax)
            {
                using var body = new MemoryStream();
                body.Write(start);
                await CopyAsync(records, body, left, chunk, stop).ConfigureAwait(false);
                html = await ArchivedBody.DecodeAsync(headers, body.ToArray()).ConfigureAwait(false);
            }
            else
            {
                await CopyAsync(records, Stream.Null, left, chunk, stop).ConfigureAwait(false);
            }

            if ((isPage || fields["WARC-Type"] == "revisit") && fields["WARC-Target-URI"] is { } url)
            {
                // WARC 1.0 has brackets around a URL.
                yield return (url.Trim('<', '>'), html);
            }
        }
    }

    /// <summary>Reads the header of the next record. Returns null at the end of the file.</summary>
    private static ResponseHeaders? ReadHead(Stream records)
    {
        var head = new StringBuilder();
        while (head.Length < 4 || !(head[^1] == '\n' && head[^2] == '\r' && head[^3] == '\n'))
        {
            var next = records.ReadByte();
            if (next < 0)
            {
                return head.Length == 0 ? null : throw new EndOfStreamException();
            }

            if (head.Length > 0 || next is not ('\r' or '\n'))
            {
                head.Append(head.Length < HeadBytesMax ? (char)next : throw new InvalidDataException("a record has no end of its head"));
            }
        }

        var bytes = new ArraySegment<byte>(Encoding.Latin1.GetBytes(head.ToString()));
        return bytes.AsSpan().StartsWith("WARC/"u8) ? ArchivedBody.TakeHead(ref bytes) : throw new InvalidDataException("it is no record");
    }

    private static async Task CopyAsync(Stream from, Stream to, long count, byte[] chunk, CancellationToken stop)
    {
        for (; count > 0; count -= chunk.Length)
        {
            var part = chunk.AsMemory(0, (int)Math.Min(count, chunk.Length));
            await from.ReadExactlyAsync(part, stop).ConfigureAwait(false);
            await to.WriteAsync(part, stop).ConfigureAwait(false);
        }
    }
}
