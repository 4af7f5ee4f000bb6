using System.Diagnostics.Metrics;
using Wetware.Core;

namespace Wetware.Host.Control.Repair;

/// <summary>The metrics of the scrubber and of repairs.</summary>
internal static class Metrics
{
    public static Counter<long> Scrubbed { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>("wetware.scrub.read", "By", "Bytes that the scrubber has read and verified.");

    public static Counter<long> Passes { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.scrub.passes",
            "{pass}",
            "Complete passes of the scrubber over the data folder."
        );

    public static Counter<long> Found { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>("wetware.damage.found", "{file}", "Files in which damage was found.");

    public static Counter<long> Repaired { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.damage.repaired",
            "{record}",
            "Damaged messages, values and blocks that were replaced by a sound copy."
        );
}
