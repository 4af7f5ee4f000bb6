using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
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
    private readonly ExportErrorListener _faults;
    private readonly IDisposable? _traces;
    private readonly IDisposable? _metrics;

    private TelemetryExport(PeerId peer, OtlpVariables traces, OtlpVariables metrics, ILogger logger)
    {
        _faults = new ExportErrorListener(logger);
        // Resource attributes from environment variables take precedence, so they are added last.
        var resource = ResourceBuilder
            .CreateEmpty()
            .AddTelemetrySdk()
            .AddService("wetware", serviceVersion: WetwareOptions.Version, serviceInstanceId: peer.ToString())
            .AddEnvironmentVariableDetector();
        _traces = TryStart("traces", traces, logger, () =>
            Sdk.CreateTracerProviderBuilder()
                .SetResourceBuilder(resource)
                .AddSource(WetwareTelemetry.Name)
                .AddOtlpExporter(traces.Apply)
                .Build()
        );
        _metrics = TryStart("metrics", metrics, logger, () => new MetricExport(WetwareTelemetry.Name, resource, metrics));
    }

    /// <summary>Starts the export if the environment contains a destination.</summary>
    /// <returns>Null if there is no destination.</returns>
    public static IDisposable? StartIfAsked(PeerId peer, ILogger logger)
    {
        var traces = new OtlpVariables("TRACES", Environment.GetEnvironmentVariable);
        var metrics = new OtlpVariables("METRICS", Environment.GetEnvironmentVariable);
        return (traces.Endpoint ?? metrics.Endpoint) is null ? null : Start(peer, traces, metrics, logger);
    }

    public void Dispose()
    {
        _traces?.Dispose();
        _metrics?.Dispose();
        _faults.Dispose();
    }

    // A separate method, because running it loads OpenTelemetry's libraries.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static TelemetryExport Start(PeerId peer, OtlpVariables traces, OtlpVariables metrics, ILogger logger) =>
        new(peer, traces, metrics, logger);

    /// <summary>
    /// Starts the export of one signal. OpenTelemetry's specification asks that an invalid variable must not stop the application, so the
    /// error is only logged.
    /// </summary>
    private static IDisposable? TryStart(string signal, OtlpVariables variables, ILogger logger, Func<IDisposable> start)
    {
        if (variables.Endpoint is not { } endpoint)
        {
            return null;
        }

        try
        {
            var export = start();
            Log.Exporting(logger, signal, endpoint);
            return export;
        }
        catch (WetwareException invalid)
        {
            Log.NotExporting(logger, signal, invalid.Message);
            return null;
        }
    }
}
