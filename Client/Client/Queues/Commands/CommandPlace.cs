namespace Wetware.Client;

/// <summary>
/// A command session and a command's number in it, by which the cluster recognizes retries. The cluster executes the command with a given
/// pair only once, and keeps the reply for a retry.
/// </summary>
internal readonly record struct CommandPlace(ulong Session, ulong Number);
