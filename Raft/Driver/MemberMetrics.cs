using System.Diagnostics.Metrics;
using Wetware.Core;

namespace Wetware.Raft.Driver;

/// <summary>The metrics of one member, under the names that a node uses. Each has the member's address as a tag.</summary>
internal sealed class MemberMetrics : IDisposable
{
    // A meter of its own, because its gauges must end with the member.
    private readonly Meter _meter = new(WetwareTelemetry.Name, WetwareTelemetry.Meter.Version);
    private readonly KeyValuePair<string, object?> _tag;
    private readonly Counter<long> _leaderChanges;

    public MemberMetrics(string address, StatusBoard board)
    {
        _tag = new("wetware.raft.member", address);
        _leaderChanges = _meter.CreateCounter<long>("wetware.raft.leader_changes", "{change}", "New leaders that this node has seen.");
        Observe("wetware.raft.leading", "{group}", "Raft groups that the node leads.", status => status.Leader == address ? 1 : 0);
        Observe("wetware.raft.unapplied", "{entry}", "Entries that are committed and not yet applied on the node.", static status =>
            (long)status.CommitIndex - (long)status.AppliedIndex
        );

        void Observe(string name, string unit, string description, Func<RaftStatus, long> read) =>
            _meter.CreateObservableGauge(name, () => new Measurement<long>(read(board.Read()), _tag), unit, description);
    }

    public void CountLeader() => _leaderChanges.Add(1, _tag);

    public void Dispose() => _meter.Dispose();
}
