namespace Wetware.Client;

/// <summary>A place in the window of a command session. A machine executes each number there once, and keeps the last reply.</summary>
internal readonly record struct CommandPlace(ulong Session, ulong Number);
