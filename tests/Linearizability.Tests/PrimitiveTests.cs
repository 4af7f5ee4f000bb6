using System.Globalization;
using Wetware.Core;
using Wetware.Linearizability.Tests.Primitives;
using Wetware.Testing;
using Xunit.Sdk;
using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

/// <summary>Compares the locks, waits, timers and queues of the scheduler with the real ones.</summary>
public sealed class PrimitiveTests
{
    private const string Modes = "ruw";

    /// <summary>
    /// Real threads must do what some schedule does. In reverse, they must be able to do what each schedule does.
    /// <c>WW_CASES</c> gives one program of each primitive for each 200 cases.
    /// </summary>
    [Fact]
    [Long]
    public void Generated_programs_do_the_same_on_real_threads()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "it asks Linux whether a thread sleeps");
        var random = new Prng(Property.Seed());
        var count = int.TryParse(Environment.GetEnvironmentVariable("WW_CASES"), CultureInfo.InvariantCulture, out var cases)
            ? 1 + (cases / 200)
            : 2;
        var programs = Catalog
            .All.Keys.SelectMany(name => Enumerable.Range(0, count).Select(_ => (name, Comparison.Draw(name, random.Next()))))
            .ToArray();
        foreach (var ((name, program), transcripts) in programs.Zip(Comparison.Explore(programs)))
        {
            Comparison.RequireOneChoice(name, program, transcripts);
            var seen = Comparison.FollowOnRealThreads(name, program, transcripts, TimeSpan.FromSeconds(30));
            Comparison.RequireWitnesses(name, program, [.. transcripts.Except([seen])], TimeSpan.FromSeconds(30));
        }
    }

    [Fact]
    public void The_comparison_notices_a_wrong_model()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "it asks Linux whether a thread sleeps");
        Step[] program = [new(0, "wait"), new(1, "wait"), new(2, "set")];
        var transcripts = Comparison.Explore([("ManualResetEvent", program)])[0];
        Assert.Equal(
            [
                ["-", "- -", "True True True"],
            ],
            transcripts
        );
        Assert.Throws<FailException>(() =>
            Comparison.FollowOnRealThreads("AutoResetEvent", program, transcripts, TimeSpan.FromMilliseconds(200))
        );
        Assert.Throws<FailException>(() =>
            Comparison.RequireOneChoice("ManualResetEvent", program, [.. transcripts, ["-", "- -", "True - True"]])
        );
    }

    [Theory]
    [InlineData("Monitor", "enter", "exit")]
    [InlineData("Lock", "enter", "exit")]
    [InlineData("Mutex", "enter", "exit")]
    [InlineData("SpinLock", "enter", "exit")]
    [InlineData("ReaderWriterLockSlim", "write", "exit")]
    [Medium]
    public void Either_waiter_can_get_a_lock_in_schedules_and_on_real_threads(string primitive, string enter, string exit)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "it asks Linux whether a thread sleeps");
        Step[] program = [new(0, enter), new(1, enter), new(2, enter), new(0, exit)];
        var transcripts = Comparison.Explore([(primitive, program)])[0];
        Assert.Equal([1, 2], transcripts.Select(static one => Array.IndexOf(one[^1].Split(' '), Crew.Open)).Order());
        Comparison.RequireWitnesses(primitive, program, transcripts, TimeSpan.FromSeconds(30));
    }

    [Theory]
    [InlineData("enter and pulse +")]
    [InlineData("enter and pulse all +")]
    public void A_real_wait_can_time_out_while_the_thread_that_will_pulse_holds_the_lock(string pulse)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "it asks Linux whether a thread sleeps");
        Step[] program = [new(0, "enter"), new(1, pulse), new(0, "wait + briefly")];

        // The late pulse still counts.
        string[] transcript = ["done", "done -", "done done True"];
        Comparison.RequireWitnesses("Monitor", program, [transcript], TimeSpan.FromSeconds(30));
        var explored = Comparison.Explore([("Monitor", program)])[0];
        Assert.DoesNotContain(explored, static one => one[^1] == "done done False");
    }

    /// <summary>Each wrong transcript lets the right number of waiters pass, but has a wrong waiter or a wrong result.</summary>
    [Theory]
    [InlineData("SemaphoreSlim", "wait async,wait async,release", "~,~ ~,True ~ 0", "~ True 0")]
    [InlineData("several handles", "any,any,set second", "-,- -,- 1 True", "- 0 True")]
    [InlineData("ReaderWriterLockSlim", "read,read,try to read", "done,done done,done done True", "done done False")]
    public void The_reverse_comparison_notices_a_wrong_waiter_or_result(string primitive, string operations, string right, string wrongEnd)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "it asks Linux whether a thread sleeps");
        Step[] program = [.. operations.Split(',').Select(static (name, thread) => new Step(thread, name))];
        var transcript = right.Split(',');
        Comparison.RequireWitnesses(primitive, program, [transcript], TimeSpan.FromSeconds(30));
        Assert.Throws<FailException>(() =>
            Comparison.RequireWitnesses(
                primitive,
                program,
                [
                    [.. transcript[..^1], wrongEnd],
                ],
                TimeSpan.FromMilliseconds(200)
            )
        );
    }

    [Fact]
    public void A_reader_that_waits_for_another_deadlocks_with_a_writer_between_them() =>
        Assert.StartsWith(
            "deadlock",
            Fails(static () =>
            {
                var gate = new ReaderWriterLockSlim();
                return InParallelAsync(
                    () => Hold(gate, 'r', () => Task.Run(() => Hold(gate, 'r', static () => { })).Wait()),
                    () => Hold(gate, 'w', static () => { })
                );
            }),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_semaphore_serves_a_thread_and_an_async_waiter_in_their_order(bool isThreadFirst) =>
        Passes(async () =>
        {
            using var semaphore = new SemaphoreSlim(0);
            var early = isThreadFirst ? Task.Run(semaphore.Wait) : semaphore.WaitAsync();
            await Task.Delay(1_000);
            var middle = isThreadFirst ? semaphore.WaitAsync() : Task.Run(semaphore.Wait);
            await Task.Delay(1_000);
            foreach (var next in (Task[])[early, middle, semaphore.WaitAsync()])
            {
                Assert.False(next.IsCompleted);
                semaphore.Release();
                await next;
            }
        });

    private static void Hold(ReaderWriterLockSlim gate, char mode, Action work)
    {
        Action[] enter = [gate.EnterReadLock, gate.EnterUpgradeableReadLock, gate.EnterWriteLock];
        Action[] exit = [gate.ExitReadLock, gate.ExitUpgradeableReadLock, gate.ExitWriteLock];
        enter[Modes.IndexOf(mode, StringComparison.Ordinal)]();
        work();
        exit[Modes.IndexOf(mode, StringComparison.Ordinal)]();
    }
}
