using System.Globalization;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using Wetware.Core;

namespace Wetware.Cli.Start;

/// <summary>
/// Reads OpenTelemetry's variables for one signal. The library's exporters ignore the signal-specific variables, and default to gRPC
/// although the specification's default is HTTP.
/// </summary>
/// <param name="signal"><c>TRACES</c> or <c>METRICS</c>.</param>
/// <param name="environment">Returns the value of a variable.</param>
internal sealed class OtlpVariables(string signal, Func<string, string?> environment)
{
    /// <summary>Where the signal goes; null if it is not exported.</summary>
    public string? Endpoint =>
        Read("OTEL_SDK_DISABLED")?.ToUpperInvariant() != "TRUE" && Read($"OTEL_{signal}_EXPORTER")?.ToUpperInvariant() is null or "OTLP"
            ? Read(Own("ENDPOINT")) ?? Read("OTEL_EXPORTER_OTLP_ENDPOINT")
            : null;

    public int? IntervalMilliseconds => Milliseconds("OTEL_METRIC_EXPORT_INTERVAL");

    public int? TimeoutMilliseconds => Milliseconds("OTEL_METRIC_EXPORT_TIMEOUT");

    public MetricReaderTemporalityPreference Temporality =>
        Choose(
            Own("TEMPORALITY_PREFERENCE"),
            ("cumulative", MetricReaderTemporalityPreference.Cumulative),
            ("delta", MetricReaderTemporalityPreference.Delta),
            ("lowmemory", MetricReaderTemporalityPreference.LowMemory)
        ) ?? MetricReaderTemporalityPreference.Cumulative;

    /// <summary>Applies this signal's own variables to options that hold the values common to all signals.</summary>
    /// <exception cref="WetwareException">A variable has an invalid value.</exception>
    public void Apply(OtlpExporterOptions options)
    {
        (string, OtlpExportProtocol)[] protocols = [("http/protobuf", OtlpExportProtocol.HttpProtobuf), ("grpc", OtlpExportProtocol.Grpc)];
        options.Protocol = Choose(Own("PROTOCOL"), protocols)
            ?? Choose("OTEL_EXPORTER_OTLP_PROTOCOL", protocols)
            ?? OtlpExportProtocol.HttpProtobuf;
        options.Endpoint = Url(Own("ENDPOINT"))
            ?? (Url("OTEL_EXPORTER_OTLP_ENDPOINT") is { } all ? WithPath(all, options.Protocol) : options.Endpoint);
        options.Headers = Read(Own("HEADERS")) ?? options.Headers;
        options.TimeoutMilliseconds = Milliseconds(Own("TIMEOUT")) ?? options.TimeoutMilliseconds;
        options.Compression = Choose(Own("COMPRESSION"), ("none", OtlpExportCompression.None), ("gzip", OtlpExportCompression.GZip))
            ?? options.Compression;
    }

    private static WetwareException Invalid(string name, string value, string expected) =>
        new(FailureReason.Invalid, $"{name} must be {expected}, not '{value}'");

    private Uri WithPath(Uri all, OtlpExportProtocol protocol) =>
        protocol == OtlpExportProtocol.HttpProtobuf
        && $"/v1/{signal.ToLowerInvariant()}" is var path
        && !all.AbsolutePath.EndsWith(path, StringComparison.Ordinal)
            ? new UriBuilder(all) { Path = all.AbsolutePath.TrimEnd('/') + path }.Uri
            : all;

    private string Own(string setting) => $"OTEL_EXPORTER_OTLP_{signal}_{setting}";

    private string? Read(string name) => environment(name)?.Trim() is { Length: > 0 } value ? value : null;

    private Uri? Url(string name) =>
        Read(name) is not { } value ? null
        : Uri.TryCreate(value, UriKind.Absolute, out var url) && url.Scheme is "http" or "https" ? url
        : throw Invalid(name, value, "a URL such as http://localhost:4318");

    private int? Milliseconds(string name) =>
        Read(name) is not { } value ? null
        : int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0 ? number
        : throw Invalid(name, value, "a positive number of milliseconds");

    private T? Choose<T>(string name, params (string Text, T Value)[] choices)
        where T : struct =>
        Read(name) is not { } value ? null
        : Array.FindIndex(choices, choice => value.Equals(choice.Text, StringComparison.OrdinalIgnoreCase)) is >= 0 and var i
            ? choices[i].Value
        : throw Invalid(name, value, string.Join(" or ", choices.Select(static choice => choice.Text)));
}
