using System.Diagnostics.Metrics;
using Wetware.Core;

namespace Wetware.Host.Membership;

/// <summary>The metrics of the membership.</summary>
internal static class Metrics
{
    public static Counter<long> Twins { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.membership.twins",
            "{process}",
            "Other running processes with this node's identity."
        );

    public static Counter<long> Events { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.membership.events",
            "{event}",
            "Nodes that joined, left, were suspected or died."
        );
}
