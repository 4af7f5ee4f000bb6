using System.Globalization;
using FsCheck;
using Wetware.Linearizability.Tests.Subjects;

namespace Wetware.Linearizability.Tests;

/// <summary>
/// Generated classes, each with and without a planted race, judged by the checker and by a <see cref="Witness"/>. <c>WW_SUBJECTS</c> sets
/// their number; 273 for each entry point give each combination of a result and an awaitable once.
/// </summary>
public sealed class GeneratedSubjectTests
{
    private const int SubjectsPerAssembly = 30;

    private enum Outcome
    {
        Found,
        Passed,
        PassedWithGap,

        /// <summary>The test has failed because real threads hardly overlapped.</summary>
        Unchecked,
    }

    [Fact]
    [Long]
    public void Under_controlled_schedules_no_wrong_result_passes_in_silence_and_no_correct_class_fails() =>
        AssertMostFound(Check([Entry.Explore, Entry.Property], Wetware.Testing.Property.Seed()));

    [Fact]
    [Long]
    public void Runtime_async_gets_the_same_verdicts()
    {
        var seed = Wetware.Testing.Property.Seed();
        var outcomes = Check([Entry.Explore, Entry.Property], seed, isRuntimeAsync: true);
        AssertMostFound(outcomes);
        Assert.Equal(Check([Entry.Explore, Entry.Property], seed), outcomes);
    }

    /// <summary>The share of races that real threads show depends on the computer and its load.</summary>
    [Fact]
    [Long]
    public void Nor_on_real_threads() => Assert.Contains(Outcome.Found, Check([Entry.Fuzz], Wetware.Testing.Property.Seed()));

    private static void AssertMostFound(List<Outcome> outcomes) =>
        Assert.InRange(outcomes.Count(static one => one != Outcome.Found), 0, Math.Max(1, outcomes.Count / 20));

    private static List<Outcome> Check(Entry[] entries, ulong seed, bool isRuntimeAsync = false)
    {
        var count = int.Parse(Environment.GetEnvironmentVariable("WW_SUBJECTS") ?? "17", CultureInfo.InvariantCulture);
        var subjects = Enumerable.Range(0, count).Select(number => Subject.Draw(seed, number, entries));
        var outcomes = subjects.Chunk(SubjectsPerAssembly).SelectMany(some => Check(some, seed, isRuntimeAsync)).ToList();
        foreach (var entry in outcomes.GroupBy(static one => one.Subject.Entry))
        {
            Write($"{entry.Key}: {entry.Count(static one => one.Outcome == Outcome.Found)} of {entry.Count()} races found");
        }

        return outcomes.ConvertAll(static one => one.Outcome);
    }

    private static void Write(string line) => TestContext.Current.TestOutputHelper!.WriteLine(line);

    private static List<(Subject Subject, Outcome Outcome)> Check(Subject[] subjects, ulong seed, bool isRuntimeAsync)
    {
        using var assembly = new SubjectAssembly(
            subjects.SelectMany(static one => new SubjectSource[] { new(one, false), new(one, true) }),
            isRuntimeAsync
        );
        var outcomes = new List<(Subject, Outcome)>();
        foreach (var subject in subjects)
        {
            var (correct, wrongRuns, report) = Run(assembly, subject, isPlanted: false, seed);
            Assert.True(wrongRuns == 0, $"the witness refutes the correct {subject}");
            Assert.True(correct != Outcome.Found, $"a false alarm for {subject}: {report}");

            (var racy, wrongRuns, report) = Run(assembly, subject, isPlanted: true, seed);
            Assert.True(wrongRuns == 0 || racy != Outcome.Passed, $"a wrong result of {subject} has passed in silence: {report}");

            // Nothing is shrunk, so only the last run may be wrong. But real threads make many runs before the first is judged, and the
            // checker lists a run instead if it has a live result, or if time has passed in it.
            var mayGoOn = subject.IsLive || subject.Entry == Entry.Fuzz || subject.Show == Show.StampedEntity;
            Assert.True(wrongRuns < 2 || mayGoOn, $"a wrong run of {subject} has passed: {report}");
            Write(racy == Outcome.Found ? $"{racy}: {subject}" : $"{racy}: {subject}\n{report}");
            outcomes.Add((subject, racy));
        }

        return outcomes;
    }

    /// <summary>A race gets the default budget. A correct class would use all of that, so it gets less.</summary>
    private static (Outcome Outcome, int WrongRuns, string Report) Run(
        SubjectAssembly assembly,
        Subject subject,
        bool isPlanted,
        ulong seed
    )
    {
        var (witness, key) = (new Witness(subject), $"witness {Guid.NewGuid()}");
        var explore = new ExploreOptions
        {
            Seed = seed,
            ShrinkSchedules = 0,
            ReportFolder = null,

            // A planted race must show in its results.
            Accepts = isPlanted ? GapKinds.MissingBarrier : GapKinds.None,
        };
        var fuzz = new FuzzOptions
        {
            Seed = seed,
            ShrinkTimeout = TimeSpan.Zero,
            ReportFolder = null,
        };
        object options = (subject.Entry, isPlanted) switch
        {
            (Entry.Fuzz, _) => isPlanted ? fuzz : fuzz with { Programs = 10 },
            (Entry.Explore, false) => explore with { Programs = 32, Schedules = 8 },
            _ => explore,
        };
        AppContext.SetData(key, witness);
        try
        {
            var test = assembly.Run(new(subject, isPlanted), key, options);
            var (hasFailed, report) = test is Property property
                ? PropertyOutput.Of(property, seed, cases: isPlanted ? 100 : 2)
                : (false, $"{test}");
            var passed = report.Contains("unchecked: in the results", StringComparison.Ordinal) ? Outcome.PassedWithGap : Outcome.Passed;
            Assert.True(!hasFailed || report.Contains("replay:", StringComparison.Ordinal), $"{subject}: {report}");
            return (hasFailed ? Outcome.Found : passed, witness.CountWrongRuns(), report);
        }
        catch (LinearizabilityException failure)
        {
            return (failure.Calls > 0 ? Outcome.Found : Outcome.Unchecked, witness.CountWrongRuns(), failure.Message);
        }
        finally
        {
            AppContext.SetData(key, null);
        }
    }
}
