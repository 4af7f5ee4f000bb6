using Wetware.Core;
using Wetware.Host.Consensus.Proposals;
using Wetware.Protocol.Health;

namespace Wetware.Host.Health;

/// <summary>The health conditions about the cluster's replicated clock, and about the clock of this node's host.</summary>
internal static class ClockConditions
{
    /// <summary>The smallest clock difference that is reported, in milliseconds.</summary>
    private const long MillisecondsMin = 60_000;

    public static IEnumerable<HealthCondition> Of(ClockReading reading, NodeId self)
    {
        var (state, skew) = reading;
        if (state.Gap > 0)
        {
            yield return new(
                ConditionKind.ClockGap,
                default,
                $"the cluster was stopped for {Rough((long)state.Gap)}, or its clocks are wrong; "
                    + $"retention and expiry count that time only from {Date(state.DateOf(state.GraceEnd))} on"
            );
        }

        if (state.Offset >= MillisecondsMin)
        {
            yield return new(
                ConditionKind.ClockAhead,
                default,
                $"the cluster's clock is {Rough((long)state.Offset)} ahead of its members' clocks; dates are converted"
            );
        }

        if (Math.Abs(skew) >= MillisecondsMin)
        {
            var message = $"the clock of this machine is {Rough(Math.Abs(skew))} {(skew > 0 ? "ahead of" : "behind")} the cluster's date";
            yield return new(ConditionKind.ClockSkew, default, message) { Replica = self };
        }
    }

    private static string Date(ulong milliseconds) =>
        $"{DateTimeOffset.FromUnixTimeMilliseconds((long)Math.Min(milliseconds, Protocol.Queues.QueueLimits.TimeMillisecondsMax)):u}";

    private static string Rough(long milliseconds) =>
        TimeSpan.FromMilliseconds(milliseconds) switch
        {
            { TotalDays: >= 2 and var days } => $"{days:0} days",
            { TotalHours: >= 2 and var hours } => $"{hours:0} hours",
            var time => $"{time.TotalMinutes:0} min",
        };
}
