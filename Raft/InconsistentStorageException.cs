namespace Wetware.Raft;

/// <summary>
/// The stored state of a node contradicts itself. The node cannot start, because it might vote twice or forget entries that it
/// acknowledged.
/// </summary>
public sealed class InconsistentStorageException(string message) : Exception(message);
