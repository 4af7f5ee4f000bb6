namespace Wetware.Linearizability.Engine;

/// <summary>
/// A specialized checker for one kind of object, such as a queue. It decides some histories in polynomial time, without a search.
/// </summary>
internal interface IMonitor<TInput, TOutput>
{
    /// <summary>The verdict; null if the history is not of the form that the monitor decides.</summary>
    /// <param name="history">The operations of one partition.</param>
    /// <param name="order">
    /// An empty list, which receives the positions of a linearizable history in a valid order.
    /// For another history, it may receive an order that breaks at the suspect.
    /// </param>
    /// <param name="budget">What it may use.</param>
    Verdict? Check(Operation<TInput, TOutput>[] history, List<int> order, Budget budget);

    /// <summary>The positions of a minimal failing part of a history; null to leave that to the search.</summary>
    int[]? Minimize(Operation<TInput, TOutput>[] history, Budget budget) => null;

    /// <summary>Replays the monitor's order on a plain object, if the model's immutable states are too slow for that; otherwise null.</summary>
    bool? Replays(Operation<TInput, TOutput>[] history, List<int> order) => null;

    /// <summary>
    /// Simplifies the unknown operations that nobody has observed, before a search. One that no order needs gets the call
    /// <see cref="Schedule.Pruned"/>, and interchangeable ones get the same call.
    /// </summary>
    void Prune(Operation<TInput, TOutput>[] history, int[] calls, Budget budget) { }
}
