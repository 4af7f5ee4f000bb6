using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Wetware.Core;

namespace Wetware.Host.Health;

/// <summary>
/// The metric and the log message for replicas whose states differ, either in their queues or in an application's state machine.
/// </summary>
internal static partial class DigestMismatches
{
    public static Counter<long> Count { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.raft.digest.mismatches",
            "{mismatch}",
            "Times that a node has found replicas with different digests at one log index."
        );

    [LoggerMessage(2110, LogLevel.Error, "group {Group}: {Finding}", EventName = "Mismatch")]
    public static partial void Log(ILogger logger, ulong group, string finding);
}
