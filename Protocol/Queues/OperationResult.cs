namespace Wetware.Protocol.Queues;

/// <summary>The result of an operation in a transaction.</summary>
/// <param name="Outcome">The outcome of an enqueue or a delete; Done for other operations.</param>
/// <param name="Offset">The offset of an accepted message. For a put or a delete, the revision of that change.</param>
internal readonly record struct OperationResult(OperationOutcome Outcome, ulong Offset)
{
    /// <summary>The revision of a put or a delete; 0 if nothing was deleted. It is stored in <see cref="Offset"/>.</summary>
    internal ulong Revision => Offset;
}
