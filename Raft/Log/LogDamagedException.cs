namespace Wetware.Raft.Log;

/// <summary>
/// The log cannot read stored data, although the disk works. Opening the log again identifies the missing entries, which can then be
/// fetched from peers.
/// </summary>
/// <param name="message">What cannot be read.</param>
public sealed class LogDamagedException(string message) : LogException(message);
