using System.Text.Json;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;

namespace Wetware.Cli.Programs;

/// <summary>Connects a program to the console and follows it to its end, as a shell follows its child.</summary>
/// <param name="isJson">Whether each line of its output, and its outcome, is a JSON object.</param>
/// <param name="nodeName">The name of the program's node, if several programs share the console; otherwise null.</param>
internal sealed class ProgramRun(bool isJson, string? nodeName = null) : IDisposable
{
    private const int CodeMask = 0xff;
    private static readonly TimeSpan s_killTimeout = TimeSpan.FromSeconds(5);

    private readonly Stream _output =
        isJson ? new PrefixedLineWriter(Console.Out, output => JsonSerializer.Serialize(new { nodeName, output }))
        : nodeName is null ? new ProgramOutput(isTrusted: true)
        : new PrefixedLineWriter(Console.Out, line => $"/{nodeName}  {line}");

    private readonly Stream _error = nodeName is null
        ? new ProgramOutput(isError: true, isTrusted: true)
        : new PrefixedLineWriter(Console.Error, line => $"/{nodeName}  {line}");

    /// <summary>Attaches the console's streams to a request. If several programs share the console, none gets standard input.</summary>
    public ProcessRequest WithStreams(ProcessRequest request) =>
        request with
        {
            Input = nodeName is null ? StandardInput.Open() : request.Input,
            Output = _output,
            Error = _error,
        };

    /// <summary>
    /// Waits for the program, prints the reason if it was killed or trapped, and returns its exit code. A cancellation kills the program.
    /// </summary>
    public async Task<int> FollowAsync(RemoteProcess process, string name, CancellationToken cancellationToken)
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

    /// <summary>
    /// Prints the values that the program's function has returned, or why the program was killed or trapped. Returns the exit code.
    /// </summary>
    public int Report(ProcessOutcome outcome, string name)
    {
        _output.Dispose();
        if (outcome.Ending != ProcessEnding.Exited)
        {
            Console.Error.WriteLine($"ww: {name} {(outcome.Ending == ProcessEnding.Killed ? "was killed" : "trapped: " + outcome.Reason)}");
        }

        if (isJson)
        {
            var (ending, results) = (
                outcome.Ending.ToString().ToLowerInvariant(),
                outcome.Results.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            );
            Console.WriteLine(
                JsonSerializer.Serialize(
                    new
                    {
                        nodeName,
                        exitCode = outcome.ExitCode,
                        ending,
                        reason = outcome.Reason,
                        results,
                    }
                )
            );
        }
        else if (outcome.Results.Length > 0)
        {
            Console.WriteLine(outcome.Results);
        }

        var code = (int)(outcome.ExitCode & CodeMask);
        if (code == 0 && outcome.ExitCode != 0)
        {
            // A shell sees only the lowest byte of an exit code, so it would take a code such as 256 for success.
            Console.Error.WriteLine($"ww: {name} exited with {outcome.ExitCode}, which is reported as {CodeMask}");
            return CodeMask;
        }

        return code;
    }

    /// <summary>Prints any last lines that have no line end.</summary>
    public void Dispose()
    {
        _output.Dispose();
        _error.Dispose();
    }
}
