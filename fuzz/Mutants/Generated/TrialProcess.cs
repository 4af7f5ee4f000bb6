using System.Diagnostics;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>The client of a <see cref="TrialServer"/>. It keeps the process, with its compiled code, until a mutant breaks it.</summary>
/// <param name="image">The path of the <see cref="Schemata"/>.</param>
/// <param name="steps">The number of simulator events for each seed.</param>
internal sealed class TrialProcess(string image, int steps) : IDisposable
{
    private const int None = -1;

    /// <summary>A mutant hangs if it takes this many times as long as the original, and <see cref="s_slack"/> more.</summary>
    private const int SlowdownMax = 4;

    private static readonly TimeSpan s_slack = TimeSpan.FromSeconds(5);

    private Child? _child;

    /// <summary>Runs a trial without a mutant.</summary>
    /// <exception cref="MutantException">It fails.</exception>
    public Baseline Measure(string trial)
    {
        var clock = Stopwatch.StartNew();
        return Ask(None, trial, TimeSpan.MaxValue) is var answer && HasPassed(answer)
            ? new(trial, clock.Elapsed, Convert.FromBase64String(answer[TrialServer.Passed.Length..]))
            : throw new MutantException($"{trial} fails without a mutant: {answer}");
    }

    /// <summary>Returns how a mutant fails; null if it passes.</summary>
    public string? Kill(int mutant, Baseline baseline)
    {
        if (!baseline.Reaches(mutant))
        {
            return null;
        }

        var (trial, limit) = (baseline.Trial, s_slack + (SlowdownMax * baseline.Time));
        var answer = Ask(mutant, trial, limit);
        if (!HasPassed(answer) && _child is not null && !HasPassed(Ask(None, trial, limit)))
        {
            // A mutant has damaged what the runs share, such as a pool of buffers. That may have been an earlier mutant, so try this one
            // again in a new process.
            Dispose();
            _ = Measure(trial);
            answer = Ask(mutant, trial, limit);
            Dispose();
        }

        return HasPassed(answer) ? null : $"{trial}: {answer}";
    }

    public void Dispose()
    {
        _child?.Dispose();
        _child = null;
    }

    private static bool HasPassed(string answer) => answer.StartsWith(TrialServer.Passed, StringComparison.Ordinal);

    private string Ask(int mutant, string trial, TimeSpan limit)
    {
        _child ??= new([typeof(TrialProcess).Assembly.Location, "mutants", "child", image, $"{steps}"]);
        _child.Input.WriteLine($"{mutant} {trial}");
        var line = _child.Output.ReadLineAsync();
        var hasEnded = _child.TryWait(line, limit);
        if (hasEnded && line.Result is { } answer)
        {
            return answer;
        }

        Dispose();
        return hasEnded ? "the process crashes" : "no progress: the run does not end";
    }
}
