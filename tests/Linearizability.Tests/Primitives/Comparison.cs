using System.Collections.Concurrent;
using Wetware.Core;

namespace Wetware.Linearizability.Tests.Primitives;

/// <summary>
/// Runs a program step by step: the next begins when all threads are done or wait. A transcript has the results after each step. Real
/// threads have no such moment that a test could ask for, so each step waits until they show what one of the schedules has shown.
/// </summary>
internal static class Comparison
{
    /// <summary>
    /// The name of the operation that releases the real threads that still wait at the end. It is never a step of a program.
    /// </summary>
    public const string Cleanup = "clean up";

    private const int Steps = 10;

    /// <summary>
    /// The number of schedules with which each program runs first. If they give several transcripts, the program runs again with
    /// <c>SchedulesMax</c> schedules to find them all.
    /// </summary>
    private const int SchedulesMin = 16;
    private const int SchedulesMax = 300;

    public static Step[] Draw(string primitive, ulong seed)
    {
        var random = new Prng(seed);
        string[] all = [.. Catalog.All[primitive]().Keys.Where(static name => name != Cleanup)];

        // With fewer kinds of operation, threads meet more often.
        var some = Array.FindAll(all, _ => random.Chance(0.7)) is { Length: > 1 } chosen ? chosen : all;
        return
        [
            .. Enumerable
                .Range(0, Steps)
                .Select(_ => new Step(random.Between(0, Crew.Threads - 1), some[random.Between(0, some.Length - 1)])),
        ];
    }

    /// <summary>The transcripts of each program under the scheduler.</summary>
    public static List<string[]>[] Explore((string Primitive, Step[] Steps)[] programs)
    {
        var transcripts = Explore(programs, SchedulesMin);
        int[] varied = [.. Enumerable.Range(0, programs.Length).Where(at => transcripts[at].Count > 1)];
        foreach (var (at, more) in varied.Zip(varied.Length == 0 ? [] : Explore([.. varied.Select(at => programs[at])], SchedulesMax)))
        {
            transcripts[at] = [.. transcripts[at].UnionBy(more, static one => string.Join('\n', one))];
        }

        return transcripts;
    }

    /// <summary>After the same steps, all schedules must end the same number of operations, unless a step races.</summary>
    public static void RequireOneChoice(string primitive, Step[] program, List<string[]> transcripts)
    {
        for (var step = 0; step < program.Length && !program[step].Operation.Contains('+', StringComparison.Ordinal); step++)
        {
            foreach (var alike in transcripts.GroupBy(one => string.Join('\n', one[..step])))
            {
                if (
                    alike
                        .Select(one => one[step].Split(' ').Count(static result => result is Crew.Open or Crew.Pending))
                        .Distinct()
                        .Skip(1)
                        .Any()
                )
                {
                    Assert.Fail($"schedules disagree on how many pass{Describe(primitive, program, step, alike)}");
                }
            }
        }
    }

    /// <summary>Real threads must be able to do what each schedule does.</summary>
    public static void RequireWitnesses(string primitive, Step[] program, List<string[]> transcripts, TimeSpan patience)
    {
        foreach (var transcript in transcripts.Where(one => !new Witness(primitive, program, one).Exists(patience)))
        {
            Assert.Fail(
                $"real threads cannot do what a schedule does with a {primitive}:\n  {string.Join("\n  ", program.Zip(transcript, static (step, state) => $"{step}: {state}"))}"
            );
        }
    }

    /// <summary>Returns the transcript that real threads have followed.</summary>
    public static string[] FollowOnRealThreads(string primitive, Step[] program, List<string[]> transcripts, TimeSpan patience)
    {
        var crew = new Crew(primitive, program.Length, isReal: true);
        try
        {
            for (var step = 0; step < program.Length; step++)
            {
                var state = "";
                crew.Begin(program[step]);
                if (
                    !SpinWait.SpinUntil(
                        () =>
                            (state = crew.State) is not null
                            && transcripts.Exists(one => one[step] == state)
                            && crew.IsAtRest
                            && crew.State == state,
                        patience
                    )
                )
                {
                    Assert.Fail(
                        $"no schedule does what real threads do{Describe(primitive, program, step, transcripts)}\nreal:\n  {state}"
                    );
                }

                transcripts = transcripts.FindAll(one => one[step] == state);
            }

            return transcripts[0];
        }
        finally
        {
            crew.Dismiss();
        }
    }

    private static List<string[]>[] Explore((string Primitive, Step[] Steps)[] programs, int schedules)
    {
        // A scenario runs on copies of what it captures, so its results are returned through AppContext, which is not copied.
        var (key, runs) = (Guid.NewGuid().ToString(), new ConcurrentQueue<string[]>());
        AppContext.SetData(key, runs);
        var options = Scenarios.Small with { Programs = programs.Length, Schedules = schedules, TimeJumpMax = TimeSpan.Zero };
        Scenarios.Passes(
            () =>
            {
                var ended = (ConcurrentQueue<string[]>)AppContext.GetData(key)!;
                var (primitive, program) = programs[ended.Count / schedules];
                var crew = new Crew(primitive, program.Length, isReal: false);
                ended.Enqueue(Array.ConvertAll(program, step =>
                    {
                        crew.Begin(step);
                        Thread.Sleep(1_000);
                        return crew.State;
                    }));
                return Task.CompletedTask;
            },
            options
        );
        AppContext.SetData(key, null);
        return [.. runs.Chunk(schedules).Select(static all => all.DistinctBy(static one => string.Join('\n', one)).ToList())];
    }

    private static string Describe(string primitive, Step[] program, int step, IEnumerable<string[]> transcripts) =>
        $" with a {primitive}:\n  {string.Join("; ", program[..(step + 1)].AsEnumerable())}\nschedules:\n  {string.Join("\n  ", transcripts.Select(one => one[step]).Distinct())}";
}
