namespace Wetware.Raft.Log;

/// <summary>
/// A file of an open log was deleted, moved or replaced. Writes to it would still succeed, but the next start would not find them. It is
/// the inner exception of a <see cref="LogFailedException"/>.
/// </summary>
/// <param name="message">Names the file.</param>
public sealed class LogRemovedException(string message) : IOException(message);
