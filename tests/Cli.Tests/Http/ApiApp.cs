using System.Net;
using System.Net.Http.Headers;
using System.Net.ServerSentEvents;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.Http;

internal sealed record Answer(int Status, byte[] Bytes, HttpResponseHeaders Headers)
{
    public string Text => Encoding.UTF8.GetString(Bytes);

    public JsonNode this[string field] => JsonNode.Parse(Bytes)![field]!;
}

/// <summary>A web application on loopback, with a client for it.</summary>
internal sealed class ApiApp(WebApplication app, string prefix) : IAsyncDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, MaxResponseDrainSize = 0 })
    {
        Timeout = Patience.Limit,
    };

    public WebApplication Host => app;

    public static async Task<ApiApp> StartAsync(Action<IServiceCollection> add, Action<WebApplication> map, string prefix = "/v1")
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Logging.AddConsole().SetMinimumLevel(LogLevel.Error);
        add(builder.Services.AddRoutingCore());
        var app = builder.Build();
        map(app);
        await app.StartAsync();
        return new(app, prefix);
    }

    /// <summary>Sends "METHOD path body" with headers "Name: value". Each character of the body is a byte.</summary>
    public async Task<Answer> SendAsync(string line, params string[] headers)
    {
        using var response = await BeginAsync(line, headers);
        var answer = new Answer((int)response.StatusCode, await response.Content.ReadAsByteArrayAsync(), response.Headers);
        if (answer.Status >= 400 && prefix.EndsWith("/v1", StringComparison.Ordinal))
        {
            Assert.Equal("application/problem+json", response.Content.Headers.ContentType?.MediaType);
            Assert.Equal(answer.Status, (int)answer["status"]);
            Assert.Equal(answer.Status is 429 or 503, response.Headers.RetryAfter is not null);
        }

        return answer;
    }

    public async Task<Answer> ExpectAsync(int status, string line, params string[] headers)
    {
        var answer = await SendAsync(line, headers);
        Assert.True(status == answer.Status, $"{line[..Math.Min(line.Length, 200)]}: {answer.Status} {answer.Text}");
        return answer;
    }

    /// <summary>The first events of a stream.</summary>
    public async Task<SseItem<string>[]> EventsAsync(int count, string path, params string[] headers)
    {
        using var response = await BeginAsync("GET " + path, headers);
        var events = SseParser.Create(await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync()).EnumerateAsync();
        return await Patience.For(events.Take(count).ToArrayAsync().AsTask(), "events");
    }

    public Task<HttpResponseMessage> BeginAsync(string line, params string[] headers)
    {
        var parts = line.Split(' ', 3);
        var url = new Uri(
            app.Urls.First() + prefix + parts[1],
            new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true }
        );
        var request = new HttpRequestMessage(new(parts[0]), url)
        {
            Content = parts is [_, _, var body] ? new ByteArrayContent(Encoding.Latin1.GetBytes(body)) : null,
        };
        foreach (var header in headers.Select(static header => header.Split(": ")))
        {
            Assert.True(
                request.Headers.TryAddWithoutValidation(header[0], header[1])
                    || request.Content!.Headers.TryAddWithoutValidation(header[0], header[1])
            );
        }

        return _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await app.StopAsync();
        await app.DisposeAsync();
    }
}
