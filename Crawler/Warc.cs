using System.Globalization;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Wetware.Crawler.Urls;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler;

/// <summary>Writes records of WARC 1.1 (ISO 28500), each as one gzip member, and the lines of their CDXJ index.</summary>
internal static class Warc
{
    /// <summary>The warcinfo record with which a file begins.</summary>
    /// <param name="collection">The name of the crawl.</param>
    /// <param name="fileName">The name of the file; null for a stream.</param>
    /// <param name="date">When the file was begun.</param>
    public static byte[] Info(string collection, string? fileName, DateTimeOffset date)
    {
        var fields = Lines([("software", FetchSettings.Default.UserAgent), ("format", "WARC File Format 1.1"), ("isPartOf", collection)]);
        using var record = new MemoryStream();
        Write(
            record,
            "warcinfo",
            "application/warc-fields",
            [("WARC-Date", Date((ulong)date.ToUnixTimeMilliseconds())), ("WARC-Filename", fileName)],
            Encoding.UTF8.GetBytes(fields)
        );
        return record.ToArray();
    }

    /// <summary>
    /// The line in a CDXJ index for a response that starts at an offset of a file. The caller must sort the lines of an index in ordinal
    /// (byte) order.
    /// </summary>
    public static string IndexLine(ArchivedResponse response, string fileName, long offset)
    {
        var fields = new JsonObject
        {
            ["url"] = response.Url,
            ["mime"] = response.MediaType,
            ["status"] = Number(response.Status),
            ["digest"] = response.Digest.Length > 0 ? response.Digest : "-",
            ["length"] = Number(response.ResponseLength),
            ["offset"] = Number(offset),
            ["filename"] = fileName,
        };
        var key = CanonicalUrl.TryParse(response.Url, out var url) ? Surt.Of(url) : "-";
        return $"{key} {Date(response.FetchedAt, "yyyyMMddHHmmss")} {fields.ToJsonString()}";
    }

    /// <summary>
    /// Writes a record, and returns its id. The id is a hash of the record's headers, so that no random numbers are needed.
    /// </summary>
    internal static string Write(
        MemoryStream output,
        string type,
        string contentType,
        (string, string?)[] fields,
        ReadOnlySpan<byte> block,
        ReadOnlySpan<byte> payload = default
    )
    {
        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        digest.AppendData(block);
        digest.AppendData(payload);
        var head = Lines([
            ("WARC-Type", type),
            .. fields,
            ("WARC-Block-Digest", Digest(digest.GetHashAndReset())),
            ("Content-Type", contentType),
            ("Content-Length", Number(block.Length + payload.Length)),
        ]);

        // A UUID of version 8 (RFC 9562, appendix B.2).
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(head));
        (hash[6], hash[8]) = ((byte)((hash[6] & 0x0F) | 0x80), (byte)((hash[8] & 0x3F) | 0x80));
        var id = $"<urn:uuid:{new Guid(hash.AsSpan(0, 16), bigEndian: true)}>";
        using (var gzip = new GZipStream(output, payload.IsEmpty ? CompressionLevel.Fastest : CompressionLevel.Optimal, leaveOpen: true))
        {
            gzip.Write(Encoding.UTF8.GetBytes($"WARC/1.1\r\nWARC-Record-ID: {id}\r\n{head}\r\n"));
            gzip.Write(block);
            gzip.Write(payload);
            gzip.Write("\r\n\r\n"u8);
        }

        return id;
    }

    /// <summary>Formats a header line for each field that has a value. A value cannot inject a line break.</summary>
    internal static string Lines(IEnumerable<(string Name, string? Value)> fields) =>
        string.Concat(
            fields.Where(one => one.Value is not null).Select(one => $"{one.Name}: {one.Value!.Replace('\r', ' ').Replace('\n', ' ')}\r\n")
        );

    internal static string Digest(ReadOnlySpan<byte> hash) => "sha256:" + Convert.ToHexStringLower(hash);

    internal static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);

    internal static string Date(ulong milliseconds, string format = "yyyy-MM-dd'T'HH:mm:ss.fff'Z'") =>
        DateTimeOffset.FromUnixTimeMilliseconds((long)milliseconds).ToString(format, CultureInfo.InvariantCulture);
}
