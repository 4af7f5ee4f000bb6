using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Wetware.AspNetCore.Requests;

/// <summary>
/// Checks the headers that change the meaning of a request. Ignoring such a header would do something other than what the client has asked
/// for.
/// </summary>
internal static class RequestHeaders
{
    private static readonly string[] s_methods = ["X-HTTP-Method-Override", "X-HTTP-Method", "X-Method-Override"];
    private static readonly string[] s_keys = ["Idempotency-Key", "X-Idempotency-Key"];
    private static readonly string[] s_parts = [HeaderNames.ContentRange, HeaderNames.Range, HeaderNames.IfRange];
    private static readonly string[] s_digests = ["Content-Digest", "Repr-Digest", "Digest", HeaderNames.ContentMD5];

    /// <summary>
    /// Refuses headers that the route cannot honour. A read may ignore <c>Range</c> and <c>If-Modified-Since</c>, because status 200 says
    /// that the response is complete.
    /// </summary>
    /// <exception cref="BadHttpRequestException">The route cannot honour a header.</exception>
    public static void RefuseUnsupported(HttpRequest request, bool hasEntityTags)
    {
        var headers = request.Headers;
        var isRead = HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method);
        var hasCondition = isRead
            ? (headers.IfMatch.Count > 0 && headers.IfMatch != "*") || headers.IfNoneMatch == "*"
            : headers.IfMatch.Count + headers.IfNoneMatch.Count > 0;
        if (hasCondition && !hasEntityTags)
        {
            throw new BadHttpRequestException("only a key takes If-Match and If-None-Match; in a transaction, use 'expect'");
        }

        // If-Match takes precedence over If-Unmodified-Since (RFC 9110, section 13.1.4).
        if (headers.IfUnmodifiedSince.Count > 0 && headers.IfMatch.Count == 0)
        {
            throw new BadHttpRequestException("If-Unmodified-Since is not supported; send the ETag of a key as If-Match");
        }

        if (!isRead && Array.Find(s_parts, headers.ContainsKey) is { } part)
        {
            throw new BadHttpRequestException($"{part} is not supported: a write replaces or removes a whole value");
        }

        if (Array.Find(s_methods, name => !IsAbsentOr(headers[name], request.Method)) is { } other)
        {
            throw new BadHttpRequestException($"{other} is not supported; send the method itself");
        }

        if (!IsAbsentOr(headers.Expect, "100-continue"))
        {
            throw new BadHttpRequestException("Expect can only be 100-continue", StatusCodes.Status417ExpectationFailed);
        }

        if (!IsAbsentOr(headers.TransferEncoding, "chunked"))
        {
            throw new BadHttpRequestException("Transfer-Encoding can only be chunked", StatusCodes.Status501NotImplemented);
        }

        if (!IsAbsentOr(headers.ContentEncoding, "identity"))
        {
            throw new BadHttpRequestException("the body must have no Content-Encoding", StatusCodes.Status415UnsupportedMediaType);
        }
    }

    /// <summary>
    /// Refuses an idempotency key on a route that does not deduplicate. The client would wrongly assume that a retry is safe.
    /// </summary>
    /// <exception cref="BadHttpRequestException">A write has an idempotency key.</exception>
    public static void RefuseIdempotencyKey(HttpRequest request)
    {
        if (!HttpMethods.IsGet(request.Method) && Array.Find(s_keys, request.Headers.ContainsKey) is { } key)
        {
            throw new BadHttpRequestException($"only the routes under /v1 take an {key}; here, a repeated request runs again");
        }
    }

    /// <summary>Checks a body against its digests (RFC 9530, and its predecessors).</summary>
    /// <exception cref="BadHttpRequestException">A digest does not match, or a header has no known algorithm.</exception>
    public static void VerifyDigests(HttpRequest request, ReadOnlySpan<byte> body)
    {
        foreach (var name in s_digests)
        {
            if (request.Headers.TryGetValue(name, out var value))
            {
                VerifyDigest(name, name == HeaderNames.ContentMD5 ? $"md5={value}" : value.ToString(), body);
            }
        }
    }

    /// <exception cref="BadHttpRequestException">The body declares a charset other than UTF-8, and is not plain ASCII.</exception>
    public static void RequireUtf8(HttpRequest request, ReadOnlySpan<byte> body)
    {
        if (
            !Ascii.IsValid(body)
            && MediaTypeHeaderValue.TryParse(request.ContentType, out var type)
            && HeaderUtilities.RemoveQuotes(type.Charset).Value?.ToUpperInvariant() is not (null or "UTF-8" or "UTF8")
        )
        {
            throw new BadHttpRequestException("the charset of a JSON body must be UTF-8", StatusCodes.Status415UnsupportedMediaType);
        }
    }

    private static void VerifyDigest(string name, string list, ReadOnlySpan<byte> body)
    {
        // Each hash is computed only once, because a header can repeat an algorithm any number of times.
        var actual = new Dictionary<HashAlgorithmName, string>();
        foreach (var member in list.Split(',', StringSplitOptions.TrimEntries))
        {
            if (member.Split('=', 2) is not [var label, var digest] || AlgorithmOf(label) is not { } algorithm)
            {
                continue;
            }

            if (!actual.TryGetValue(algorithm, out var hash))
            {
                actual[algorithm] = hash = Convert.ToBase64String(CryptographicOperations.HashData(algorithm, body)).TrimEnd('=');
            }

            if (digest.Split(';')[0].Trim(':', '=') != hash)
            {
                throw new BadHttpRequestException($"the body does not match its {name}");
            }
        }

        if (actual.Count == 0)
        {
            throw new BadHttpRequestException($"{name} must have sha-256, sha-512 or md5");
        }
    }

    private static HashAlgorithmName? AlgorithmOf(string label) =>
        label.ToUpperInvariant() switch
        {
            "SHA-256" => HashAlgorithmName.SHA256,
            "SHA-512" => HashAlgorithmName.SHA512,
            "MD5" => HashAlgorithmName.MD5,
            _ => null,
        };

    private static bool IsAbsentOr(string? value, string expected) =>
        string.IsNullOrEmpty(value) || value.Equals(expected, StringComparison.OrdinalIgnoreCase);
}
