namespace Wetware.Linearizability;

/// <summary>An operation with its place in a system's log.</summary>
/// <param name="Operation">The operation. Include one with an unknown outcome exactly if its entry is in the final log.</param>
/// <param name="Index">The index of its log entry. For a read, the index that the replica had applied when it answered.</param>
public readonly record struct Certified<TInput, TOutput>(Operation<TInput, TOutput> Operation, ulong Index);
