using System.Diagnostics.Metrics;
using System.Reflection;
using System.Runtime.CompilerServices;
using Wetware.Core;

namespace Wetware.Cli.Tests.Telemetry;

/// <summary>Compares the OTLP export of a cluster of three with docs/reference/telemetry.md.</summary>
[Long]
public sealed class TelemetryTests(ExportedStory story) : IClassFixture<ExportedStory>
{
    /// <summary>Attributes that occur only with errors.</summary>
    private static readonly string[] s_rare =
    [
        "error.type",
        "http.request.resend_count",
        "rpc.method_original",
        "rpc.response.status_code",
    ];

    [Fact]
    public void A_publish_through_a_follower_is_one_trace_from_the_client_to_the_leaders_log()
    {
        var trace = story.Spans.Where(span => span.Trace == story.PublishTrace).ToArray();
        var at = Assert.Single(trace, static span => span.Parent.Length == 0);
        foreach (
            var (node, name, kind) in new[]
            {
                (ExportedStory.ClientName, "publish orders", "producer"),
                (ExportedStory.ClientName, "QueueService/propose", "client"),
                (story.Follower, "QueueService/propose", "server"),
                (story.Follower, "Consensus/propose", "client"),
                (story.Leader, "Consensus/propose", "server"),
                (story.Leader, "raft.propose", "internal"),
            }
        )
        {
            var below = trace.Where(span => span.Parent == at.Id && span.Name == name).ToArray();
            Assert.True(below.Length == 1, $"'{name}' is missing below '{at.Name}':\n{TraceText.Draw(trace)}");
            at = below[0];
            Assert.Equal((node, kind, false), (at.Node, at.Kind, at.IsError));
        }

        Assert.Equal("committed", at.Attributes["wetware.raft.outcome"]);
        TestContext.Current.TestOutputHelper?.WriteLine(TraceText.Draw(trace));
    }

    [Fact]
    public void A_visit_of_a_crawl_and_a_run_of_a_program_are_traces_too()
    {
        // The first visit to a site fetches only its robots.txt, and the nodes export in any order. So start from the pages.
        var pages = story.Spans.Where(static span => span.Name == "GET" && !IsRobots(span)).ToArray();
        foreach (var page in pages)
        {
            Assert.Equal("crawl.visit", Assert.Single(story.Spans, span => span.Id == page.Parent).Name);
        }

        Assert.Contains(pages, page =>
            page.Attributes.GetValueOrDefault("http.response.status_code") == "200"
            && story.Spans.Any(span => span.Id == page.Parent && span.Attributes["url.full"] == page.Attributes["url.full"])
            && story.Spans.Any(span => span.Trace == page.Trace && span.Name == "raft.propose")
        );

        var run = story.Spans.First(static span => span.Attributes.GetValueOrDefault("wetware.program.parent_pid") == "1");
        Assert.Equal("Executor/exec", Assert.Single(story.Spans, span => span.Id == run.Parent).Name);
        Assert.Contains(story.Spans, span => span.Parent == run.Id && span.Name == "BootContext/session");
    }

    [Fact]
    public void Heartbeats_and_messages_of_the_consensus_make_no_traces() =>
        Assert.DoesNotContain(story.Spans, static span => span.Name is "Consensus/step" or "Gossip/deliver");

    [Fact]
    public void Every_method_is_known_by_its_name_from_the_first_call_on() =>
        Assert.DoesNotContain(story.Spans, static span => span.Attributes.ContainsKey("rpc.method_original"));

    [Fact]
    public void Every_span_is_documented_with_its_attributes_and_every_documented_one_is_there()
    {
        var page = TelemetryPage.Spans();
        var ours = story
            .Spans.Where(static span => span.Name is not ("order" or "deliver" or "batch"))
            .ToLookup(Row, StringComparer.Ordinal);
        Assert.Equal(page.Keys.Order(StringComparer.Ordinal), ours.Select(static row => row.Key).Order(StringComparer.Ordinal));
        foreach (var row in ours)
        {
            Assert.Equal(
                page[row.Key].Kinds.Order(StringComparer.Ordinal),
                row.Select(static span => span.Kind).Distinct().Order(StringComparer.Ordinal)
            );
            RequireSame(row.Key, page[row.Key].Attributes, row.SelectMany(static span => span.Attributes.Keys));
        }
    }

