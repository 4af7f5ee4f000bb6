using System.Diagnostics.Metrics;
using Wetware.Core;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>The metrics of the state machines of applications.</summary>
internal static class Metrics
{
    public const string NameTag = "wetware.machine.name";
    public const string CauseTag = "wetware.machine.stall.cause";

    public static Counter<long> Commands { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.machine.commands",
            "{command}",
            "Commands that replicas of state machines have applied."
        );

    public static Counter<double> ApplyTime { get; } =
        WetwareTelemetry.Meter.CreateCounter<double>(
            "wetware.machine.busy.time",
            "s",
            "Time that replicas of state machines have spent on commands, queries and snapshots."
        );

    public static Histogram<double> StallDuration { get; } =
        WetwareTelemetry.Meter.CreateHistogram(
            "wetware.machine.stall.duration",
            "s",
            "Time for which a snapshot, a digest or a check of the state has kept a replica from its commands.",
            tags: null,
            WetwareTelemetry.Seconds
        );

    public static Counter<long> Stops { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.machine.stops",
            "{stop}",
            "Times that a replica of a state machine has stopped with an error."
        );
}
