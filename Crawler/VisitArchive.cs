using System.Security.Cryptography;
using System.Text;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler;

/// <summary>Turns the responses of a visit into WARC records.</summary>
internal static class VisitArchive
{
    /// <summary>
    /// Encodes the responses of a visit as messages for the archive's queue. <c>Messages</c> go into the command that stores the visit's
    /// result. <c>Early</c> has the parts of the responses that must be stored before that command: those that are too large for one
    /// command, and all responses of any partition (shard) of the crawl but the first.
    /// </summary>
    public static (List<byte[]> Messages, List<List<byte[]>> Early) Of(LeasedUrl leased, Visit visit)
    {
        var (messages, early) = (new List<byte[]>(), new List<List<byte[]>>());
        foreach (var response in visit.Exchanges.Select(exchange => Archive(leased.Task, visit, exchange)))
        {
            if (leased.Partition > 0 || response.Records.Length > Limits.ArchiveBytesMax)
            {
                early.Add(ArchiveCodec.Encode(response, isEarly: true));
            }
            else
            {
                Invariant.Check(early.Count == 0);
                messages.AddRange(ArchiveCodec.Encode(response, isEarly: false));
            }
        }

        return (messages, early);
    }

    private static ArchivedResponse Archive(UrlTask task, Visit visit, Exchange exchange)
    {
        var url = exchange.Url;
        var earlier = exchange.Status == 304 ? PageVersion.Parse(task.Validators, url.Text) : null;
        var digest = earlier is null ? Warc.Digest(SHA256.HashData(exchange.Body.Span)) : "";
        (string, string?)[] common = [("WARC-Target-URI", url.Text), ("WARC-Date", Warc.Date(visit.FetchedAt))];
        (string, string?)[] own = earlier is null
            ? [("WARC-Payload-Digest", digest), ("WARC-Truncated", exchange.IsCut ? "length" : null)]
            :
            [
                ("WARC-Profile", "http://netpreserve.org/warc/1.1/revisit/server-not-modified"),
                ("WARC-Refers-To-Target-URI", url.Text),
                ("WARC-Refers-To-Date", Warc.Date(earlier.FetchedAt)),
            ];
        using var records = new MemoryStream();
        var id = Warc.Write(
            records,
            earlier is null ? "response" : "revisit",
            "application/http; msgtype=response",
            [.. common, .. own, ("WARC-Protocol", exchange.Version.Major == 2 ? "h2" : $"http/{exchange.Version}")],
            // A revisit record gets no HTTP status line or headers. Replay tools would serve them, and the 304 would show as an empty page.
            earlier is null
                ? Encoding.Latin1.GetBytes(HeadOf(exchange))
                : [],
            earlier is null ? exchange.Body.Span : []
        );
        var responseLength = (int)records.Length;
        common = [.. common, ("WARC-Concurrent-To", id)];
        var asked = $"GET {url.PathAndQuery} HTTP/1.1\r\n{Warc.Lines([("Host", url.Authority), .. exchange.Request])}\r\n";
        var via =
            !url.Equals(task.Url) ? task.Url.Text
            : task.Referrer.Length > 0 ? task.Referrer
            : null;
        var facts = Warc.Lines([("via", via), ("depth", Warc.Number(task.Depth)), ("fetchTimeMs", Warc.Number(visit.ElapsedMilliseconds))]);
        Warc.Write(records, "request", "application/http; msgtype=request", common, Encoding.Latin1.GetBytes(asked));
        Warc.Write(records, "metadata", "application/warc-fields", common, Encoding.UTF8.GetBytes(facts));
        var type = earlier is null ? ContentType.MediaTypeOf(exchange.Headers.Joined("Content-Type")) : "warc/revisit";
        return new ArchivedResponse(
            url.Text,
            visit.FetchedAt,
            exchange.Status,
            type,
            digest,
            records.GetBuffer().AsMemory(0, (int)records.Length),
            responseLength
        );
    }

    /// <summary>
    /// The response's status line and headers in the syntax of HTTP/1. Headers that do not describe the stored body are renamed, as Common
    /// Crawl does.
    /// </summary>
    private static string HeadOf(Exchange exchange)
    {
        var lines = exchange.Headers.Lines.Select(line =>
            (
                line.Name == "Transfer-Encoding" || (line.Name == "Content-Length" && exchange.IsCut)
                    ? "X-Crawler-" + line.Name
                    : line.Name,
                (string?)line.Value
            )
        );
        var version = exchange.Version is { Major: 1, Minor: 0 } ? "1.0" : "1.1";
        return $"HTTP/{version} {Warc.Number(exchange.Status)} {exchange.Reason}\r\n{Warc.Lines(lines)}\r\n";
    }
}
