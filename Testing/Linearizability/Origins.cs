namespace Wetware.Linearizability;

/// <summary>
/// Where the operations of a history file come from. Each array is indexed by the operation's position in the history, and is null if the
/// history is not from a file.
/// </summary>
/// <param name="Lines">The line of each invocation.</param>
/// <param name="Keys">The key of the object that each operation uses, if the file covers several independent objects.</param>
internal readonly record struct Origins(int[]? Lines, object?[]? Keys);
