using Wetware.Client;

namespace Wetware.Cli.Programs;

/// <summary>Follows a program to its end, as a shell follows its child.</summary>
internal static class ProgramRun
{
    private const int CodeMask = 0xff;
    private static readonly TimeSpan s_killTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Waits for the program, prints the reason if it was killed or trapped, and returns its exit code. A cancellation kills the program.
    /// </summary>
    public static async Task<int> FollowAsync(RemoteProcess process, string name, CancellationToken cancellationToken)
    {
        try
        {
            return Report(await process.WaitAsync(cancellationToken).ConfigureAwait(false), name);
        }
        catch (Exception) when (cancellationToken.IsCancellationRequested)
        {
            using var limit = new CancellationTokenSource(s_killTimeout);
            await process.KillAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw new OperationCanceledException(cancellationToken);
        }
    }

    /// <summary>Prints the results or the reason, and returns the exit code.</summary>
    public static int Report(ProcessOutcome outcome, string name)
    {
        if (outcome.Ending != ProcessEnding.Exited)
        {
            Console.Error.WriteLine($"ww: {name} {(outcome.Ending == ProcessEnding.Killed ? "was killed" : "trapped: " + outcome.Reason)}");
        }

        if (outcome.Results.Length > 0)
        {
            Console.WriteLine(outcome.Results);
        }

        var code = (int)(outcome.ExitCode & CodeMask);
        if (code == 0 && outcome.ExitCode != 0)
        {
            // A shell sees only the lowest byte, and would take this failure for a success.
            Console.Error.WriteLine($"ww: {name} exited with {outcome.ExitCode}, which is reported as {CodeMask}");
            return CodeMask;
        }

        return code;
    }
}
