namespace Wetware.Linearizability.Engine;

/// <summary>
/// A specialized checker for one kind of object, such as a queue. It decides some histories in polynomial time, without a search.
/// </summary>
internal interface IMonitor<TInput, TOutput>
{
    /// <summary>Decides a history; returns null if it is not of a form that this checker supports.</summary>
    /// <param name="history">The operations on one independent part of the object, such as one key of a map.</param>
    /// <param name="order">
    /// An empty list. For a linearizable history, it receives the positions in a valid order. Otherwise, it may receive an order that is
    /// valid up to the operation that is probably wrong.
    /// </param>
    /// <param name="budget">The limits on time and memory.</param>
    Verdict? Check(Operation<TInput, TOutput>[] history, List<int> order, Budget budget);

    /// <summary>The positions of a minimal failing part of a history; null to leave that to the search.</summary>
    int[]? Minimize(Operation<TInput, TOutput>[] history, Budget budget) => null;

    /// <summary>
    /// Verifies an order by replaying it on a mutable object, where the model's immutable states would be too slow. Returns whether the
    /// order is valid; null to have it replayed on the model instead.
    /// </summary>
    bool? Replays(Operation<TInput, TOutput>[] history, List<int> order) => null;

    /// <summary>
    /// Before a search, simplifies the operations with an unknown outcome whose effects no call has observed. An operation that no valid
    /// order needs gets the call id <see cref="Schedule.Pruned"/>, and interchangeable operations get the same call id. The ids are changed
    /// in <c>calls</c>, which has one for each operation.
    /// </summary>
    void Prune(Operation<TInput, TOutput>[] history, int[] calls, Budget budget) { }
}
