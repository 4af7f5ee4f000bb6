using Wetware.Tooling.Processes;

namespace Wetware.Fuzz.Processes;

/// <summary>Runs short system commands, and waits for them.</summary>
internal static class Shell
{
    /// <exception cref="ProcessFailure">The program failed.</exception>
    public static void Run(string program, params string[] arguments)
    {
        if (TryRun(program, arguments) is { } error)
        {
            throw new ProcessFailure($"{program} {string.Join(' ', arguments)}: {error}");
        }
    }

    /// <returns>Null; or the error output of a failed program.</returns>
    public static string? TryRun(string program, params string[] arguments) =>
        ChildProcess.Run(program, arguments, Pipes.Error) is { Code: not 0 } failed ? failed.Error.Trim() : null;

    /// <exception cref="ProcessFailure">The process has ended.</exception>
    public static void Signal(string name, int processId)
    {
        if (!ChildProcess.Signal(name, processId))
        {
            throw new ProcessFailure($"process {processId} has ended before SIG{name}");
        }
    }
}
