using System.Diagnostics.Metrics;
using OpenTelemetry.Exporter;
using OpenTelemetry.Resources;
using Wetware.Cli.Start;
using Wetware.Cli.Tests.Programs;
using Wetware.Core;

namespace Wetware.Cli.Tests.Telemetry;

/// <summary>OpenTelemetry's variables, and the limit of its SDK on series.</summary>
public sealed class ExportSettingTests
{
    private const string Prefix = "OTEL_EXPORTER_OTLP_";

    [Theory]
    [InlineData("TRACES", "http://traces.invalid/own", "a=1", 7, OtlpExportProtocol.Grpc)]
    [InlineData("METRICS", "http://all.invalid/base/v1/metrics", null, 10_000, OtlpExportProtocol.HttpProtobuf)]
    public void The_variables_of_a_signal_apply_to_it_alone(
        string signal,
        string url,
        string? headers,
        int timeout,
        OtlpExportProtocol protocol
    )
    {
        var options = new OtlpExporterOptions();
        Variables(
                signal,
                (Prefix + "ENDPOINT", "http://all.invalid/base/"),
                (Prefix + "TRACES_ENDPOINT", "http://traces.invalid/own"),
                (Prefix + "TRACES_HEADERS", "a=1"),
                (Prefix + "TRACES_TIMEOUT", "7"),
                (Prefix + "TRACES_PROTOCOL", "GRPC")
            )
            .Apply(options);
        Assert.Equal(
            (url, headers, timeout, protocol),
            ($"{options.Endpoint}", options.Headers, options.TimeoutMilliseconds, options.Protocol)
        );
    }

    [Theory]
    [InlineData("TRACES_ENDPOINT", "localhost:4318")]
    [InlineData("PROTOCOL", "http/json")]
    [InlineData("TRACES_TIMEOUT", "5s")]
    public void An_invalid_value_is_refused_by_name(string name, string value)
    {
        var refusal = Assert.Throws<WetwareException>(() => Variables("TRACES", (Prefix + name, value)).Apply(new()));
        Assert.StartsWith($"{Prefix}{name} must be", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task New_series_are_exported_after_deleted_ones_have_filled_the_limit()
    {
        await using var collector = await Collector.StartAsync();
        using var meter = new Meter(nameof(ExportSettingTests));
        var next = 0;
        meter.CreateObservableUpDownCounter("size", () =>
            Enumerable
                .Range(Interlocked.Add(ref next, MetricExport.SeriesMax / 4), MetricExport.SeriesMax / 4)
                .Select(static queue => new Measurement<long>(queue, new KeyValuePair<string, object?>("queue", $"{queue}")))
        );
        var variables = Variables(
            "METRICS",
            (Prefix + "METRICS_ENDPOINT", collector.Endpoint + "/v1/metrics"),
            ("OTEL_METRIC_EXPORT_INTERVAL", "20")
        );
        using var export = new MetricExport(meter.Name, ResourceBuilder.CreateDefault(), variables);
        await Patience.Until(
            () => Task.FromResult(collector.Metrics.LastOrDefault(static metric => metric.Attributes.ContainsKey("queue"))?.Value),
            static queue => queue > 2 * MetricExport.SeriesMax,
            "a series beyond the limit"
        );
        Assert.Contains(collector.Metrics, static metric => metric.Attributes.ContainsKey("otel.metric.overflow"));
    }

    private static OtlpVariables Variables(string signal, params (string Name, string Value)[] all) =>
        new(signal, name => Array.Find(all, one => one.Name == name).Value);
}
