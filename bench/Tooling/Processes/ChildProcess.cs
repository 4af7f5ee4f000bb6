using System.Diagnostics;

namespace Wetware.Tooling.Processes;

/// <summary>Launches the processes of the benchmarks, the fuzzers and the tests. A missing program throws a <c>Win32Exception</c>.</summary>
internal static class ChildProcess
{
    /// <summary>Describes a start, to which the caller can add variables and a folder.</summary>
    public static ProcessStartInfo Describe(string program, IEnumerable<string> arguments, Pipes pipes = Pipes.Output | Pipes.Error) =>
        new(program, arguments)
        {
            UseShellExecute = false,
            RedirectStandardInput = pipes.HasFlag(Pipes.Input),
            RedirectStandardOutput = pipes.HasFlag(Pipes.Output),
            RedirectStandardError = pipes.HasFlag(Pipes.Error),
        };

    /// <summary>Keeps the child from inheriting the environment variables with a prefix.</summary>
    public static void RemoveVariables(ProcessStartInfo start, string prefix)
    {
        foreach (var name in start.Environment.Keys.Where(name => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase)).ToArray())
        {
            start.Environment.Remove(name);
        }
    }

    /// <summary>Starts a process. The caller must read its pipes, and end it.</summary>
    public static Process Start(ProcessStartInfo start) =>
        Process.Start(start) ?? throw new InvalidOperationException($"{start.FileName} did not start");

    /// <inheritdoc cref="Start(ProcessStartInfo)"/>
    public static Process Start(string program, IEnumerable<string> arguments, Pipes pipes = Pipes.Output | Pipes.Error) =>
        Start(Describe(program, arguments, pipes));

    /// <summary>Runs a program to its end.</summary>
    public static ChildExit Run(string program, IEnumerable<string> arguments, Pipes pipes = Pipes.Output | Pipes.Error) =>
        Run(Describe(program, arguments, pipes));

    /// <summary>Runs a program to its end. Input needs <see cref="Pipes.Input"/>.</summary>
    public static ChildExit Run(ProcessStartInfo start, byte[]? input = null) =>
        CompleteAsync(start, input, CancellationToken.None).GetAwaiter().GetResult();

    /// <summary>Runs a program to its end. At the limit, it is killed with its descendants.</summary>
    public static Task<ChildExit> RunAsync(ProcessStartInfo start, CancellationToken limit) => CompleteAsync(start, input: null, limit);

    /// <summary>Sends a signal through the shell, because a system need not have the program <c>kill</c>.</summary>
    /// <param name="name">The name of the signal, without SIG.</param>
    /// <param name="processId">A process that the caller has started.</param>
    /// <returns>False if the process has ended.</returns>
    public static bool Signal(string name, int processId)
    {
        using var shell = Start("sh", ["-c", $"kill -s {name} {processId}"], Pipes.None);
        shell.WaitForExit();
        return shell.ExitCode == 0;
    }

    private static async Task<ChildExit> CompleteAsync(ProcessStartInfo start, byte[]? input, CancellationToken limit)
    {
        using var process = Start(start);
        using var output = new MemoryStream();

        // All pipes are served at once, because the child waits whenever one of them is full.
        var error = start.RedirectStandardError ? process.StandardError.ReadToEndAsync(CancellationToken.None) : Task.FromResult("");
        var ended = Task.WhenAll(
            error,
            start.RedirectStandardOutput
                ? process.StandardOutput.BaseStream.CopyToAsync(output, CancellationToken.None)
                : Task.CompletedTask,
            start.RedirectStandardInput ? FeedAsync(process.StandardInput.BaseStream, input) : Task.CompletedTask,
            process.WaitForExitAsync(CancellationToken.None)
        );
        await ended.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var isLate = !ended.IsCompleted;
        if (isLate)
        {
            process.Kill(entireProcessTree: true);
        }

        await ended.ConfigureAwait(false);
        return new(process.ExitCode, output.ToArray(), await error.ConfigureAwait(false), isLate);
    }

    private static async Task FeedAsync(Stream pipe, byte[]? input)
    {
        await using (pipe.ConfigureAwait(false))
        {
            // A child may end without reading its input. Its exit code says whether that is a failure.
            await pipe.WriteAsync(input).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
