using System.Net;
using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.Core;

namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>
/// Reads names from the path as the client has sent it. The web server decodes everything but the slash and removes dot segments, so its
/// result can be the same for different names.
/// </summary>
internal static class PathNames
{
    /// <exception cref="WetwareException">The name is empty or ambiguous.</exception>
    public static string Read(HttpContext context, string pattern, string name)
    {
        var routed = Values.Name(context.Request.RouteValues[name] as string ?? "", name);
        var path = context.Features.Get<IHttpRequestFeature>()?.RawTarget?.Split('?', 2)[0] ?? "";
        if (!path.Contains('%', StringComparison.Ordinal) && !path.Contains("/.", StringComparison.Ordinal))
        {
            // The raw path has no escapes or dot segments, or there is no raw path, as with a test server. So use the routed value.
            return WithSlashes(routed);
        }

        // Segments are counted from the end, because the routes can have a prefix.
        var after = pattern.Split('/').SkipWhile(part => part != $"{{{name}}}").Count() - 1;
        var segments = Array.ConvertAll((after < 0 ? path : path.TrimEnd('/')).Split('/'), Decode);
        var exact = string.Join('/', segments.SkipLast(after).TakeLast(routed.AsSpan().Count('/') + 1));
        return !Array.Exists(segments, static segment => segment is "." or "..") && WithSlashes(exact) == WithSlashes(routed)
            ? exact
            : throw Values.Invalid("the path is ambiguous; write the slashes around '.' and '..' in a name as %2F");
    }

    /// <summary>
    /// Rejects a query string with percent-escapes that are not valid UTF-8. The web server leaves those undecoded, so %E9 and %25E9 would
    /// give the same value.
    /// </summary>
    /// <exception cref="WetwareException">The query has such an escape.</exception>
    public static void CheckQuery(HttpRequest request)
    {
        if (request.QueryString.Value is { } query && query.Contains('%', StringComparison.Ordinal))
        {
            _ = Decode(query);
        }
    }

    private static string WithSlashes(string text) => text.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase);

    private static string Decode(string segment)
    {
        var encoded = Encoding.UTF8.GetBytes(segment.Replace("+", "%2B", StringComparison.Ordinal));
        var bytes = WebUtility.UrlDecodeToBytes(encoded, 0, encoded.Length);
        return Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : throw Values.Invalid("the URL must be percent-encoded UTF-8");
    }
}
