namespace Wetware.Raft.Log;

/// <summary>
/// The disk has no room for another log segment, a group's entry in the state file, or a snapshot. Room is reserved before it is used, so
/// appended data is not lost, and the log continues when there is room again.
/// </summary>
/// <param name="message">What could not be written.</param>
/// <param name="inner">The error of the file system.</param>
public sealed class DiskFullException(string message, Exception? inner = null) : LogException(message, inner);
