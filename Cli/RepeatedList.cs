using System.CommandLine;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Core;

namespace Wetware.Cli;

/// <summary>
/// The option <c>--watch</c> for listing commands that cannot stream changes from a node. It runs the command again every second.
/// </summary>
internal static class RepeatedList
{
    private static readonly Option<bool> s_watch = new("--watch", "-w")
    {
        Description =
            "Ask every second until interrupted, and print the result whenever it has changed. In a pipe, an empty line ends each.",
    };

    /// <summary>Adds the option to the commands below <paramref name="parent"/> that show a state which can change.</summary>
    public static void AddTo(Command parent)
    {
        foreach (var command in parent.Subcommands)
        {
            AddTo(command);
            var isList =
                command.Name is "ls" or "list"
                || (command.Name is "ps" or "status" or "info" or "health" or "find" or "show" && ConnectOptions.Of(command) is not null);
            if (isList && !command.Options.Any(static option => option.Name == s_watch.Name))
            {
                command.Add(s_watch);
            }
        }
    }

    public static bool IsAsked(ParseResult parsed) => parsed.GetResult(s_watch) is { Implicit: false } && parsed.GetValue(s_watch);

    /// <summary>
    /// Repeats a command every second. An outage does not end the watch, because people watch for outages. Another kind of failure ends it
    /// only in the first run.
    /// </summary>
    public static async Task<int> RunAsync(Func<Task<int>> run, CancellationToken stop)
    {
        (string Output, string Error)? shown = null;
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        try
        {
            while (true)
            {
                var next = await CaptureAsync(run, isFirst: shown is null);
                if (next != shown)
                {
                    // If the screen cannot be cleared, print an empty line after each result. Otherwise a change to an empty list would be
                    // invisible.
                    var isAppended = Console.IsOutputRedirected || !AnsiColors.HasEscapes;
                    Console.Write(isAppended ? next.Output + Environment.NewLine : TerminalWriter.Own("\e[H\e[J") + next.Output);
                    Console.Error.Write(next.Error);
                    shown = next;
                }

                await timer.WaitForNextTickAsync(stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return ExitCode.Success;
        }
    }

    private static async Task<(string Output, string Error)> CaptureAsync(Func<Task<int>> run, bool isFirst)
    {
        var (realOutput, realError) = (Console.Out, Console.Error);
        await using StringWriter output = new(),
            error = new();
        Console.SetOut(output);
        Console.SetError(error);
        try
        {
            await run();
            return (output.ToString(), error.ToString());
        }
        catch (WetwareException failure) when (!isFirst || Failures.IsOutage(failure))
        {
            return (output.ToString(), $"{error}ww: {failure.Message}{Environment.NewLine}");
        }
        finally
        {
            Console.SetOut(realOutput);
            Console.SetError(realError);
        }
    }
}
