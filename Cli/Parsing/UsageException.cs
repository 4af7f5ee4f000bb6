namespace Wetware.Cli.Parsing;

/// <summary>A command line is invalid. The message is one sentence that says what to type.</summary>
internal sealed class UsageException(string message) : Exception(message);
