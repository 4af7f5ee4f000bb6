using System.Diagnostics.Metrics;
using Wetware.Core;

namespace Wetware.Host.Control.Founding;

/// <summary>The metrics about other clusters that have the same name.</summary>
internal static class Metrics
{
    public static Counter<long> OtherClusters { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.cluster.others",
            "{report}",
            "Reports of a node that there is another cluster with the same name. Once a minute while it is there."
        );
}
