using System.CommandLine;
using System.Globalization;
using Wetware.Fuzz.Raft;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>Runs seeds of the default mix with one mutant at a time, in a process that is kept until a mutant breaks it.</summary>
/// <param name="image">The path of the <see cref="Schemata"/>.</param>
/// <param name="steps">The events of each seed.</param>
internal sealed class SimulatorProcess(string image, int steps) : IDisposable
{
    private const int None = -1;

    /// <summary>The start of an answer without a failure. The reached mutants follow.</summary>
    private const string Passed = "passed ";

    private Child? _child;

    /// <summary>Far more than the start of the process and the slowest seed take.</summary>
    private TimeSpan Limit => TimeSpan.FromSeconds(10 + (steps / 5_000));

    /// <summary>The process itself. It answers each line with a mutant and a seed by a line with the result.</summary>
    public static Command Command()
    {
        var (path, events) = (new Argument<string>("image"), new Argument<long>("steps"));
        var command = new Command("child") { path, events };
        command.Hidden = true;
        command.SetAction(parsed => Serve(parsed.GetValue(path)!, parsed.GetValue(events)));
        return command;
    }

    /// <summary>For each mutant, whether a seed reaches it.</summary>
    /// <exception cref="MutantException">The seed fails without a mutant.</exception>
    public byte[] Reach(ulong seed) =>
        Ask(None, seed) is var answer && HasPassed(answer)
            ? Convert.FromHexString(answer.AsSpan(Passed.Length))
            : throw new MutantException($"seed {seed} fails without a mutant: {answer}");

    /// <summary>Returns how a mutant fails; null if it passes.</summary>
    public string? Kill(int mutant, ulong seed)
    {
        var answer = Ask(mutant, seed);
        if (!HasPassed(answer) && _child is not null && !HasPassed(Ask(None, seed)))
        {
            // A mutant has damaged what the runs share, such as a pool of buffers. It may have been an earlier one.
            Dispose();
            answer = Ask(mutant, seed);
            Dispose();
        }

        return HasPassed(answer) ? null : $"seed {seed}: {answer}";
    }

    public void Dispose()
    {
        _child?.Dispose();
        _child = null;
    }

    private static bool HasPassed(string answer) => answer.StartsWith(Passed, StringComparison.Ordinal);

    private static void Serve(string path, long events)
    {
        var context = new MutantContext(Schemata.Assembly, File.ReadAllBytes(path));
        var hunt = context.LoadFromAssemblyName(typeof(RaftHunt).Assembly.GetName()).GetType(typeof(RaftHunt).FullName!)!;
        var switches = context.LoadFromAssemblyName(new(Schemata.Assembly)).GetType("MutantSwitch")!;
        var reached = (byte[])switches.GetField("Reached")!.GetValue(null)!;
        while (Console.ReadLine()?.Split(' ') is [var mutant, var seed])
        {
            Array.Clear(reached);
            switches.GetField("Active")!.SetValue(null, int.Parse(mutant, CultureInfo.InvariantCulture));
            var found = hunt.GetMethod(nameof(RaftHunt.Run))!
                .Invoke(null, [(int)World.Mix, ulong.Parse(seed, CultureInfo.InvariantCulture), 1UL, events]);
            Console.WriteLine(found is (ulong, long, string reason) ? reason : Passed + Convert.ToHexString(reached));
        }
    }

    private string Ask(int mutant, ulong seed)
    {
        _child ??= new([typeof(SimulatorProcess).Assembly.Location, "mutants", "child", image, $"{steps}"]);
        _child.Input.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{mutant} {seed}"));
        var line = _child.Output.ReadLineAsync();
        var hasEnded = _child.TryWait(line, Limit);
        if (hasEnded && line.Result is { } answer)
        {
            return answer;
        }

        Dispose();
        return hasEnded ? "the process crashes" : "no progress: the run does not end";
    }
}
