using System.Diagnostics.Metrics;
using Wetware.Core;

namespace Wetware.Host.Startup.Telemetry;

/// <summary>The metrics of the disk with a node's data folder.</summary>
internal static class DiskGauges
{
    /// <summary>Creates the instruments.</summary>
    /// <param name="nodes">The nodes of this process.</param>
    public static Instrument[] Create(Func<IEnumerable<NodeReadings>> nodes) =>
        [
            WetwareTelemetry.Meter.CreateObservableGauge(
                "wetware.disk.available",
                () => Read(nodes, static space => space.Available),
                "By",
                "Space that the node can still use on the disk of its data folder."
            ),
            WetwareTelemetry.Meter.CreateObservableGauge(
                "wetware.disk.capacity",
                () => Read(nodes, static space => space.Capacity),
                "By",
                "Size of the disk of the node's data folder."
            ),
        ];

    private static Measurement<long>[] Read(Func<IEnumerable<NodeReadings>> nodes, Func<(long Available, long Capacity), long> value) =>
        [
            .. from node in nodes()
            let space = node.DiskSpace()
            where space is not null
            select new Measurement<long>(value(space.Value), node.Name),
        ];
}
