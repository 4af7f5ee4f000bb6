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
    /// <param name="reserved">How many of them the node wants.</param>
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

        // There are more accounts than free processors. Accounts with fewer than half the threads of the busiest one get processors apart
        // from the others, which would crowd them out. If only one processor is free, they share one of the node's.
        var modest = loads.Count(load => load * 2 < loads[^1]);
        var border = modest == 0 || free == 1 ? reserved : reserved + Math.Clamp(free * modest / loads.Length, 1, free - 1);
        plan.AsSpan(..modest).Fill((free == 1 ? reserved - 1 : reserved)..border);
        plan.AsSpan(modest..).Fill(border..processors);
        return plan;
    }
}
