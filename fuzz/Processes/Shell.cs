using System.Diagnostics;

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
    public static string? TryRun(string program, params string[] arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments) { RedirectStandardError = true, UseShellExecute = false }
        )!;
        var error = process.StandardError.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? null : error.Trim();
    }
}
