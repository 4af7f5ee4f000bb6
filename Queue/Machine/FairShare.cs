namespace Wetware.Queue.Machine;

/// <summary>
/// Divides a step, which is one command's budget for due work such as expiries, among the queues that have such work, so that the overdue
/// work of one does not delay the others.
/// </summary>
internal static class FairShare
{
    /// <summary>Gives each queue with work an equal part of the rest of the step.</summary>
    /// <param name="state">
    /// The state. Its clock decides which queue goes first. That queue must vary, because the budget can run out before the last queue's
    /// turn.
    /// </param>
    /// <param name="queues">The queues, in the same order on all replicas.</param>
    /// <param name="step">The budget, as a number of work items.</param>
    /// <param name="hasWork">Whether a queue has work.</param>
    /// <param name="work">Does about the given number of items of a queue's work, and returns how many it has done.</param>
    public static void Run(
        QueueState state,
        IReadOnlyList<LiveQueue> queues,
        int step,
        Func<QueueState, LiveQueue, bool> hasWork,
        Func<QueueState, LiveQueue, int, int> work
    )
    {
        var waiting = 0;
        for (var i = 0; i < queues.Count; i++)
        {
            waiting += hasWork(state, queues[i]) ? 1 : 0;
        }

        for (var i = 0; i < queues.Count && waiting > 0 && step > 0; i++)
        {
            var queue = queues[(int)((state.Clock + (uint)i) % (uint)queues.Count)];
            if (hasWork(state, queue))
            {
                step -= work(state, queue, Math.Max(1, step / waiting--));
            }
        }
    }
}
