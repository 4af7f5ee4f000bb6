using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Wetware.Tooling.Processes;

namespace Wetware.Tooling;

/// <summary>
/// Runs the area (subcommand) of a tool that the command line selects, or else, for <c>smoke</c>, a short run of every area.
/// </summary>
internal static class Areas
{
    private const int UsageExitCode = 2;
    private const int InterruptedExitCode = 130;

    /// <summary>The time that an interrupted area has to stop its processes and to delete its folders.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    /// <summary>Runs the area that the arguments select. Returns the exit code: 0 for success, 2 for invalid arguments.</summary>
    public static int Run(string description, Area[] areas, string[] args)
    {
        var root = new RootCommand(description);
        foreach (var area in areas)
        {
            root.Add(area.Command);
        }

        var smoke = new Command("smoke", "A few seconds of each area, for CI.");
        var only = new Option<string?>("--only") { Description = "Runs only the areas in simulated time, or only those in real time." };
        if (Array.Exists(areas, static area => area.IsSimulated))
        {
            smoke.Add(only.AcceptOnlyFromAmong("simulated", "real"));
        }

        smoke.SetAction(parsed =>
            Smoke(root, parsed.GetValue(only) is { } time ? Array.FindAll(areas, area => area.IsSimulated == (time == "simulated")) : areas)
        );
        root.Add(smoke);
        if (args.Length > 0)
        {
            return Run(root, areas, root.Parse(args));
        }

        root.Parse("--help").Invoke();
        return UsageExitCode;
    }

    private static int Run(RootCommand root, Area[] areas, ParseResult parsed)
    {
        var words = parsed.Tokens.Select(static token => token.Value).ToArray();
        if (Array.Exists(areas, area => area.HasOwnNetwork && area.Command.Name == words[0]) && OwnNetwork.CanEnter)
        {
            return OwnNetwork.Enter(words);
        }

        if (parsed.Errors.Count == 0)
        {
            var invocation = new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };
            return parsed.Action is AsynchronousCommandLineAction ? RunUntilSignal(parsed, invocation) : parsed.Invoke(invocation);
        }

        Console.Error.WriteLine($"{root.Name}: {Trouble(parsed)}");
        Console.Error.WriteLine($"try: {Path(parsed.CommandResult)} --help");
        return UsageExitCode;
    }

    /// <summary>The first SIGINT or SIGTERM cancels the area, and a second SIGINT ends the process.</summary>
    private static int RunUntilSignal(ParseResult parsed, InvocationConfiguration invocation)
    {
        using var stop = new CancellationTokenSource();
        using var late = new Timer(static _ => Environment.Exit(InterruptedExitCode));
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Cancel);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Cancel);
        try
        {
            var code = parsed.InvokeAsync(invocation, stop.Token).GetAwaiter().GetResult();
            return stop.IsCancellationRequested ? InterruptedExitCode : code;
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // A terminal also interrupts the child processes, so any failure can follow.
            return InterruptedExitCode;
        }

        void Cancel(PosixSignalContext signal)
        {
            signal.Cancel = signal.Signal == PosixSignal.SIGTERM || !stop.IsCancellationRequested;
            late.Change(Grace, Timeout.InfiniteTimeSpan);
            _ = stop.CancelAsync();
        }
    }

    // Reports the unknown argument in one line, instead of a missing one that results from it.
    private static string Trouble(ParseResult parsed) =>
        parsed.UnmatchedTokens is [var unknown, ..] ? $"unknown argument '{unknown}'"
        : parsed.Errors[0].SymbolResult is ArgumentResult { Parent: CommandResult } taken
        && taken.Tokens.FirstOrDefault(static token => token.Value is ['-', '-', ..]) is { } option
            ? $"unknown option '{option.Value}'"
        : string.Join(' ', parsed.Errors[0].Message.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    private static string Path(CommandResult result) =>
        result.Parent is CommandResult parent ? $"{Path(parent)} {result.Command.Name}" : result.Command.Name;

    private static int Smoke(RootCommand root, Area[] areas)
    {
        var failed = 0;
        foreach (var (area, line) in areas.SelectMany(area => area.Smoke.Select(line => (area, line))))
        {
            Console.WriteLine($"-- {root.Name} {area.Command.Name} {line}");
            var clock = Stopwatch.StartNew();
            string[] words = [area.Command.Name, .. CommandLineParser.SplitCommandLine(line)];
            var code = area.HasOwnProcess
                ? ChildProcess.Run("dotnet", [typeof(Areas).Assembly.Location, .. words], Pipes.None).Code
                : Run(root, areas, root.Parse(words));
            Console.WriteLine($"-- {area.Command.Name}: {(code == 0 ? "ok" : $"exit code {code}")} in {clock.Elapsed.TotalSeconds:0.0} s");
            if (code == InterruptedExitCode)
            {
                return code;
            }

            failed += code == 0 ? 0 : 1;
        }

        return failed == 0 ? 0 : 1;
    }
}
