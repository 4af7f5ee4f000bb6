using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Control.Placement;
using Wetware.Protocol;

namespace Wetware.Host.Control.Groups;

/// <summary>
/// Hands the Raft votes of a stopping node over to other members. The node announces its stop, and keeps running until the leaders have
/// moved its votes.
/// </summary>
/// <param name="loop">The groups of this node.</param>
/// <param name="first">Group 1, which every member replicates.</param>
/// <param name="surveyor">Finds out how far the handover is.</param>
/// <param name="leaves">Whether the node leaves for good.</param>
/// <param name="logger">Logs the groups that the stop puts at risk.</param>
internal sealed class VoteHandover(RaftLoop loop, RaftGroup first, GroupSurveyor surveyor, bool leaves, ILogger logger)
{
    /// <summary>The maximum number of groups that a warning lists.</summary>
    private const int NamedMax = 10;

    /// <summary>
    /// The maximum number of times that a node asks the members again when no majority answers. It applies only if the node leaves for good
    /// and was ready when its stop began. After a partition, Raft can already work over connections that the other members opened, while
    /// this node's own dials still back off for up to three seconds.
    /// </summary>
    private const int RepeatsMax = 40;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private volatile bool _wasReady;

    /// <summary>
    /// Whether a vote of this node could move to another member: the node leaves for good, or one of its groups is changing voters, or the
    /// cluster has a member that is not a voter of one of these groups.
    /// </summary>
    private bool MayMove =>
        leaves || loop.Status.Any(group => group.IsJoint || first.Directory.Members.Any(member => !group.Voters.Contains(member.Node)));

    /// <summary>Announces the stop. The node continues to serve calls.</summary>
    public void Begin()
    {
        if (first.Departure == Departure.None)
        {
            _wasReady = first.Topology.IsReady;
            first.Departure = leaves ? Departure.Leaving : Departure.Stopping;
        }
    }

    /// <summary>
    /// Waits until no more votes of this node will move. If that takes too long, or a group still needs this node, it logs the risk.
    /// </summary>
    public async Task FinishAsync(CancellationToken limit)
    {
        if (first.Departure == Departure.None)
        {
            return;
        }

        if (!MayMove)
        {
            await WarnIfNeededAsync(limit).ConfigureAwait(false);
            return;
        }

        StopAssessment? last = null;
        var hasWaited = false;
        var repeats = leaves && _wasReady ? RepeatsMax : 0;
        try
        {
            while (true)
            {
                last = new(await surveyor.TakeAsync(isLinear: false, limit).WaitAsync(limit).ConfigureAwait(false), first.Topology.Node);
                var step = last.NextStep();
                if (step == StopStep.Stop && (last.HasHeardMajority || repeats-- <= 0))
                {
                    break;
                }

                if (!hasWaited)
                {
                    Log.HandingOver(logger);
                    hasWaited = true;
                }

                first.Departure = step == StopStep.AwaitRemoval ? Departure.Released : first.Departure;
                await Task.Delay(s_pause, loop.Time, limit).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or WetwareException)
        {
            Warn(last, failure is WetwareException ? failure.Message : "the timeout of the stop has ended the handover");
            return;
        }

        if (leaves || (hasWaited && last.FindRisks(countsHandover: false).Count > 0))
        {
            Warn(last, "no other member can take over");
        }
        else if (!hasWaited)
        {
            await WarnIfNeededAsync(limit).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Warns if this stop puts a group at risk although the operator expects no outage. That happens when a rolling update that starts the
    /// new instance before it stops the only old one leaves two voters, or when a scale-in leaves more voters than running instances.
    /// </summary>
    private async Task WarnIfNeededAsync(CancellationToken limit)
    {
        if (first.Status is not { IsReady: true, Voters.Length: 2 or > 3 } status || limit.IsCancellationRequested)
        {
            return;
        }

        var survey = surveyor.TakeAsync(isLinear: false, limit).WaitAsync(limit);
        await ((Task)survey).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (survey.IsCompletedSuccessfully && await survey.ConfigureAwait(false) is var seen)
        {
            var assessment = new StopAssessment(seen, status.Node);
            if (
                status.Voters.Any(voter => seen.Find(voter) is { Departure: Departure.None })
                && assessment.FindRisks(countsHandover: false).Count > 0
            )
            {
                Warn(assessment, "there is no spare, and LeaveOnStop is not set");
            }
        }
    }

    private void Warn(StopAssessment? last, string cause)
    {
        var votes = last?.FindVotes() ?? [.. from one in loop.Status where one.Voters.Contains(one.Node) select one.Group];
        var risks = last?.FindRisks(countsHandover: false) ?? [];
        if (votes.Count + risks.Count > 0)
        {
            var risk =
                risks.Count > 0
                    ? string.Join("; ", risks.Take(NamedMax).Select(static one => one.Message))
                    : "each tolerates one failure less";
            Log.HandoverIncomplete(logger, cause, votes.Count, string.Join(' ', votes.Take(NamedMax)), risk);
        }
    }
}