    [Fact]
    public void Every_metric_is_documented_with_its_unit_and_every_documented_one_is_there()
    {
        var page = TelemetryPage.Metrics();
        var ours = Instruments().ToDictionary(static one => one.Name, static one => (Kind(one), one.Unit ?? ""), StringComparer.Ordinal);
        Assert.True(
            !ours.Keys.Except(page.Keys).Any(),
            $"docs/reference/telemetry.md does not list {string.Join(", ", ours.Keys.Except(page.Keys))}"
        );
        Assert.Equal(
            ours.OrderBy(static one => one.Key, StringComparer.Ordinal).Select(static one => (one.Key, one.Value)),
            page.OrderBy(static one => one.Key, StringComparer.Ordinal)
                .Select(static one => (one.Key, (one.Value.Instrument, one.Value.Unit)))
        );
        foreach (var metric in story.Metrics.ToLookup(static point => point.Name, StringComparer.Ordinal))
        {
            // The nodes publish only in transactions over several queues. ConsumerMetricTests has publishes to one.
            string[] elsewhere = metric.Key == "messaging.client.sent.messages" ? ["messaging.destination.name"] : [];
            RequireSame(
                metric.Key,
                page[metric.Key].Attributes,
                [.. metric.SelectMany(static point => point.Attributes.Keys), .. elsewhere]
            );
        }
    }

    [Theory]
    [InlineData("wetware.cluster.others")]
    [InlineData("wetware.raft.doubles")]
    public void A_counter_is_exported_before_its_first_event(string name) =>
        Assert.Contains(story.Metrics, point => point.Name == name && point.Value == 0);

    [Fact]
    public void The_nodes_agree_on_the_queues_and_on_their_number()
    {
        foreach (var node in story.Metrics.ToLookup(static point => point.Node))
        {
            Assert.Equal(3, node.Last(static point => point.Name == "wetware.gossip.members").Value);
            Assert.All(
                node.Where(static point => point.Name == "wetware.queue.messages")
                    .Where(static point => point.Attributes["messaging.destination.name"] == "orders")
                    .TakeLast(4),
                static point => Assert.Equal(0, point.Value)
            );
        }
    }

    private static bool IsRobots(ExportedSpan fetch) => fetch.Attributes["url.full"].EndsWith("/robots.txt", StringComparison.Ordinal);

    private static void RequireSame(string name, string[] documented, IEnumerable<string> seen)
    {
        var keys = seen.Distinct().ToArray();
        Assert.True(!keys.Except(documented).Any(), $"{name}: not documented: {string.Join(", ", keys.Except(documented))}");
        var absent = documented.Except(keys).Except(s_rare).ToArray();
        Assert.True(absent.Length == 0, $"{name}: documented, and never there: {string.Join(", ", absent)}");
    }

    /// <summary>The row of the page for a span. Names with variable parts are written as patterns.</summary>
    private static string Row(ExportedSpan span) =>
        span.Attributes.ContainsKey("rpc.method") ? "{rpc.method}"
        : span.Attributes.ContainsKey("messaging.system") ? "{messaging.operation.name} {messaging.destination.name}"
        : span.Name;

    /// <summary>All instruments of the product, including unused ones.</summary>
    private static List<Instrument> Instruments()
    {
        var found = new List<Instrument>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Name == WetwareTelemetry.Name)
            {
                found.Add(instrument);
            }
        };
        foreach (var file in Directory.EnumerateFiles(AppContext.BaseDirectory, "Wetware.*.dll"))
        {
            foreach (var type in Assembly.LoadFrom(file).GetTypes().Where(static type => !type.ContainsGenericParameters && Declares(type)))
            {
                RuntimeHelpers.RunClassConstructor(type.TypeHandle);
            }
        }

        listener.Start();
        return found;
    }

    private static bool Declares(Type type) =>
        type.GetFields(BindingFlags.Static | BindingFlags.NonPublic | BindingFlags.Public)
            .Any(static field => typeof(Instrument).IsAssignableFrom(field.FieldType) || field.FieldType == typeof(Instrument[]));

    private static string Kind(Instrument instrument) =>
        instrument.GetType().Name.Split('`')[0] switch
        {
            "Histogram" => "histogram",
            "Counter" or "ObservableCounter" => "counter",
            "ObservableGauge" => "gauge",
            "UpDownCounter" or "ObservableUpDownCounter" => "up-down counter",
            var other => other,
        };
}
