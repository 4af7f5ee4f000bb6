using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;

namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>
/// Runs the seeds and tests whose results the journal does not have yet, with a process for each processor core, for a limited time.
/// </summary>
internal sealed class MutationRun(Schemata schemata, Journal journal, int steps, TimeSpan time) : IDisposable
{
    /// <summary>Each process JIT-compiles the code for itself, and may take 2 GiB.</summary>
    private const int ProcessesMax = 4;

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly TrialProcess[] _processes =
    [
        .. Enumerable.Range(0, Math.Min(Environment.ProcessorCount, ProcessesMax)).Select(_ => new TrialProcess(schemata.Image, steps)),
    ];

    /// <summary>Whether the time limit was reached before all trials had run.</summary>
    public bool IsUnfinished { get; private set; }

    /// <summary>The outcome for each mutant so far, in the order of the mutants' numbers.</summary>
    public Fate[] Fates => Fate.Of(schemata, journal);

    /// <summary>Runs one seed after another against all mutants that are still alive. Most mutants fail the first seed.</summary>
    /// <param name="seeds">The number of seeds.</param>
    public void Simulate(int seeds)
    {
        var build = BuildOf($"{steps} {typeof(Testing.Simulator).Module.ModuleVersionId} {typeof(Raft.Worlds).Module.ModuleVersionId}");
        for (var seed = 1; seed <= seeds && !IsUnfinished; seed++)
        {
            var left = Fates
                .Index()
                .Where(one => one.Item.Simulator is null)
                .Where(one => int.Parse(journal.Find(one.Item.Mutant.Id, build) ?? "0", CultureInfo.InvariantCulture) < seed)
                .ToArray();
            Console.Error.WriteLine($"{_clock.Elapsed:hh\\:mm\\:ss} seed {seed}: {left.Length} mutants to try");
            ForEach(left, (process, one) =>
            {
                var failure = process.Kill(one.Index, Measure(process, $"seed {seed}", build));
                journal.Add(one.Item.Mutant.Id, failure is null ? build : Fate.BySimulator, failure ?? $"{seed}");
            });
        }
    }

    /// <summary>Each survivor runs the tests that reach it, the quickest first.</summary>
    public void Test(LibraryTests tests)
    {
        var (build, baselines) = (BuildOf($"{tests.Build}"), new ConcurrentBag<Baseline>());
        ForEach(tests.Names, (process, name) => baselines.Add(Measure(process, name, build)));
        var left = Fates
            .Index()
            .Where(one => !one.Item.IsKilled && journal.Find(one.Item.Mutant.Id, build) is null)
            .OrderBy(one => baselines.Where(test => test.Reaches(one.Index)).Sum(static test => test.Time.Ticks))
            .ToArray();
        Console.Error.WriteLine($"{_clock.Elapsed:hh\\:mm\\:ss} {baselines.Count} tests: {left.Length} mutants to try");
        ForEach(left, (process, one) =>
        {
            var failure = baselines
                .OrderBy(static test => test.Time)
                .Select(test => process.Kill(one.Index, test))
                .FirstOrDefault(static found => found is not null);
            journal.Add(one.Item.Mutant.Id, failure is null ? build : Fate.ByTests, failure ?? "passed");
        });
    }

    public void Dispose() => Array.ForEach(_processes, static process => process.Dispose());

    private string BuildOf(string trials) => $"{Path.GetFileNameWithoutExtension(schemata.Image)} {trials}";

    private Baseline Measure(TrialProcess process, string trial, string build) =>
        JsonSerializer.Deserialize<Baseline>(
            journal.Find(trial, build) ?? journal.Add(trial, build, JsonSerializer.Serialize(process.Measure(trial)))
        )!;

    private void ForEach<T>(IEnumerable<T> items, Action<TrialProcess, T> action)
    {
        var left = new ConcurrentQueue<T>(items);
        Task.WhenAll(_processes.Select(process => Task.Factory.StartNew(() => Work(process), TaskCreationOptions.LongRunning)))
            .GetAwaiter()
            .GetResult();
        IsUnfinished |= !left.IsEmpty;

        void Work(TrialProcess process)
        {
            while (_clock.Elapsed < time && left.TryDequeue(out var item))
            {
                action(process, item);
            }
        }
    }
}
