namespace Wetware.Linearizability;

/// <summary>An operation with its place in a system's log.</summary>
/// <param name="Operation">
/// The operation. If its outcome is unknown, pass it to the check if and only if its entry is in the log at the end of the test.
/// </param>
/// <param name="Index">The index of its log entry. For a read, the index that the replica had applied when it answered.</param>
public readonly record struct Certified<TInput, TOutput>(Operation<TInput, TOutput> Operation, ulong Index);
