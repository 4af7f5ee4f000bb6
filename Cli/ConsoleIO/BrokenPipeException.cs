namespace Wetware.Cli.ConsoleIO;

/// <summary>Standard output has no reader. The command cleans up, and ends without a message.</summary>
internal sealed class BrokenPipeException() : Exception("the output was closed");
