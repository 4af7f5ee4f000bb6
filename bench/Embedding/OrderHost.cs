using System.CommandLine;
using System.Diagnostics;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using Wetware.Bench.Brokers;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Bench.Embedding;

/// <summary>
/// A web application that embeds a node, and publishes the orders that it gets as JSON. OpenTelemetry collects its metrics, and the spans
/// of requests that their sender has sampled. It ends with its standard input. Like <see cref="WwClient"/>, it uses only the API of Wetware
/// 0.3.3, so that it also runs with older builds.
/// </summary>
internal static class OrderHost
{
    private const string Name = "order-host";

    /// <summary>
    /// Restores the runtime defaults of ASP.NET Core that this program overrides. The delay is hexadecimal: 0x64 is 100 ms.
    /// </summary>
    private static readonly Dictionary<string, string> s_runtime = new()
    {
        ["DOTNET_gcServer"] = "1",
        ["DOTNET_TC_CallCountingDelayMs"] = "64",
    };

    public static Command Command()
    {
        var build = new Argument<string>("ww");
        var folder = new Argument<string>("folder");
        var port = new Argument<int>("port");
        var command = new Command(Name, "The web application.") { build, folder, port };
        command.Hidden = true;
        command.SetAction(
            (parsed, _) => new WwBuild(parsed.GetValue(build)!).Link(ServeAsync)(parsed.GetValue(folder)!, parsed.GetValue(port))
        );
        return command;
    }

    public static Child Start(WwBuild build, string folder) =>
        new(Child.Self[0], [.. Child.Self[1..], "embed", Name, build.Program, folder, $"{Servers.FreePorts(1)[0]}"], s_runtime);

    /// <summary>A request with an order of about the payload's size.</summary>
    public static HttpRequestMessage Request(ReadOnlyMemory<byte> payload, Operation operation)
    {
        var path = operation switch
        {
            Operation.OpenAndPublish => "/reopened",
            Operation.TracedPublish => "/traced",
            _ => "/plain",
        };
        var post = new HttpRequestMessage(HttpMethod.Post, path) { Content = new ByteArrayContent(Order.Like(payload.Span).ToJson()) };
        post.Content.Headers.ContentType = new("application/json");
        var flags = operation == Operation.TracedPublish ? "01" : "00";
        post.Headers.Add("traceparent", $"00-{ActivityTraceId.CreateRandom()}-{ActivitySpanId.CreateRandom()}-{flags}");
        return post;
    }

    private static async Task ServeAsync(string folder, int port)
    {
        var address = $"/ip4/127.0.0.1/tcp/{port}";
        var builder = WebApplication.CreateBuilder([
            "--urls=http://127.0.0.1:0",
            $"--contentRoot={AppContext.BaseDirectory}",
            $"--Wetware:DataFolder={folder}",
            $"--Wetware:Listen:0={address}",
            "--Wetware:FoundAfter=00:00:00",
        ]);
        builder.Logging.ClearProviders();
        builder.AddWetware();
        builder
            .Services.AddOpenTelemetry()
            .WithTracing(static traces =>
                traces
                    .SetSampler(new ParentBasedSampler(new AlwaysOffSampler()))
                    .AddAspNetCoreInstrumentation()
                    .AddSource(WetwareTelemetry.Name)
                    .AddProcessor(new BatchActivityExportProcessor(new NullExporter<Activity>()))
            )
            .WithMetrics(static metrics =>
                metrics
                    .AddAspNetCoreInstrumentation()
                    .AddMeter(WetwareTelemetry.Name)
                    .AddReader(new PeriodicExportingMetricReader(new NullExporter<Metric>()))
            );

        await using var app = builder.Build();
        var json = Order.Serializer();
        var orders = new Lazy<Task<MessageQueue<Order>>>(() =>
            app.Services.GetRequiredService<WetwareSession>().Queues.OpenAsync(WwBroker.Queue, json)
        );
        app.MapPost("/plain", (Order order, CancellationToken stop) => PublishAsync(orders.Value, order, isTraced: false, stop));
        app.MapPost("/traced", (Order order, CancellationToken stop) => PublishAsync(orders.Value, order, isTraced: true, stop));
        app.MapPost("/reopened", (Order order, WetwareSession session, CancellationToken stop) =>
            PublishAsync(session.Queues.OpenAsync(WwBroker.Queue, json, cancellationToken: stop), order, isTraced: false, stop)
        );
        await app.StartAsync();
        await orders.Value;
        Console.WriteLine(JsonSerializer.Serialize(new { addresses = new[] { address }, http = app.Urls.Single() }));
        await Task.Factory.StartNew(Console.In.ReadToEnd, TaskCreationOptions.LongRunning);
        await app.StopAsync();
    }

    private static async Task<IResult> PublishAsync(Task<MessageQueue<Order>> queue, Order order, bool isTraced, CancellationToken stop)
    {
        if ((Activity.Current?.Recorded ?? false) != isTraced)
        {
            return Results.Conflict("the sampler has not followed the request");
        }

        await (await queue).PublishAsync(order, cancellationToken: stop);
        return Results.Accepted();
    }

    /// <summary>Discards the telemetry, because a real collector would take CPU time from the benchmark.</summary>
    private sealed class NullExporter<T> : BaseExporter<T>
        where T : class
    {
        public override ExportResult Export(in Batch<T> batch) => ExportResult.Success;
    }
}
