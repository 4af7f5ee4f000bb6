using System.IO.Compression;
using System.Text;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Fetch;

/// <summary>Reads a body back from the archive of a crawl.</summary>
internal static class ArchivedBody
{
    /// <summary>The body of a response without its content codings; null if it was truncated, or cannot be decoded.</summary>
    public static async Task<ReadOnlyMemory<byte>?> ReadAsync(ArchivedResponse response, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(response);
        using var member = new GZipStream(
            new ReadOnlyMemoryStream(response.Records[..response.ResponseLength]),
            CompressionMode.Decompress
        );
        var record = await Body.ReadAsync(member, null, 2 * Limits.BodyBytesMax, null, cancellationToken).ConfigureAwait(false);
        var rest = record.Bytes;
        var (fields, headers) = (TakeHead(ref rest), TakeHead(ref rest));
        if (record.IsCut || fields["WARC-Truncated"] is not null || rest.Count < "\r\n\r\n".Length)
        {
            return null;
        }

        return await DecodeAsync(headers, rest[..^"\r\n\r\n".Length]).ConfigureAwait(false);
    }

    /// <summary>A stored body without the codings that its headers name; null if it cannot be decoded.</summary>
    internal static async Task<ReadOnlyMemory<byte>?> DecodeAsync(ResponseHeaders headers, ArraySegment<byte> stored)
    {
        var codings = $"{headers.Joined("Content-Encoding")},{headers.Joined("X-Crawler-Transfer-Encoding")}";
        var body = await new Body(stored, IsCut: false)
            .DecodeAsync(codings.Replace("chunked", "", StringComparison.OrdinalIgnoreCase), Limits.BodyBytesMax, null)
            .ConfigureAwait(false);
        return body is { IsCut: false } whole ? (ReadOnlyMemory<byte>?)whole.Bytes : default;
    }

    internal static ResponseHeaders TakeHead(ref ArraySegment<byte> bytes)
    {
        var length = bytes.AsSpan().IndexOf("\r\n\r\n"u8) is >= 0 and var end ? end + "\r\n\r\n".Length : bytes.Count;
        var lines = Encoding.Latin1.GetString(bytes[..length]).Split("\r\n").Select(static line => line.Split(": ", 2));
        bytes = bytes[length..];
        return new([.. lines.Select(static line => (line[0], line[^1]))]);
    }
}
