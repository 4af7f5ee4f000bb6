using System.Diagnostics;
using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Host.Consensus.Proposals;

/// <summary>Telemetry for one proposal: a span and a duration, from the proposal on the leader until it is applied there.</summary>
internal readonly struct ProposalTelemetry : IDisposable
{
    private readonly Activity? _span;
    private readonly long _started;

    private ProposalTelemetry(Activity? span)
    {
        _span = span;
        _started = Stopwatch.GetTimestamp();
    }

    /// <summary>Whether anything listens for the spans or the duration metric of proposals.</summary>
    public static bool IsWanted => WetwareTelemetry.Activities.HasListeners() || Metrics.ProposalDuration.Enabled;

    /// <summary>Starts the measurement. The span is then the caller's current activity.</summary>
    public static ProposalTelemetry Begin(GroupId group, int bytes)
    {
        var span = WetwareTelemetry.Activities.StartActivity("raft.propose");
        span?.SetTag("wetware.raft.group", (long)group.Value);
        span?.SetTag("wetware.raft.command.size", bytes);
        return new ProposalTelemetry(span);
    }

    /// <summary>Records the outcome and the duration of the proposal.</summary>
    /// <returns>The outcome.</returns>
    public Outcome End(Outcome outcome)
    {
        var word = SpanErrors.Word(outcome.Kind);
        Metrics.ProposalDuration.Record(
            Stopwatch.GetElapsedTime(_started).TotalSeconds,
            new KeyValuePair<string, object?>("wetware.raft.outcome", word)
        );
        _span?.SetTag("wetware.raft.outcome", word);
        if (outcome.Kind == OutcomeKind.Committed)
        {
            _span?.SetTag("wetware.raft.index", (long)outcome.Index.Value);
        }
        else
        {
            _span.Fail(word, outcome.Reason);
        }

        return outcome;
    }

    public void Dispose() => _span?.Dispose();
}
