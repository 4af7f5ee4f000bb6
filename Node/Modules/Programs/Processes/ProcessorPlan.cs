using Wetware.Core;

namespace Wetware.Host.Services.Processes;

/// <summary>Divides processors among accounts by max-min fairness. The first processors are reserved for the node itself.</summary>
internal static class ProcessorPlan
{
    /// <summary>
    /// Returns the range of processors for each account; null if all runnable threads fit, so that no account needs to be confined.
    /// </summary>
    /// <param name="loads">The runnable threads of each account, in ascending order.</param>
    /// <param name="processors">The number of processors.</param>
    /// <param name="reserved">The number of processors to reserve for the node.</param>
    public static Range[]? Divide(int[] loads, int processors, int reserved)
    {
        Invariant.Check(loads is [] or [> 0, ..] && loads.SequenceEqual(loads.Order()));
        var next = reserved = Math.Min(reserved, processors - 1);
        var free = processors - reserved;
        if (loads.Sum() <= free || processors == 1)
        {
            return null;
        }

        var plan = new Range[loads.Length];
        if (loads.Length <= free)
        {
            for (var i = 0; i < loads.Length; i++)
            {
                plan[i] = next..(next += Math.Min(loads[i], (processors - next) / (loads.Length - i)));
            }

            Invariant.Check(next == processors);
            return plan;
        }

        // There are more accounts than free processors, so they form two sets with separate processors. Light accounts, which have fewer
        // than half the threads of the busiest account, are thus not crowded out by the heavy ones. If only one processor is free, the
        // light accounts share one of the node's reserved processors.
        var modest = loads.Count(load => load * 2 < loads[^1]);
        var border = modest == 0 || free == 1 ? reserved : reserved + Math.Clamp(free * modest / loads.Length, 1, free - 1);
        plan.AsSpan(..modest).Fill((free == 1 ? reserved - 1 : reserved)..border);
        plan.AsSpan(modest..).Fill(border..processors);
        return plan;
    }
}
