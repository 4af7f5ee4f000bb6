namespace Wetware.Queue;

/// <summary>A snapshot of a <c>QueueMachine</c> is damaged or incomplete.</summary>
/// <param name="message">What is wrong.</param>
internal sealed class QueueSnapshotException(string message) : Exception(message);
