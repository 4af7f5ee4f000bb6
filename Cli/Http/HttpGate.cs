using System.Net;
using Microsoft.AspNetCore.Http;
using Wetware.Core;
using Wetware.Host;
using Wetware.Host.Sessions;

namespace Wetware.Cli.Http;

/// <summary>
/// Decides which rights a request has. There are no cookies, so a browser never sends a token by itself. A request without a token has
/// its rights only from its place in the network, so the gate refuses those that a foreign web page has caused.
/// </summary>
internal sealed class HttpGate(HttpSettings settings, Func<WetwareNode?> current)
{
    /// <summary>Admits a request. The caller must dispose the result.</summary>
    /// <exception cref="BadHttpRequestException">It is refused.</exception>
    /// <exception cref="WetwareException">The node does not run, or does not accept the account.</exception>
    public async Task<HttpCall> AdmitAsync(HttpContext context)
    {
        var token = ReadToken(context.Request);
        if (token is null)
        {
            RefuseStrangers(context.Request);
        }

        var node = current() ?? throw new WetwareException(FailureReason.Unavailable, "the node is starting");
        if (token is null)
        {
            return new HttpCall(context, node, null, null, TimeSpan.MaxValue);
        }

        try
        {
            var (held, rights) = await node.LogInAsync(token.Account, token.Certificate);
            return new HttpCall(context, node, held, rights, token.End - DateTimeOffset.UtcNow);
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Denied)
        {
            throw Unauthorized(failure.Message);
        }
    }

    private LoginToken? ReadToken(HttpRequest request)
    {
        var header = request.Headers.Authorization.ToString();
        if (!settings.NeedsLogin)
        {
            // In an open cluster, a foreign page could sign a token with any key. So a token must not replace the other checks.
            return null;
        }

        try
        {
            return LoginToken.Read(header, settings.Namespace);
        }
        catch (WetwareException invalid)
        {
            throw Unauthorized(invalid.Message);
        }
    }

    private void RefuseStrangers(HttpRequest request)
    {
        // DNS rebinding: an attacker's name can resolve to this address, and then the attacker's page has the same origin.
        var host = request.Host.Host;
        if (!IPAddress.TryParse(host, out _) && !settings.Hosts.Append("localhost").Contains(host, StringComparer.OrdinalIgnoreCase))
        {
            throw Forbidden($"this node does not serve the name '{host}'; use its IP address, or start it with --http-host");
        }

        // Request forgery: browsers send Origin with everything but GET and HEAD, which change nothing.
        var origin = request.Headers.Origin.ToString();
        var isOwn = origin.Length == 0 || origin == $"http://{request.Host}" || origin == $"https://{request.Host}";
        if (!isOwn || request.Headers["Sec-Fetch-Site"].ToString() is not ("" or "same-origin" or "none"))
        {
            throw Forbidden("requests from other web sites are refused");
        }

        if (request.Headers.UserAgent.ToString().StartsWith("wetware/", StringComparison.OrdinalIgnoreCase))
        {
            throw Forbidden("a crawl cannot read the data of a node");
        }
    }

    private static BadHttpRequestException Unauthorized(string why) => new(why, StatusCodes.Status401Unauthorized);

    private static BadHttpRequestException Forbidden(string why) => new(why, StatusCodes.Status403Forbidden);
}
