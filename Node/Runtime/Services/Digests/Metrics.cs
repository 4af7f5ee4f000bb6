using System.Diagnostics.Metrics;
using Wetware.Core;

namespace Wetware.Host.Services.Digests;

/// <summary>The metrics of the comparison of replicas.</summary>
internal static class Metrics
{
    public static Counter<long> Mismatches { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.raft.digest.mismatches",
            "{mismatch}",
            "Times that a node has found replicas with different digests at one log index."
        );
}
