namespace Wetware.Client;

/// <summary>The end of a program.</summary>
/// <param name="ExitCode">The program's exit code; 134 for a trap and 137 for a kill, as in shells.</param>
/// <param name="Ending">How it ended.</param>
/// <param name="Reason">The reason in one line; empty if it exited by itself.</param>
public sealed record ProcessOutcome(uint ExitCode, ProcessEnding Ending, string Reason)
{
    /// <summary>The numbers that <see cref="ProcessRequest.Function"/> returned, with spaces between them.</summary>
    public string Results { get; init; } = "";
}
