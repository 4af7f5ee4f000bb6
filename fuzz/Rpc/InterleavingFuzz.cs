using System.Diagnostics;
using System.Text.Json;
using Microsoft.CodeAnalysis;
using Wetware.Fuzz.Mutants;

namespace Wetware.Fuzz.Rpc;

/// <summary>
/// Runs scenarios in which Coyote chooses, at each lock, await and task, the thread that continues. The program
/// fuzz/Interleavings is rewritten for this, and runs in a process of its own.
/// </summary>
internal static class InterleavingFuzz
{
    private const string Assembly = "Wetware.Fuzz.Interleavings";

    /// <summary>The time that a process may take longer than it was told, for its start and its end on a busy machine.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromMinutes(1);

    private static readonly string s_program = Path.GetFullPath(
        Path.Combine(AppContext.BaseDirectory, "../../../Interleavings/bin/Release/net10.0")
    );

    /// <summary>Races between a pipelined call and its results, each with the scenario that finds it.</summary>
    public static readonly (string Scenario, Mutant Fault)[] Planted =
    [
        (
            "pipelined",
            new(
                "looks-into-another-call",
                "Rpc/Rpc/CallContext.cs",
                "return Version == version ? Pipeline(path).Hook.AddReference() : null;",
                "return Pipeline(path).Hook.AddReference();"
            )
        ),
        (
            "canceled",
            new(
                "cancels-without-owning",
                "Rpc/Rpc/Hooks/OutgoingCall.cs",
                "Interlocked.Increment(ref _owners); link = _link; } Cancel(); "
                    + "var isOurs = link is not null && link.Abandon(this, version);"
                    + " DropOwner(); return isOurs;",
                "link = _link; } Cancel(); return link is not null && link.Abandon(this, version);"
            )
        ),
        (
            "ordered",
            new(
                "returns-before-pipelined",
                "Rpc/Rpc/Hooks/IncomingCall.cs",
                "SettleAll(waiting, results, kept); _link!.Return(this, results, error);",
                "_link!.Return(this, results, error); SettleAll(waiting, results, kept);"
            )
        ),
    ];

    /// <summary>Explores one scenario or all, or runs the schedule of a trace.</summary>
    /// <returns>The exit code.</returns>
    public static int Run(string scenario, int seconds, ulong seed, string? trace) => Explore(null, scenario, seconds, seed, trace).Code;

    /// <summary>Plants the faults that one scenario finds, or all. Each must be found.</summary>
    /// <returns>The exit code.</returns>
    public static int RunCanary(string scenario, int seconds, ulong seed)
    {
        var planted = Array.FindAll(Planted, planted => scenario == "all" || planted.Scenario == scenario);
        if (planted.Length == 0)
        {
            Console.Error.WriteLine($"no fault is planted for a scenario '{scenario}'");
            return 2;
        }

        var missed = 0;
        foreach (var (finder, fault) in planted)
        {
            var clock = Stopwatch.StartNew();
            var (code, output) = Explore(fault, finder, seconds, seed, null);
            var failure = output.Split('\n').FirstOrDefault(static line => line.StartsWith("FAILED", StringComparison.Ordinal));
            var isFound = code == 1 && failure is not null;
            var outcome = isFound ? $"{output.Split('\n')[0]}; {failure}" : $"NOT FOUND\n{output}";
            Console.WriteLine($"{fault.Name}, {clock.Elapsed.TotalSeconds:0.0} s: {outcome}");
            missed += isFound ? 0 : 1;
        }

        return missed == 0 ? 0 : 1;
    }

    private static (int Code, string Output) Explore(Mutant? fault, string scenario, int seconds, ulong seed, string? trace)
    {
        var folder = Directory.CreateTempSubdirectory("interleavings");
        try
        {
            var rewritten = Path.Combine(folder.FullName, "rewritten");
            Rewrite(fault is null ? s_program : Plant(fault, folder.CreateSubdirectory("planted").FullName), rewritten);
            string[] what = [Path.Combine(rewritten, Assembly + ".dll"), scenario, $"{seconds}", $"{(uint)seed}"];
            return Start(
                TimeSpan.FromSeconds(seconds) + s_grace,
                isCaptured: fault is not null,
                trace is null ? what : [.. what, Path.GetFullPath(trace)]
            );
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Puts a copy of the program with the fault into a folder.</summary>
    private static string Plant(Mutant fault, string folder)
    {
        foreach (var file in Directory.EnumerateFiles(s_program).Where(static file => !file.EndsWith(".pdb", StringComparison.Ordinal)))
        {
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        }

        var image = MutantCompiler.Compile(
            fault,
            Assembly,
            OutputKind.ConsoleApplication,
            File.ReadLines(Path.Combine(folder, "sources.txt")),
            Directory.EnumerateFiles(folder, "Microsoft.Coyote*.dll")
        );
        File.WriteAllBytes(Path.Combine(folder, Assembly + ".dll"), image);
        return folder;
    }

    /// <summary>Has Coyote replace all that waits or wakes by what it controls.</summary>
    private static void Rewrite(string from, string to)
    {
        var options = to + ".json";
        File.WriteAllText(
            options,
            JsonSerializer.Serialize(
                new
                {
                    AssembliesPath = from,
                    OutputPath = to,
                    Assemblies = new[] { Assembly + ".dll" },
                }
            )
        );
        var (code, output) = Start(s_grace, isCaptured: true, Path.Combine(s_program, "coyote", "coyote.dll"), "rewrite", options);
        if (code != 0)
        {
            throw new InvalidOperationException($"coyote could not rewrite {from}: {output}");
        }
    }

    /// <returns>The exit code, and the output if it is captured.</returns>
    private static (int Code, string Output) Start(TimeSpan limit, bool isCaptured, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = isCaptured };
        start.Environment["DOTNET_ROLL_FORWARD"] = "Major";
        start.Environment["COYOTE_CLI_TELEMETRY_OPTOUT"] = "1";
        using var process = Process.Start(start)!;
        var output = isCaptured ? process.StandardOutput.ReadToEndAsync() : Task.FromResult("");
        if (!process.WaitForExit(limit))
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"{Path.GetFileName(arguments[0])} still runs after {limit.TotalSeconds} s");
        }

        return (process.ExitCode, output.Result);
    }
}
