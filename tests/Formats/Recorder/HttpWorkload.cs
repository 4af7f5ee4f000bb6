using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Wetware.AspNetCore;
using Wetware.Core.Identity;
using Wetware.Host;

namespace Wetware.Formats;

/// <summary>Stores what only the HTTP API writes: the idempotency keys of requests that manage queues.</summary>
internal static class HttpWorkload
{
    public static async Task WriteAsync(WetwareNode node, WetwareOptions options, string prefix, CancellationToken limit)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddRoutingCore().AddSingleton(node);
        await using var app = builder.Build();
        app.MapWetware();
        await app.StartAsync(limit);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.DefaultRequestHeaders.Authorization = new("Bearer", TokenOf(options));
        foreach (var partitions in (int[])[1, 2])
        {
            var queue = $"{app.Urls.First()}/v1/queues/{prefix}-managed-{partitions}";
            await SendAsync(HttpMethod.Put, queue, $$"""{"partitions":{{partitions}}}""");
            await SendAsync(HttpMethod.Patch, queue, """{"attempts":3}""");
            await SendAsync(HttpMethod.Post, queue + "/messages", "purged");
            await SendAsync(HttpMethod.Post, queue + "/purge", "");
            await SendAsync(HttpMethod.Delete, queue, "");
        }

        async Task SendAsync(HttpMethod method, string url, string body)
        {
            using var request = new HttpRequestMessage(method, url) { Content = new StringContent(body) };
            request.Headers.Add("Idempotency-Key", $"{method} {url}");
            using var response = await http.SendAsync(request, limit);
            response.EnsureSuccessStatusCode();
        }
    }

    /// <summary>What <c>ww auth token</c> prints for the node's own key. The method for it is internal.</summary>
    private static string TokenOf(WetwareOptions options)
    {
        using var key = PeerKey.FromPem(File.ReadAllText(Path.Combine(options.DataFolder, "identity.pem")));
        var sign = typeof(BearerTokens).Assembly.GetType("Wetware.Host.Sessions.LoginToken")!.GetMethod("Sign")!;
        return (string)sign.Invoke(null, [key, options.Namespace, DateTimeOffset.UtcNow.AddHours(1)])!;
    }
}
