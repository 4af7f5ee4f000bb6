using System.Globalization;
using System.Net.Http.Headers;
using Wetware.Core;
using Wetware.Crawler.Urls;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Fetch;

/// <summary>Reads the headers of a response, and its body if the crawl's settings require it.</summary>
internal sealed class ResponseReader(FetchSettings settings, SiteAccess access, TimeProvider time)
{
    public async ValueTask<FetchResponse> ReadAsync(FetchRequest request, HttpResponseMessage message, CancellationToken cancellationToken)
    {
        var head = ReadHead(message);
        request.Permit?.Visit?.HasAnswer = true;
        var (isSuccess, archives) = (message.IsSuccessStatusCode, settings.Archive && !request.IsRobots);
        if (head.Problem != FetchProblem.None || head.Status < 200 || request.SkipsBody || (!isSuccess && !archives))
        {
            return head;
        }

        var type = ContentType.MediaTypeOf(head.ContentType);
        if (isSuccess && !request.IsRobots && !MayBeSitemapFile(request, type) && !IsWanted(request, type))
        {
            return head with { Problem = FetchProblem.ContentTypeUnwanted };
        }

        var stream = await message.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        var sent = isSuccess
            ? await Body.ReadAsync(stream, message.Content.Headers.ContentLength, BytesMaxOf(request), request.Permit, cancellationToken)
                .ConfigureAwait(false)
            : await ReadErrorBodyAsync(stream, cancellationToken).ConfigureAwait(false);
        sent = sent with { IsCut = sent.IsCut || (head.Status == 206 && message.Content.Headers.ContentRange?.Length != sent.Bytes.Count) };
        head = archives ? head with { Exchange = ExchangeOf(request.Url, message, head, sent) } : head;
        var response = isSuccess ? await DecodeAsync(request, head, type, sent).ConfigureAwait(false) : head;
        var mayBeCut = isSuccess && !request.IsRobots && ContentType.IsHtml(type) && EndsWithConnection(message);
        return mayBeCut && HtmlEnd.IsMissing(response.Body.Span) ? response with { IsCut = true } : response;
    }

    /// <summary>Whether nothing but the end of its connection marks the end of a body (RFC 9112, section 6.3).</summary>
    private static bool EndsWithConnection(HttpResponseMessage message) =>
        message is { Version.Major: 1, Content.Headers: { ContentLength: null, ContentEncoding.Count: 0 } }
        && message.Headers.TransferEncodingChunked != true;

    /// <summary>
    /// Reads the body of a redirect or an error, which only the archive needs. If the body is truncated or stalls, the response is still
    /// valid.
    /// </summary>
    private async Task<Body> ReadErrorBodyAsync(Stream stream, CancellationToken cancellationToken)
    {
        var (buffer, count) = (new byte[Limits.ErrorBodyBytesMax + 1], 0);
        using var deadline = new FetchDeadline(settings.Timeout / Limits.ErrorBodyTimeoutDivisor, time, cancellationToken);
        try
        {
            while (
                count < buffer.Length
                && await stream.ReadAsync(buffer.AsMemory(count), deadline.Token).ConfigureAwait(false) is > 0 and var read
            )
            {
                count += read;
            }

            return new Body(buffer[..Math.Min(count, Limits.ErrorBodyBytesMax)], IsCut: count == buffer.Length);
        }
        catch (Exception failure)
            when (failure is IOException or HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested
            )
        {
            return new Body(buffer[..count], IsCut: true);
        }
    }

    /// <summary>
    /// Builds the exchange for the archive, without passwords, the headers that the user has configured, and the cookies of a login.
    /// </summary>
    private Exchange ExchangeOf(CanonicalUrl url, HttpResponseMessage message, FetchResponse head, Body sent)
    {
        var asked =
            from line in message.RequestMessage!.Headers.NonValidated
            where !access.IsSecret(line.Key)
            select (line.Key, line.Value.ToString());
        var headers = new ResponseHeaders([.. head.Headers.Lines.Where(line => !access.IsSecret(line.Name))]);
        return new Exchange(url, [.. asked], message.Version, head.Status, message.ReasonPhrase, headers, sent.Bytes, sent.IsCut);
    }

    /// <summary>
    /// The size limit for a body. A robots.txt gets one more byte, so that its parser can see that the last line is incomplete.
    /// </summary>
    private int BytesMaxOf(FetchRequest request) =>
        request.IsRobots ? Limits.RobotsBytesMax + 1
        : request.IsSitemap ? Math.Max(Limits.SitemapBytesMax, settings.BodyBytesMax)
        : settings.BodyBytesMax;

    private static async ValueTask<Body?> UnpackAsync(FetchResponse head, Body sent, bool mayBePacked, int most, BodyPermit? permit = null)
    {
        // .NET's HTTP client undoes only the transfer coding "chunked" (RFC 9112, section 7).
        var transfer = head.Headers.Joined("Transfer-Encoding").Replace("chunked", "", StringComparison.OrdinalIgnoreCase);
        var decoded = await sent.DecodeAsync($"{head.Headers.Joined("Content-Encoding")},{transfer}", most, permit).ConfigureAwait(false);
        return mayBePacked && decoded is { IsGzip: true } file
            ? await file.DecodeAsync("gzip", most, permit).ConfigureAwait(false)
            : decoded;
    }

