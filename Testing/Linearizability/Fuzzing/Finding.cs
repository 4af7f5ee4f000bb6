using System.Text;
using Wetware.Linearizability.Reports;

namespace Wetware.Linearizability.Fuzzing;

/// <summary>What went wrong in a run.</summary>
/// <param name="Text">The description of the failure; null if <c>Result</c> explains it.</param>
/// <param name="Result">The check that failed.</param>
/// <param name="Exception">What the code under test threw.</param>
internal sealed record Finding(string? Text, CheckResult? Result = null, Exception? Exception = null)
{
    /// <summary>Whether shrinking the program is worth trying. A run that hangs or is undecided takes too long for that.</summary>
    public bool CanShrink => Exception is not null || Result?.Verdict == Verdict.NotLinearizable;

    public Interleaving? Interleaving { get; private init; }

    /// <summary>Lines with hints for the user, which the report prints before the interleaving of the threads.</summary>
    public string? Advice { get; init; }

    /// <summary>The calls and their results; null for a scenario, which has none.</summary>
    private string? Table { get; init; }

    private string? Preface { get; init; }

    public Finding With<TCall, TInput, TOutput>(
        ConcurrentProgram<TCall> program,
        Operation<TInput, TOutput>[] history,
        IReadOnlyList<Wait> waits
    ) => this with { Table = CallTable.Of(program, history, waits) };

    /// <summary>The same finding, whose report begins with other words.</summary>
    public Finding After(string preface) => this with { Preface = preface + Preface };

    public Finding With(Interleaving steps) => this with { Interleaving = steps, Result = Result?.With(steps) };

    /// <summary>
    /// The message of a failed test. If a folder is given, it also writes the HTML timeline there. A case of a property has no seed.
    /// </summary>
    public string Report(string program, ulong? seed, string? folder)
    {
        var explanation = Text is null ? Result!.Explanation.Split('\n', 2) : [Text];
        string?[] parts = [explanation[0], Table, .. explanation.Skip(1)];
        var report = new StringBuilder(Preface).AppendJoin('\n', parts.OfType<string>()).Append('\n').Append(program).Append('\n');
        report.Append(Advice);
        report.Append(Interleaving is null ? "" : $"{Interleaving}\n");
        if ((Result is not null || Interleaving is not null) && folder is not null)
        {
            try
            {
                // Add a random suffix to the file name, because tests that run in parallel may share a seed.
                var path = Path.Combine(
                    Directory.CreateDirectory(folder).FullName,
                    $"{seed ?? 0}-{Guid.NewGuid().ToString("N")[..8]}.html"
                );
                using var page = new StreamWriter(path, append: false, Encoding.UTF8);
                if (Result is null)
                {
                    Timeline.Write(page, new(Text!.Split('\n')[0], $"{Text}\n{program}", [], []) { Interleaving = Interleaving });
                }

                Result?.WriteHtml(page);
                report.Append("timeline: ").Append(path).Append('\n');
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                report.Append("no timeline: ").Append(failure.Message).Append('\n');
            }
        }

        var replay = seed is null ? "give FsCheck its own seed as Replay" : $"set Seed = {seed} in the options, or WW_SEED={seed}";
        return report.Append("replay: ").Append(replay).ToString();
    }
}
