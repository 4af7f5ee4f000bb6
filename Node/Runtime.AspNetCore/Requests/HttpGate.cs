using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Host.Startup;
using Wetware.Protocol.Crawls;

namespace Wetware.AspNetCore.Requests;

/// <summary>
/// Decides who has sent a request. There are no cookies, so a browser never sends a token by itself. A request without a token is trusted
/// only because it can reach the port, so the gate refuses such requests if a foreign web page has caused them. Safe for concurrent use.
/// </summary>
/// <param name="options">Which requests without a token are served.</param>
/// <param name="current">Returns the node; null while there is none.</param>
internal sealed class HttpGate(WetwareEndpointOptions options, Func<ServedNode?> current)
{
    private const string LoginNeeded =
        "in a closed cluster, this needs a token from every address ('ww auth token'); "
        + "--http-anonymous-dashboard, or AllowAnonymousDashboard in an application, serves it without one";

    private const string PlainText =
        "a token would cross the network unencrypted, so only the probes are served here; use HTTPS, or declare a TLS proxy or a "
        + "protected network with --http-trusted-network, or TrustedNetwork in an application";

    private readonly string[] _hosts = [.. options.Hosts, "localhost"];

    // Caches verified tokens, because checking a signature costs more than publishing a message. The account's admission to the
    // cluster and its rights are still checked on each request.
    private readonly LruCache<string, LoginToken> _verified = new(HttpLimits.TokenCharsMax);
    private readonly Lock _lock = new();
    private HttpMemory? _memory;

    public static bool IsCrawl(HttpRequest request) =>
        request.Headers.ContainsKey(CrawlMark.Header)
        || request.Headers.UserAgent.ToString().StartsWith("wetware/", StringComparison.OrdinalIgnoreCase);

    /// <summary>Waits for a login. If the cluster refuses the account, the request fails with status 401, as without a token.</summary>
    public static async ValueTask<T> LogInAsync<T>(Task<T> login)
    {
        try
        {
            return await login;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Denied)
        {
            throw Unauthorized(failure.Message);
        }
    }

    /// <summary>
    /// Tells the web server that a request is authorized, and sets the maximum size of its body. <c>bodyBytesMax</c> is null if the calling
    /// code checks the size itself.
    /// </summary>
    public static void Begin(HttpContext context, long? bodyBytesMax)
    {
        context.Features.Get<IKeepConnectionFeature>()?.Keep(context.Response);
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } body)
        {
            body.MaxRequestBodySize = bodyBytesMax;
        }
    }

    /// <summary>The memory of all requests. The first one creates it, because the node need not run yet when the routes are mapped.</summary>
    public HttpMemory MemoryOf(NodeRun run)
    {
        if (Volatile.Read(ref _memory) is null)
        {
            Interlocked.CompareExchange(ref _memory, new(run.Options.Budget), null);
        }

        return _memory!;
    }

    /// <summary>Authenticates a request. Returns the node that serves it, and its token, which is null for an anonymous request.</summary>
    /// <exception cref="BadHttpRequestException">The request is refused.</exception>
    /// <exception cref="WetwareException">The node does not run.</exception>
    public (ServedNode Served, NodeRun Run, LoginToken? Token) Admit(HttpContext context, RouteKind kind)
    {
        if (IsCrawl(context.Request))
        {
            throw Forbidden("a crawl cannot read the data of a node");
        }

        if (current() is not { Node.Running: { } run } served)
        {
            throw new WetwareException(FailureReason.Unavailable, "the node is starting or stopping");
        }

        var header = context.Request.Headers.Authorization.ToString();
        var hasToken = header.StartsWith("Bearer ", StringComparison.OrdinalIgnoreCase);
        if (IsAnonymous(run, kind) && (kind != RouteKind.Status || !hasToken || IsAnonymous(run, RouteKind.Data)))
        {
            RefuseOtherSites(context.Request);
            return (served, run, null);
        }

        if (!options.TrustedNetwork && !context.Request.IsHttps && !Loopback.StaysOnHost(context.Connection))
        {
            // Refuse a request without a token too, so that nobody is asked to send one.
            throw Forbidden(PlainText);
        }

        if (options.AllowAnonymous && kind == RouteKind.Data && !hasToken)
        {
            throw Unauthorized(LoginNeeded);
        }

        return run.Services.IsOpen
            ? throw Unauthorized("an open cluster accepts every key, so a token proves nothing; close the cluster, or set AllowAnonymous")
            : (served, run, ReadToken(header, run.Options.Namespace, run.Options.Time));
    }

    /// <summary>
    /// Whether a request without a token is served. The client's address is never considered: a local proxy need not add a forwarding
    /// header, so a request from localhost can come from anyone.
    /// </summary>
    private bool IsAnonymous(NodeRun run, RouteKind kind) =>
        (options.AllowAnonymousDashboard && kind != RouteKind.Api)
        || (options.AllowAnonymous && (run.Services.AllowsAnonymous || kind == RouteKind.Status));

    private LoginToken ReadToken(string header, string ns, TimeProvider time)
    {
        lock (_lock)
        {
            if (_verified.TryGet(header, out var known) && known.End > time.GetUtcNow())
            {
                return known;
            }
        }

        try
        {
            var token = LoginToken.Read(header, ns, time);
            lock (_lock)
            {
                _verified.Set(header, token, header.Length);
            }

            return token;
        }
        catch (WetwareException invalid)
        {
            throw Unauthorized(invalid.Message);
        }
    }

    private void RefuseOtherSites(HttpRequest request)
    {
        // DNS rebinding: an attacker's name can resolve to this address, and then the attacker's page has the same origin.
        var host = request.Host.Host;
        if (!IPAddress.TryParse(host, out _) && !_hosts.Contains(host, StringComparer.OrdinalIgnoreCase))
        {
            throw Forbidden($"this node does not serve the name '{host}'; use its IP address, or add the name with --http-host or Hosts");
        }

        // Request forgery: browsers send Origin with everything but GET and HEAD, which change nothing.
        var origin = request.Headers.Origin.ToString();
        var isOwn = origin.Length == 0 || origin == $"http://{request.Host}" || origin == $"https://{request.Host}";
        if (!isOwn || request.Headers["Sec-Fetch-Site"].ToString() is not ("" or "same-origin" or "none"))
        {
            throw Forbidden("requests from other web sites are refused");
        }
    }

    private static BadHttpRequestException Unauthorized(string why) => new(why, StatusCodes.Status401Unauthorized);

    private static BadHttpRequestException Forbidden(string why) => new(why, StatusCodes.Status403Forbidden);
}
