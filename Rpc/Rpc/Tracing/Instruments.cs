using System.Diagnostics.Metrics;
using Wetware.Core;

namespace Wetware.Rpc.Tracing;

/// <summary>The metrics of calls.</summary>
internal static class Instruments
{
    /// <summary>Seconds from sending a call to receiving its answer.</summary>
    public static Histogram<double> ClientDuration { get; } =
        WetwareTelemetry.Meter.CreateHistogram(
            "rpc.client.call.duration",
            "s",
            "Duration of outgoing calls.",
            tags: null,
            WetwareTelemetry.Seconds
        );

    /// <summary>Seconds from receiving a call to its answer.</summary>
    public static Histogram<double> ServerDuration { get; } =
        WetwareTelemetry.Meter.CreateHistogram(
            "rpc.server.call.duration",
            "s",
            "Duration of incoming calls.",
            tags: null,
            WetwareTelemetry.Seconds
        );

    /// <summary>Calls that wait for an answer from the peer.</summary>
    public static UpDownCounter<long> ClientActive { get; } =
        WetwareTelemetry.Meter.CreateUpDownCounter<long>("wetware.rpc.client.active_calls", "{call}", "Outgoing calls in progress.");

    /// <summary>Calls from peers that have not been answered.</summary>
    public static UpDownCounter<long> ServerActive { get; } =
        WetwareTelemetry.Meter.CreateUpDownCounter<long>("wetware.rpc.server.active_calls", "{call}", "Incoming calls in progress.");

    /// <summary>Whether outgoing calls must be measured.</summary>
    public static bool WatchesClients => WetwareTelemetry.Activities.HasListeners() || ClientDuration.Enabled;

    /// <summary>Whether incoming calls must be measured.</summary>
    public static bool WatchesServers => WetwareTelemetry.Activities.HasListeners() || ServerDuration.Enabled;
}
