using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Host;

namespace Wetware.Cli.Tests.Telemetry;

/// <summary>The metrics of hosted consumers. A listener affects the whole process.</summary>
[CollectionDefinition(nameof(ConsumerMetricTests), DisableParallelization = true)]
[Collection(nameof(ConsumerMetricTests))]
public sealed class ConsumerMetricTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_metrics_of_a_hosted_consumer_name_its_queue_and_their_labels_are_bounded()
    {
        var seen = new ConcurrentDictionary<(string Metric, object? Operation, object? Queue), bool>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument.Name.StartsWith("messaging.", StringComparison.Ordinal))
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, _, tags, _) => See(instrument, tags));
        listener.SetMeasurementEventCallback<double>((instrument, _, tags, _) => See(instrument, tags));
        listener.Start();
        using var folder = new Folder();
        await using var node = await WetwareNode.StartAsync(WetwareOptions.Default with { DataFolder = folder.File("data") }, null, Limit);
        var queues = node.Session.Queues;
        await (await queues.OpenPartitionedAsync("bills", 2, cancellationToken: Limit)).PublishAsync(
            "1"u8.ToArray(),
            cancellationToken: Limit
        );
        await Task.WhenAll(Enumerable.Range(0, 110).Select(number => PublishAsync($"tenant-{number}")));
        await PublishAsync("mails");

        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(new());
        var wetware = new WetwareBuilder(builder.Services.AddSingleton(node.Session));
        wetware.AddQueue<int>("mails").AddHandler<Handler>();
        wetware.AddQueue<int>("bills").AddHandler<Handler>();
        using var host = builder.Build();
        await host.StartAsync(Limit);
        foreach (var queue in new[] { "mails", "bills" })
        {
            await Eventually.TrueAsync(() =>
                seen.ContainsKey(("messaging.process.duration", "process", queue))
                && seen.ContainsKey(("messaging.client.consumed.messages", "lease", queue))
                && seen.ContainsKey(("messaging.client.operation.duration", "lease", queue))
            );
        }

        await host.StopAsync(Limit);
        var published = seen.Keys.Where(static one => one is ("messaging.client.sent.messages", _, not null)).ToArray();
        Assert.Equal(101, published.Length);
        Assert.Contains(published, static one => one.Queue is "_OTHER");

        async Task PublishAsync(string name) =>
            await (await queues.OpenAsync(name, cancellationToken: Limit)).PublishAsync("1"u8.ToArray(), default, Limit);

        void See(Instrument instrument, ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            var all = tags.ToArray().ToDictionary(StringComparer.Ordinal);
            seen[(instrument.Name, all["messaging.operation.name"], all.GetValueOrDefault("messaging.destination.name"))] = true;
        }
    }

    private sealed class Handler : IMessageHandler<int>
    {
        public ValueTask HandleAsync(QueueMessage<int> message, CancellationToken cancellationToken) => ValueTask.CompletedTask;
    }
}
