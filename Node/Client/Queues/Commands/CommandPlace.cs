namespace Wetware.Client;

/// <summary>
/// A command session and a command's number in it, by which the cluster recognizes retries. The state machine executes each such pair once,
/// and keeps the reply for a retry.
/// </summary>
internal readonly record struct CommandPlace(ulong Session, ulong Number);
