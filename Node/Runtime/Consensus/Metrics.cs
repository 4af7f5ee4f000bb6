using System.Diagnostics.Metrics;
using Wetware.Core;

namespace Wetware.Host.Consensus;

/// <summary>The metrics of the consensus and of its log.</summary>
internal static class Metrics
{
    public static Histogram<double> ProposalDuration { get; } =
        WetwareTelemetry.Meter.CreateHistogram(
            "wetware.raft.proposal.duration",
            "s",
            "From a proposal on the leader until it is applied there.",
            tags: null,
            WetwareTelemetry.Seconds
        );

    public static Counter<double> BusyTime { get; } =
        WetwareTelemetry.Meter.CreateCounter<double>(
            "wetware.raft.busy.time",
            "s",
            "Time that the Raft loop has spent on the work of all groups."
        );

    public static Counter<long> LeaderChanges { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>("wetware.raft.leader_changes", "{change}", "New leaders that this node has seen.");

    public static Counter<long> RaftRequests { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.raft.requests",
            "{request}",
            "Requests to other members. One request carries the messages of all groups."
        );

    public static Counter<long> RaftMessages { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>("wetware.raft.messages", "{message}", "Raft messages sent to other members.");

    public static Histogram<double> SyncDuration { get; } =
        WetwareTelemetry.Meter.CreateHistogram(
            "wetware.log.sync.duration",
            "s",
            "Time to write one batch of the log and to sync it.",
            tags: null,
            new InstrumentAdvice<double>
            {
                HistogramBucketBoundaries = [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5],
            }
        );

    public static Counter<long> LogWritten { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>("wetware.log.written", "By", "Bytes written to the log.");

    public static Counter<long> Repairs { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.raft.lost_acknowledged",
            "{member}",
            "Members that had lost acknowledged entries, reported by themselves or by their leader."
        );

    public static Counter<long> Doubles { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.raft.doubles",
            "{request}",
            "Requests that were refused, because another process runs as the same member."
        );

    public static Counter<long> MemberChanges { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.raft.member_changes",
            "{change}",
            "Changes of the members that this node proposed automatically as the leader, by reason."
        );
}
