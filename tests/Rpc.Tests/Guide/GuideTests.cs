using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Hosting;
using Wetware.Rpc.Transport;
using Wetware.Testing;

namespace Wetware.Rpc.Tests.Guide;

/// <summary>Runs the code of docs/guides/capnp.md over every transport.</summary>
public sealed class GuideTests : IDisposable
{
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromSeconds(60));

    public void Dispose() => _limit.Dispose();

    [Fact]
    public void Every_snippet_of_the_guide_is_in_these_files()
    {
        var code = Dense(
            string.Concat(Directory.GetFiles(Path.Combine(Conformance.Root, "tests", "Rpc.Tests", "Guide")).Select(File.ReadAllText))
        );
        var snippets = File.ReadAllText(Path.Combine(Conformance.Root, "docs", "guides", "capnp.md"))
            .Split("```")
            .Select(block => block.Split('\n', 2))
            .Where(block => block[0] is "csharp" or "capnp")
            .ToArray();
        Assert.NotEmpty(snippets);
        Assert.All(snippets, snippet => Assert.Contains(Dense(snippet[1]), code, StringComparison.Ordinal));

        static string Dense(string text) => string.Concat(text.Where(c => !char.IsWhiteSpace(c)));
    }

    [Theory]
    [InlineData("pipe")]
    [InlineData("unix")]
    public async Task A_host_serves_and_its_client_connects_again_after_a_restart(string scheme)
    {
        var address = new Uri($"{scheme}://{(scheme == "unix" ? Path.GetTempPath() : "/")}{Guid.NewGuid():N}");
        var services = new ServiceCollection();
        services.AddCapnpClient<Weather.Client>(address);
        await using var provider = services.BuildServiceProvider();
        var clients = provider.GetRequiredService<CapnpClientFactory<Weather.Client>>();
        for (var run = 0; run < 2; run++)
        {
            var builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Services.AddCapnpServer<WeatherServer>(server => server.Listen.Add(address));
            using var host = builder.Build();
            await host.StartAsync(_limit.Token);
            await UseAsync(clients, _limit.Token);
            using var old = clients.CreateClient();
            await host.StopAsync(_limit.Token);
            var lost = await Assert.ThrowsAsync<RpcException>(() => old.Station("roof", _limit.Token).WhenDoneAsync());
            Assert.Equal(RpcErrorType.Disconnected, lost.Type);
        }
    }

    [Fact]
    [Long]
    public async Task Kestrel_serves_TCP_and_TLS_and_WebSockets_through_an_interceptor()
    {
        var log = new ConcurrentQueue<string>();
        var (endPoint, certificate) = (new IPEndPoint(IPAddress.Loopback, 0), Certificates.Server());
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Services.AddRoutingCore();
        builder.Services.AddCapnpServer<WeatherServer>(server => server.Interceptors.Add(LogAsync));

        async ValueTask LogAsync(CallContext call, Func<ValueTask> next)
        {
            await next();
            log.Enqueue($"{call.MethodName} succeeded");
        }

        builder.WebHost.UseKestrel(kestrel =>
        {
            kestrel.Listen(endPoint);
            kestrel.Listen(endPoint, listen => listen.UseHttps((_, _, _, _) => new(certificate), this).UseCapnp());
        });
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(endPoint, listen => listen.UseCapnp()));
        await using var app = builder.Build();
        app.MapCapnp("/rpc");
        await app.StartAsync(_limit.Token);
        var ports = app.Urls.Select(url => new Uri(url).Port).ToArray();
        using CapnpClientFactory<Weather.Client> web = new(new($"ws://127.0.0.1:{ports[0]}/rpc"), new()),
            tls =
                new(
                    new($"tls://127.0.0.1:{ports[1]}"),
                    new()
                    {
                        Connect = (at, stop) => Transports.ConnectTlsAsync(RpcAddress.ToEndPoint(at), Certificates.Client(), null, stop),
                    }
                ),
            tcp = new(new($"tcp://127.0.0.1:{ports[2]}"), new());
        await Task.WhenAll(UseAsync(web, _limit.Token), UseAsync(tls, _limit.Token), UseAsync(tcp, _limit.Token));
        await app.StopAsync(_limit.Token);
        Assert.False(_limit.IsCancellationRequested, "idle connections delayed the stop");
        Assert.Equal(3, log.Count(line => line == "Station/watch succeeded"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_two_way_stream_ends_also_if_its_source_fails(bool fails)
    {
        await using var pair = Pair.InMemory(new RounderServer());
        using var rounder = pair.Client.Bootstrap<Rounder.Client>();
        var readings = AsyncEnumerable.Range(0, 2000).Select(i => fails && i == 1500 ? throw new IOException() : i + 0.25);
        List<double> seen = [];
        var failure = await Record.ExceptionAsync(() => RoundAsync(rounder, readings, seen, _limit.Token));
        Assert.Equal(fails, failure is IOException);
        Assert.Equal(Enumerable.Range(0, fails ? 1500 : 2000).Select(i => (double)i), seen);
    }

    private static async Task RoundAsync(
        Rounder.Client rounder,
        IAsyncEnumerable<double> readings,
        List<double> seen,
        CancellationToken cancellationToken
    )
    {
        var sending = SendAsync();
        await foreach (var value in Sink.Client.ReadPushAsync(sink => rounder.Read(sink), push => push.Celsius, cancellationToken))
        {
            seen.Add(value);
        }

        await sending;

        async Task SendAsync()
        {
            try
            {
                await rounder.SendAllAsync(readings, rounder.PushAsync, cancellationToken);
            }
            finally
            {
                await rounder.Done(cancellationToken).WhenDoneAsync();
            }
        }
    }

    private static async Task UseAsync(CapnpClientFactory<Weather.Client> clients, CancellationToken cancellationToken)
    {
        using var weather = clients.CreateClient();
        using var found = weather.Station("roof", cancellationToken);
        var station = found.Pipeline.Station;
        using var answer = station.Read(cancellationToken);
        var celsius = (await answer).Celsius;
        Assert.Equal(21.5, celsius);

        var seen = new List<double>();
        await foreach (var reading in Sink.Client.ReadPushAsync(sink => station.Watch(1000, sink), push => push.Celsius, cancellationToken))
        {
            seen.Add(reading);
        }

        Assert.Equal(Enumerable.Range(20, 1000).Select(i => (double)i), seen);
    }
}