    private async ValueTask<FetchResponse> DecodeAsync(FetchRequest request, FetchResponse head, string type, Body sent)
    {
        var (most, isSitemap) = (BytesMaxOf(request), !request.IsRobots && MayBeSitemapFile(request, type));

        // No text starts with the gzip signature. If a text body does, the server has omitted the coding header or compressed twice, so it
        // is unpacked.
        var mayBePacked = isSitemap || request.IsRobots || type.StartsWith("text/", StringComparison.Ordinal) || ContentType.IsXml(type);
        await (request.Permit?.HoldAsync(isLarge: false) ?? Task.CompletedTask).ConfigureAwait(false);
        var decoded = await UnpackAsync(head, sent, mayBePacked, Math.Min(most, Limits.SmallBodyBytesMax)).ConfigureAwait(false);
        if (most > Limits.SmallBodyBytesMax && (decoded?.IsCut == true || sent.Bytes.Count > Limits.SmallBodyBytesMax))
        {
            await (request.Permit?.HoldAsync(isLarge: true) ?? Task.CompletedTask).ConfigureAwait(false);
            decoded = await UnpackAsync(head, sent, mayBePacked, most, request.Permit).ConfigureAwait(false);
        }

        // A truncated robots.txt counts as broken, because it may have lost the rule that matters.
        if (decoded is not { } body || (request.IsRobots && body.IsCut && !sent.IsCut && body.Bytes.Count < most))
        {
            return head with { Problem = FetchProblem.CodingBroken };
        }

        Invariant.Check(body.Bytes.Count <= most);
        head = isSitemap && !ContentType.IsXml(type) ? head with { ContentType = ContentType.Sniff(null, body.Bytes) } : head;
        type = isSitemap || type.Length == 0 ? ContentType.Sniff(head.ContentType, body.Bytes, head.Headers.ForbidsSniffing) : type;
        return request.IsRobots || IsWanted(request, type)
            ? head with
            {
                Body = body.Bytes,
                IsCut = body.IsCut,
            }
            : head with
            {
                Problem = FetchProblem.ContentTypeUnwanted,
            };
    }

    /// <summary>
    /// Whether a response may be a compressed sitemap. Only its name, or its being listed as a sitemap, tells it from other gzip files.
    /// </summary>
    private static bool MayBeSitemapFile(FetchRequest request, string type) =>
        IsSitemapName(request.Url, type)
        || (request.IsSitemap && !type.StartsWith("text/", StringComparison.Ordinal) && !ContentType.IsXml(type));

    private static bool IsSitemapName(CanonicalUrl url, string type) =>
        url.Path.EndsWith(".xml.gz")
        || url.Path.EndsWith(".txt.gz")
        || (
            (url.Path.EndsWith(".gz") || type is "application/gzip" or "application/x-gzip" or "application/octet-stream")
            && url.PathAndQuery.Contains("sitemap", StringComparison.OrdinalIgnoreCase)
        );

    private bool IsWanted(FetchRequest request, string type) =>
        type.Length == 0
        || settings.Wants(type)
        || (settings.Sitemaps && type is "text/plain" or "text/xml" or "application/xml")
        || request.IsSitemap;

    private FetchResponse ReadHead(HttpResponseMessage message)
    {
        var lines = new List<(string, string)>(8);
        foreach (var (name, values) in message.Headers.NonValidated.Concat(message.Content.Headers.NonValidated))
        {
            foreach (var value in values)
            {
                lines.Add((name, value));
            }
        }

        // A 429 or 503 is accepted even with too many headers, so that the server's request to slow down is obeyed.
        var headers = new ResponseHeaders(lines);
        return lines.Count > Limits.HeadersMax && (int)message.StatusCode is not (429 or 503)
            ? new FetchResponse { Status = (int)message.StatusCode, Problem = FetchProblem.TooLarge }
            : new FetchResponse
            {
                Status = (int)message.StatusCode,
                Headers = headers,
                Location = headers["Location"] is { } location ? Percent.EncodeOctets(location) : null,
                ContentType = headers.Joined("Content-Type"),
                RetryAfterMilliseconds = RetryAfter(headers["Retry-After"], message.Headers),
            };
    }

    /// <summary>
    /// Parses Retry-After. A date is taken relative to the response's Date header, because the server's clock may be wrong.
    /// </summary>
    private ulong RetryAfter(string? text, HttpResponseHeaders headers)
    {
        // A proxy can join two such headers with a comma.
        if (double.TryParse(text?.Split(',')[0], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds))
        {
            return ulong.CreateSaturating(seconds * 1000);
        }

        var wait = headers.RetryAfter is { Date: { } date } ? date - (headers.Date ?? time.GetUtcNow()) : headers.RetryAfter?.Delta;
        return wait > TimeSpan.Zero ? (ulong)wait.Value.TotalMilliseconds : 0;
    }
}
