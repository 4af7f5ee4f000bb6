namespace Wetware.Generator;

/// <summary>The command line is invalid. The message is for the user.</summary>
internal sealed class UsageException(string message) : Exception(message);
