namespace Wetware.Cli;

/// <summary>The exit codes of the process.</summary>
internal static class ExitCode
{
    public const int Success = 0;

    /// <summary>The command was valid and failed.</summary>
    public const int Failure = 1;

    /// <summary>The command line is invalid, or an option has an invalid value.</summary>
    public const int Usage = 2;

    /// <summary>No node could be reached, or none accepted the login.</summary>
    public const int CannotConnect = 3;

    /// <summary>The command names something that does not exist.</summary>
    public const int NotFound = 4;

    /// <summary>The node knows no leader.</summary>
    public const int NoQuorum = 5;

    /// <summary>
    /// <c>ww check</c> could not decide whether a history is linearizable, for example because it reached its limit of time or memory.
    /// </summary>
    public const int Undecided = 6;

    /// <summary>A crawl has lost pages, or its rows have failed a check, so its output is not complete.</summary>
    public const int Incomplete = 7;

    /// <summary>The user interrupted the command. Shells report the same code for a process that SIGINT has ended.</summary>
    public const int Interrupted = 130;
}
