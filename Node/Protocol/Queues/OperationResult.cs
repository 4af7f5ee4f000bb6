namespace Wetware.Protocol.Queues;

/// <summary>The result of an operation in a transaction.</summary>
/// <param name="Outcome">The outcome of an enqueue; Done for other operations.</param>
/// <param name="Offset">The offset of an accepted message.</param>
public readonly record struct OperationResult(OperationOutcome Outcome, ulong Offset);
