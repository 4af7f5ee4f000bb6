using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Wetware.Core;
using Wetware.Host;

namespace Wetware.Cli.Start;

/// <summary>
/// Sends the node's traces and metrics to a collector if OpenTelemetry's environment variables request it. Its libraries are loaded only
/// then. Disposing it sends the remaining data within a few seconds.
/// </summary>
internal sealed class TelemetryExport : IDisposable
{
    private const string Endpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";

    private readonly ExportErrorListener _faults;
    private readonly TracerProvider? _traces;
    private readonly MeterProvider? _metrics;

    private TelemetryExport(PeerId peer, ILogger logger)
    {
        _faults = new ExportErrorListener(logger);
        // The environment has precedence, so it comes last.
        var resource = ResourceBuilder
            .CreateEmpty()
            .AddTelemetrySdk()
            .AddService("wetware", serviceVersion: WetwareOptions.Version, serviceInstanceId: peer.ToString())
            .AddEnvironmentVariableDetector();
        if (IsWanted("TRACES"))
        {
            _traces = Sdk.CreateTracerProviderBuilder()
                .SetResourceBuilder(resource)
                .AddSource(WetwareTelemetry.Name)
                .AddOtlpExporter(static options => options.Protocol = Protocol("TRACES", options.Protocol))
                .Build();
        }

        if (IsWanted("METRICS"))
        {
            _metrics = Sdk.CreateMeterProviderBuilder()
                .SetResourceBuilder(resource)
                .AddMeter(WetwareTelemetry.Name)
                .AddOtlpExporter(static options => options.Protocol = Protocol("METRICS", options.Protocol))
                .Build();
        }
    }

    /// <summary>Starts the export if the environment contains a destination.</summary>
    /// <returns>Null if there is no destination.</returns>
    public static IDisposable? StartIfAsked(PeerId peer, ILogger logger) =>
        Variable("OTEL_SDK_DISABLED") != "true" && (IsWanted("TRACES") || IsWanted("METRICS")) ? Start(peer, logger) : null;

    public void Dispose()
    {
        _traces?.Dispose();
        _metrics?.Dispose();
        _faults.Dispose();
    }

    // A separate method, because running it loads OpenTelemetry's libraries.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static TelemetryExport Start(PeerId peer, ILogger logger)
    {
        Log.Exporting(logger, Variable(Endpoint) ?? Variable(OfSignal("TRACES")) ?? Variable(OfSignal("METRICS"))!);
        return new TelemetryExport(peer, logger);
    }

    private static bool IsWanted(string signal) =>
        (Variable(Endpoint) ?? Variable(OfSignal(signal))) is not null && Variable($"OTEL_{signal}_EXPORTER") is null or "otlp";

    /// <summary>The protocol: HTTP by default, as in OpenTelemetry's specification. The library's own default is gRPC.</summary>
    private static OtlpExportProtocol Protocol(string signal, OtlpExportProtocol asked) =>
        (Variable($"OTEL_EXPORTER_OTLP_{signal}_PROTOCOL") ?? Variable("OTEL_EXPORTER_OTLP_PROTOCOL")) is null
            ? OtlpExportProtocol.HttpProtobuf
            : asked;

    private static string OfSignal(string signal) => $"OTEL_EXPORTER_OTLP_{signal}_ENDPOINT";

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
}
