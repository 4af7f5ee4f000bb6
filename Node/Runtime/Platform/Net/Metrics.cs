using System.Diagnostics.Metrics;
using Wetware.Core;

namespace Wetware.Host.Platform.Net;

/// <summary>The metrics of connections.</summary>
internal static class Metrics
{
    public static Counter<long> ConnectionsAccepted { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>("wetware.connection.accepted", "{connection}", "Connections accepted.");

    public static Counter<long> ConnectionsRefused { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.connection.refused",
            "{connection}",
            "Connections closed for a failed handshake, a protocol error or a refused login."
        );

    public static Counter<long> Backoffs { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.connection.backoffs",
            "{backoff}",
            "Times that the new connections of an address began to wait, because many had failed."
        );

    public static Counter<long> Pauses { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.connection.pauses",
            "{pause}",
            "Pauses of clients whose calls fail or pile up."
        );
}
