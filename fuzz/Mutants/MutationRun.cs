using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Wetware.Fuzz.Raft;
using Wetware.Tooling;

namespace Wetware.Fuzz.Mutants;

/// <summary>
/// Measures the simulator and the tests of Raft with a sample of generated mutants. Each runs in a process of its own, because it may loop
/// for ever or overflow the stack.
/// </summary>
internal sealed class MutationRun(int seeds, int steps, bool runsTests)
{
    private const string Assembly = "Wetware.Raft";
    private const double KilledShareMin = 0.95;

    /// <summary>The memory of a child, in hexadecimal bytes (4 GiB). A mutant that allocates without end must not take the machine.</summary>
    private const string HeapMax = "100000000";

    private readonly string _folder = Path.Combine(Sources.Root(), "artifacts", "mutants", $"{Environment.ProcessId}");

    private string Image => Path.Combine(_folder, Assembly + ".dll");

    public static Command Generated()
    {
        var seed = new Option<ulong>("--seed") { Description = "Chooses the sample.", DefaultValueFactory = _ => 1 };
        var count = new CountOption("--count", 300, "The number of mutants that compile.", min: 1);
        var (seeds, steps) = Sizes();
        var alone = new Option<bool>("--simulator-only") { Description = "Does not run the tests of Raft on the survivors." };
        var command = new Command("generated", "Mutants of Raft that are made mechanically. It takes hours.")
        {
            seed,
            count,
            seeds,
            steps,
            alone,
        };
        command.SetAction(parsed =>
            new MutationRun(parsed.GetValue(seeds), parsed.GetValue(steps), !parsed.GetValue(alone)).Run(
                parsed.GetValue(seed),
                parsed.GetValue(count)
            )
        );
        return command;
    }

    /// <summary>The child: prints why a seed has failed and exits with 1, or prints a hash of all runs.</summary>
    public static Command Child()
    {
        var (image, (seeds, steps)) = (new Argument<string>("image"), Sizes());
        var command = new Command("child") { image, seeds, steps };
        command.Hidden = true;
        command.SetAction(parsed =>
        {
            var copy = new MutantContext(Assembly, File.ReadAllBytes(parsed.GetValue(image)!)).LoadFromAssemblyName(
                typeof(RaftHunt).Assembly.GetName()
            );
            var survey = copy.GetType(typeof(RaftHunt).FullName!)!.GetMethod(nameof(RaftHunt.Survey))!;
            var (hasFailed, text) = ((bool, string))survey.Invoke(null, [(ulong)parsed.GetValue(seeds), (long)parsed.GetValue(steps)])!;
            Console.WriteLine(text);
            return hasFailed ? 1 : 0;
        });
        return command;
    }

    private static (CountOption Seeds, CountOption Steps) Sizes() =>
        (new("--seeds", 100, "The most seeds for each mutant.", min: 1), new("--steps", 100_000, "The events of each seed.", min: 1));

    private static string Dense(string code) => string.Join(' ', code.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    private static Ended Start(string[] arguments, TimeSpan limit)
    {
        var start = new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["DOTNET_GCHeapHardLimit"] = HeapMax;
        start.Environment["WW_SEED"] = "1";
        var clock = Stopwatch.StartNew();
        using var child = Process.Start(start)!;
        var (output, error) = (child.StandardOutput.ReadToEndAsync(), child.StandardError.ReadToEndAsync());
        if (!child.WaitForExit(limit))
        {
            child.Kill(entireProcessTree: true);
            child.WaitForExit();
            return new(Passed: false, "it does not end", clock.Elapsed);
        }

        var lines = (output.Result + error.Result).Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var telling = Array.Find(lines, static line => line.EndsWith("[FAIL]", StringComparison.Ordinal)) ?? lines.FirstOrDefault("");
        return new(child.ExitCode == 0, telling, clock.Elapsed);
    }

    private int Run(ulong seed, int count)
    {
        Console.WriteLine($"fuzz mutants generated --seed {seed} --count {count} --seeds {seeds} --steps {steps}");
        try
        {
            Prepare();
            var (simulated, tested) = (Simulate(TimeSpan.FromDays(1)), runsTests ? Test(TimeSpan.FromDays(1)) : null);
            return (simulated.Passed ? tested : simulated) is { Passed: false } broken
                ? throw new MutantException($"the unchanged code fails: {broken.Line}")
                : Sample(seed, count, simulated, tested);
        }
        catch (MutantException failure)
        {
            Console.Error.WriteLine("fuzz mutants: " + failure.Message);
            return 2;
        }
        finally
        {
            Directory.Delete(_folder, recursive: true);
        }
    }

    /// <summary>Copies the built tests, so that their Raft can be replaced.</summary>
    private void Prepare()
    {
        Directory.CreateDirectory(_folder);
        var tests = Path.Combine(Sources.Root(), "tests/Raft.Tests/bin/Release", new DirectoryInfo(AppContext.BaseDirectory).Name);
        if (runsTests && !Directory.Exists(tests))
        {
            throw new MutantException("build tests/Raft.Tests first, or add --simulator-only");
        }

        foreach (var file in runsTests ? Directory.GetFiles(tests, "*", SearchOption.AllDirectories) : [])
        {
            var copy = Path.Combine(_folder, Path.GetRelativePath(tests, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy, overwrite: true);
        }

        File.Copy(Path.Combine(AppContext.BaseDirectory, Assembly + ".dll"), Image, overwrite: true);
    }

    private int Sample(ulong seed, int count, Ended simulated, Ended? tested)
    {
        var all = MutantGenerator.Shuffled(Sources.Root(), seed);
        var (tried, bySimulator, byTests) = (0, 0, 0);
        foreach (var mutant in all.TakeWhile(_ => tried < count).Where(TryCompile))
        {
            tried++;
            var (run, test) = (Simulate(simulated.Limit), default(Ended));
            test = run.Passed && tested is not null ? Test(tested.Limit) : null;
            bySimulator += run.Passed ? 0 : 1;
            byTests += test is { Passed: false } ? 1 : 0;
            var fate =
                !run.Passed ? $"killed by the simulator: {run.Line}"
                : test is { Passed: false } ? $"killed by the tests: {test.Line}"
                : run.Line == simulated.Line ? "SURVIVED, and changed no run: equivalent, or never reached"
                : "SURVIVED, and changed some run";
            Console.WriteLine($"{mutant.Name}: {Dense(mutant.Before)} => {Dense(mutant.After)}\n    {fate}");
        }

        var share = (double)(bySimulator + byTests) / tried;
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{tried} of {all.Length} mutants: the simulator killed {bySimulator}, the tests {byTests} more, {share:0.0%} together"
            )
        );
        return share >= KilledShareMin ? 0 : 1;
    }

    private bool TryCompile(Mutant mutant)
    {
        try
        {
            File.WriteAllBytes(Image, MutantCompiler.Compile(mutant));
            return true;
        }
        catch (MutantException)
        {
            return false;
        }
    }

    private Ended Simulate(TimeSpan limit) =>
        Start([typeof(MutationRun).Assembly.Location, "mutants", "child", Image, "--seeds", $"{seeds}", "--steps", $"{steps}"], limit);

    private Ended Test(TimeSpan limit) => Start([Path.Combine(_folder, "Wetware.Raft.Tests.dll"), "-noColor", "-stopOnFail"], limit);

    private sealed record Ended(bool Passed, string Line, TimeSpan Took)
    {
        /// <summary>How long a mutant may take, if the unchanged code took this long.</summary>
        public TimeSpan Limit => (3 * Took) + TimeSpan.FromSeconds(30);
    }
}
