using System.Diagnostics;
using System.Text;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Wetware.Cli.Tests.Crashes;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Telemetry;

/// <summary>
/// A client uses the main features of a cluster of three, and a collector receives the telemetry: from the nodes by <c>ww start</c> and the
/// variables of OpenTelemetry, from the client by the same exporter.
/// </summary>
public sealed class ExportedStory : IAsyncLifetime
{
    /// <summary>The service name of the client.</summary>
    internal const string ClientName = "client";

    private static readonly ActivitySource s_program = new("Wetware.Cli.Tests");

    internal IReadOnlyList<ExportedSpan> Spans { get; private set; } = [];

    internal IReadOnlyList<ExportedMetric> Metrics { get; private set; } = [];

    /// <summary>The trace of a publish call.</summary>
    internal string PublishTrace { get; private set; } = "";

    /// <summary>The peer of the client's connection, a follower.</summary>
    internal string Follower { get; private set; } = "";

    internal string Leader { get; private set; } = "";

    public async ValueTask InitializeAsync()
    {
        await using var collector = await Collector.StartAsync();
        using var cluster = await Trio.StartAsync(
            new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["OTEL_EXPORTER_OTLP_ENDPOINT"] = collector.Endpoint,
                ["OTEL_METRIC_EXPORT_INTERVAL"] = "500",
            }
        );
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Nodes.First(node => node != leader);
        (Leader, Follower) = (leader.Peer, follower.Peer);
        using (
            Sdk.CreateTracerProviderBuilder()
                .SetResourceBuilder(ResourceBuilder.CreateEmpty().AddService(ClientName, serviceInstanceId: ClientName))
                .AddSource(s_program.Name, WetwareTelemetry.Name)
                .AddOtlpExporter(options =>
                    (options.Endpoint, options.Protocol) = (new Uri(collector.Endpoint + "/v1/traces"), OtlpExportProtocol.HttpProtobuf)
                )
                .Build()
        )
        {
            await UseQueuesAsync(follower);
        }

        (
            await Ww.RunAsync(
                "exec",
                "--join",
                follower.Address,
                "--grant",
                "all",
                Path.Combine(AppContext.BaseDirectory, "family.wasm"),
                "one"
            )
        ).Succeeded();
        await using (var site = await TestSite.StartAsync(new Prng(Property.Seed()), pages: 5))
        {
            (await Ww.RunAsync("crawl", site.Root, "--join", follower.Address)).Succeeded();
        }

        await Patience.Until(
            () => Task.FromResult(collector.Metrics.Where(static metric => metric.Name == "wetware.queue.messages")),
            depths =>
                depths
                    .Where(static depth => depth.Attributes.Values.Contains("ww/crawl/1/results"))
                    .DistinctBy(static depth => depth.Node)
                    .Count() == 3,
            "the queues of three nodes"
        );

        // Wait for the spans of the crawl's visits. Each ends after the span of its HTTP request, and a node that stops has little time for
        // its last export.
        await Patience.Until(
            () => Task.FromResult(collector.Spans.ToArray()),
            static spans =>
                spans.Where(static span => span.Name == "GET").ToArray() is [_, _, ..] requests
                && requests.All(request => request.Parent.Length == 0 || spans.Any(span => span.Id == request.Parent)),
            "the visits of the crawl"
        );
        await Task.WhenAll(cluster.Nodes.Select(static node => node.StopAsync()));
        (Spans, Metrics) = ([.. collector.Spans], [.. collector.Metrics]);
    }

    public ValueTask DisposeAsync() => default;

    private async Task UseQueuesAsync(WwNode node)
    {
        var cancellation = TestContext.Current.CancellationToken;
        await using var client = await WetwareClient.ConnectAsync(
            [node.Address],
            WetwareClientOptions.Default with
            {
                Timeout = Patience.Limit,
            },
            cancellation
        );
        var queues = client.Session.Queues;
        var orders = (await queues.Commands.ExecuteAsync(QueueCommand.CreateQueue("orders", default), cancellation)).Queue;
        using (var program = s_program.StartActivity("order"))
        {
            PublishTrace = program!.TraceId.ToHexString();
            await queues.Commands.ExecuteAsync(QueueCommand.Transact(QueueOperation.Enqueue(orders, "tea"u8.ToArray())), cancellation);
        }

        using (s_program.StartActivity("deliver"))
        {
            var leased = await queues.Commands.ExecuteAsync(QueueCommand.Lease(orders, 1, 30_000), cancellation);
            await queues.Commands.ExecuteAsync(
                QueueCommand.Transact(QueueOperation.Ack(orders, Assert.Single(leased.Messages).Token)),
                cancellation
            );
            await client.Session.Topics.PublishAsync("news", Encoding.UTF8.GetBytes("tea is sold out"), cancellation);
        }
    }
}
