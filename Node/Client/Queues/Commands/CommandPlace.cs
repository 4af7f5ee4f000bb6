namespace Wetware.Client;

/// <summary>
/// The session and the number of a command. The state machine executes each such pair once, and keeps the reply for a retry.
/// </summary>
internal readonly record struct CommandPlace(ulong Session, ulong Number);
