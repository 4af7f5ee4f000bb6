using System.ComponentModel;

namespace Wetware.Queue;

/// <summary>A snapshot of a <c>QueueMachine</c> is damaged or incomplete.</summary>
/// <param name="message">What is wrong.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class QueueSnapshotException(string message) : Exception(message);
