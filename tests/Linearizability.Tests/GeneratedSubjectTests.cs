using System.Globalization;
using FsCheck;
using Wetware.Linearizability.Tests.Subjects;

namespace Wetware.Linearizability.Tests;

/// <summary>
/// Generated classes, each with and without a planted race, judged by the checker and by a <see cref="Witness"/>. <c>WW_SUBJECTS</c> sets
/// their number; 510 give each combination of a result, an awaitable and an entry point once.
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
    [Medium]
    public void No_wrong_result_passes_in_silence_and_no_correct_class_fails()
    {
        var seed = Wetware.Testing.Property.Seed();
        var wanted = Environment.GetEnvironmentVariable("WW_SUBJECTS");
        var count = wanted is null ? 17 : int.Parse(wanted, CultureInfo.InvariantCulture);

        // Real threads overlap reliably only on an idle computer, so the gate leaves them out.
        var subjects = Enumerable
            .Range(0, count)
            .Select(number => Subject.Draw(seed, number))
            .Select(one => wanted is null && one.Entry == Entry.Fuzz ? one with { Entry = Entry.Explore } : one);
        var outcomes = subjects.Chunk(SubjectsPerAssembly).SelectMany(some => Check(some, seed)).ToList();
        foreach (var entry in outcomes.GroupBy(static one => one.Subject.Entry).OrderBy(static one => one.Key))
        {
            Write($"{entry.Key}: {entry.Count(static one => one.Outcome == Outcome.Found)} of {entry.Count()} races found");
        }

        outcomes.FindAll(static one => one.Outcome != Outcome.Found).ForEach(static one => Write($"{one.Outcome}: {one.Subject}"));
        var controlled = outcomes.FindAll(static one => one.Subject.Entry != Entry.Fuzz);
        Assert.InRange(controlled.Count(static one => one.Outcome != Outcome.Found), 0, Math.Max(1, controlled.Count / 20));
    }

    private static void Write(string line) => TestContext.Current.TestOutputHelper!.WriteLine(line);

    private static List<(Subject Subject, Outcome Outcome)> Check(Subject[] subjects, ulong seed)
    {
        using var assembly = new SubjectAssembly(
            subjects.SelectMany(static one => new SubjectSource[] { new(one, false), new(one, true) })
        );
        var outcomes = new List<(Subject, Outcome)>();
        foreach (var subject in subjects)
        {
            var (correct, wrongRuns, report) = Run(assembly, subject, isPlanted: false, seed);
            Assert.True(wrongRuns == 0, $"the witness refutes the correct {subject}");
            Assert.True(correct != Outcome.Found, $"a false alarm for {subject}: {report}");

            (var racy, wrongRuns, report) = Run(assembly, subject, isPlanted: true, seed);
            Assert.True(wrongRuns == 0 || racy != Outcome.Passed, $"a wrong result of {subject} has passed in silence: {report}");

            // Nothing is shrunk, so only the last run may be wrong. Real threads make many runs before the first is judged.
            Assert.True(wrongRuns < 2 || subject.IsLive || subject.Entry == Entry.Fuzz, $"a wrong run of {subject} has passed: {report}");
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
            Strict = true,
            ShrinkSchedules = 0,
            ReportFolder = null,

            Rejects = isPlanted ? GapKinds.None : GapKinds.MissingBarrier,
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
