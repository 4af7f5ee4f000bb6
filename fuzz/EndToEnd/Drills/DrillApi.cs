using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Wetware.AspNetCore;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>The HTTP API on the nodes of a drill, and its client.</summary>
internal sealed class DrillApi : IDisposable
{
    private readonly HttpClient _http = new();

    /// <summary>Serves the API until the process of the node ends.</summary>
    public static Task ServeAsync(DrillNode node) =>
        node.Host.RunAsync(async own =>
        {
            var builder = WebApplication.CreateEmptyBuilder(new());
            builder.WebHost.UseKestrelCore().ConfigureKestrel(server => server.Listen(IPAddress.Any, WebCopy.UrlOf(node.Host, "").Port));
            builder.Services.AddRoutingCore().AddSingleton(own);
            var app = builder.Build();
            app.MapWetware(new() { AllowAnonymous = true });
            await app.StartAsync();
            return app;
        });

    /// <summary>Sends a request such as <c>PUT queues/jobs {}</c>.</summary>
    public async Task<Response> SendAsync(DrillNode node, string line, string? key)
    {
        var words = line.Split(' ', 3);
        using var request = new HttpRequestMessage(new(words[0]), WebCopy.UrlOf(node.Host, words[1]));
        request.Content = words is [_, _, var body] ? new StringContent(body) : null;
        if (key is not null)
        {
            request.Headers.Add("Idempotency-Key", key);
        }

        using var response = await _http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        Violation.Unless(response.IsSuccessStatusCode, $"{line} got {response.StatusCode}: {text}");
        return new(text, response.Headers.Contains("Idempotent-Replayed"));
    }

    public void Dispose() => _http.Dispose();

    internal sealed record Response(string Body, bool IsReplayed);
}
