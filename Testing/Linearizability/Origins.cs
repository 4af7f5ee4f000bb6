namespace Wetware.Linearizability;

/// <summary>What a file says about its operations beyond their calls, by position.</summary>
/// <param name="Lines">The line of each invocation.</param>
/// <param name="Keys">The independent object that each operation uses.</param>
internal readonly record struct Origins(int[]? Lines, object?[]? Keys);
