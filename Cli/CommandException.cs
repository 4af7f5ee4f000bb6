namespace Wetware.Cli;

/// <summary>A command failed for a reason that the user can fix. The message is one line with the reason and what to do.</summary>
internal sealed class CommandException(string message) : Exception(message);
