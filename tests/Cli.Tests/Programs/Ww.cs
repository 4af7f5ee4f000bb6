using System.Diagnostics;
using Wetware.Tooling.Processes;

namespace Wetware.Cli.Tests.Programs;

/// <summary>Runs ww as users do, in its own process.</summary>
internal static class Ww
{
    private static readonly string s_program = Path.Combine(AppContext.BaseDirectory, "ww.dll");

    /// <summary>Runs a command to its end.</summary>
    public static Task<Ended> RunAsync(params string[] arguments) => RunAsync(StartInfo(arguments), arguments);

    /// <summary>Runs a command that pauses by design, for at most <c>pauses</c> in all. That time does not count as a hang.</summary>
    public static Task<Ended> RunAsync(TimeSpan pauses, params string[] arguments) =>
        RunAsync(StartInfo(arguments), "ww " + string.Join(' ', arguments), pauses);

    /// <summary>Runs a command with additional environment variables.</summary>
    public static Task<Ended> RunAsync((string Name, string Value)[] variables, params string[] arguments)
    {
        var start = StartInfo(arguments);
        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value;
        }

        return RunAsync(start, arguments);
    }

    /// <summary>Runs a command as another user. Needs root.</summary>
    public static Task<Ended> RunAsAsync(string user, params string[] arguments) =>
        RunUnderAsync(["setpriv", "--reuid=" + user, "--clear-groups"], arguments);

    /// <summary>Runs a command through a launcher program.</summary>
    public static Task<Ended> RunUnderAsync(string[] launcher, params string[] arguments)
    {
        var start = StartInfo(arguments);
        Under(launcher, start);
        return RunAsync(start, arguments);
    }

    /// <summary>Changes the start info so that a launcher program runs the command.</summary>
    public static void Under(string[] launcher, ProcessStartInfo start)
    {
        if (launcher is [var program, .. var arguments])
        {
            string[] before = [.. arguments, start.FileName];
            for (var i = 0; i < before.Length; i++)
            {
                start.ArgumentList.Insert(i, before[i]);
            }

            start.FileName = program;
        }
    }

    private static Task<Ended> RunAsync(ProcessStartInfo start, string[] arguments) => RunAsync(start, "ww " + string.Join(' ', arguments));

    /// <summary>Runs any program to its end.</summary>
    public static async Task<Ended> RunAsync(ProcessStartInfo start, string command, TimeSpan pauses = default)
    {
        var stop = TestContext.Current.CancellationToken;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(Patience.Limit + pauses);
        var ended = await ChildProcess.RunAsync(start, limit.Token);
        stop.ThrowIfCancellationRequested();
        return ended.IsKilled
            ? throw new TimeoutException($"{command} hangs\n-- output\n{ended.Output}\n-- error\n{ended.Error}")
            : new Ended(command, ended.Code, ended.Output, ended.Error);
    }

    /// <summary>The start info, without environment variables of the test runner.</summary>
    public static ProcessStartInfo StartInfo(IEnumerable<string> arguments)
    {
        var start = ChildProcess.Describe("dotnet", [s_program, .. arguments]);
        ChildProcess.RemoveVariables(start, "WW_");
        return start;
    }

    public static Process Start(ProcessStartInfo start) => ChildProcess.Start(start);
}
