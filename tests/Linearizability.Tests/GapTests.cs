using System.Diagnostics.CodeAnalysis;
using System.IO.Pipelines;
using System.Linq.Expressions;
using System.Runtime.InteropServices;
using System.Text.Json;
using Xunit.Sdk;
using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

public sealed class GapTests
{
    [Fact]
    public void A_scenario_without_a_second_thread_is_listed_and_fails_a_strict_test()
    {
        Assert.Contains("Accepts = GapKinds.SingleThread", Fails(static () => Task.CompletedTask, Strict), StringComparison.Ordinal);
        Passes(static () => Task.CompletedTask, Strict with { Accepts = GapKinds.SingleThread });
        var summary = Passes(static () => Task.CompletedTask);
        Assert.Contains("had no second thread", TestContext.Current.TestOutputHelper!.Output, StringComparison.Ordinal);
        Assert.Equal([new(GapKinds.SingleThread, "the scenario")], summary.Unchecked.Where(gap => gap.Kind != GapKinds.Assembly));
    }

    [Fact]
    public void A_pass_counts_the_runs_in_which_threads_overlapped()
    {
        var (options, cancellationToken) = (Small, TestContext.Current.CancellationToken);
        var summary = Explorer.ExploreScenario(CountAsync, options, cancellationToken);

        static async Task CountAsync()
        {
            var count = 0;
            await Task.WhenAll(Task.Run(() => Interlocked.Increment(ref count)), Task.Run(() => Interlocked.Increment(ref count)));
            Assert.Equal(2, count);
        }

        Assert.InRange(summary.OverlappingRuns, 1, summary.Runs);
    }

    [Fact]
    public void A_pass_lists_what_ran_unwatched()
    {
        var summary = Passes(ReverseAsync, Small with { Accepts = GapKinds.SharedObject }).ToString();
        Assert.Contains("Accepts = GapKinds.SharedObject", Fails(ReverseAsync), StringComparison.Ordinal);
        Assert.Matches(@"unchecked: several threads passed one Byte\[\] \(GapTests\.cs:\d+\)", summary);
        Assert.Matches(@"unchecked: File\.Exists at GapTests\.cs:\d+ leaves the process", summary);
        Assert.DoesNotContain("xunit", summary, StringComparison.Ordinal);
        Assert.Matches(@"unchecked: the assembly that is generated at GapTests\.cs:\d+", summary);

        static Task ReverseAsync()
        {
            var bytes = new byte[4];
            _ = Expression.Lambda<Action>(Expression.Empty()).Compile(preferInterpretation: true);
            return InParallelAsync(() => Array.Reverse(bytes), () => Assert.False(File.Exists(Convert.ToHexString(bytes))));
        }
    }

    [Fact]
    public void A_scenario_whose_threads_take_turns_is_listed()
    {
        var summary = Passes(static async () =>
        {
            var count = 0;
            await Task.Run(() => count++);
            await Task.Run(() => count++);
        });
        Assert.Contains(summary.Unchecked, gap => gap.Kind == GapKinds.SingleThread);
    }

    [Theory]
    [InlineData("native")]
    [InlineData("file")]
    public void Two_threads_in_one_native_library_or_file_fail_unless_they_lock_or_that_is_accepted(string what)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "it calls the C library");
        var path = Path.GetTempFileName();
        Assert.Contains(
            "Accepts = GapKinds.ExternalCall",
            Fails(() => UseAsync(isLocked: false), what == "file" ? Small : Strict),
            StringComparison.Ordinal
        );
        Assert.Contains(Passes(() => UseAsync(isLocked: true)).Unchecked, gap => gap.Kind == GapKinds.ExternalCall);
        Passes(() => UseAsync(isLocked: false), what == "file" ? Small with { Accepts = GapKinds.ExternalCall } : Small);
        File.Delete(path);

        Task UseAsync(bool isLocked)
        {
            var gate = new object();
            return InParallelAsync(Use, Use);

            void Use()
            {
                lock (isLocked ? gate : new())
                {
                    (what == "file" ? () => File.WriteAllText(path, "a") : (Action)(() => _ = NextRandom()))();
                }
            }
        }
    }

    [Fact]
    public void A_task_that_nobody_awaits_is_listed_and_fails_with_the_exception_of_a_bug()
    {
        var summary = Passes(() => DropAsync(new IOException())).ToString();
        Assert.Matches(@"the task that nobody awaits at GapTests\.cs:\d+ threw IOException", summary);
        Assert.Matches(@"the task that nobody awaits at GapTests\.cs:\d+ had not ended", summary);
        var report = Fails(
            () => DropAsync(new KeyNotFoundException()),
            Small with
            {
                Accepts = GapKinds.UnobservedWork.For("GapTests.cs:1"),
            }
        );
        Passes(() => DropAsync(new KeyNotFoundException()), Small with { Accepts = Classes.AdviceOf(report) });
        Passes(() => DropAsync(new KeyNotFoundException()), Small with { Accepts = GapKinds.UnobservedWork });

        static async Task DropAsync(Exception failure)
        {
            _ = Task.Run(() => throw failure);
            _ = Task.Delay(Timeout.Infinite);
            await Task.Delay(1_000);
        }
    }

    [Fact]
    public void An_assertion_that_would_end_the_process_fails_the_run() =>
        Assert.Contains(
            "too early",
            Fails(static () => Task.Run(static () => System.Diagnostics.Trace.Assert(false, "too early"))),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("caught")]
    [InlineData("not awaited")]
    [InlineData("timer")]
    [InlineData("of Throws")]
    public void A_failed_assertion_fails_the_run_whoever_catches_it(string way)
    {
        var report = Fails(() => SwallowAsync(way), Small with { Accepts = GapKinds.CaughtAssertion.For("OtherException") });
        Assert.Contains("Accepts = GapKinds.CaughtAssertion", report, StringComparison.Ordinal);
        var summary = Passes(() => SwallowAsync(way), Small with { Accepts = Classes.AdviceOf(report) });
        Assert.Contains(summary.Unchecked, gap => gap.Kind == GapKinds.CaughtAssertion);
    }

    [Fact]
    public void A_test_may_expect_a_failed_assertion()
    {
        Passes(static () => Task.Run(static () => Assert.ThrowsAny<XunitException>(static () => Assert.Fail("expected"))));
        Passes(static () => Assert.ThrowsAnyAsync<XunitException>(static () => Task.Run(static () => Assert.Fail("expected"))));
        Passes(static async () =>
        {
            try
            {
                await Task.Run(static () => Assert.Fail("expected"));
            }
            catch (FailException failure)
            {
                Assert.Equal("expected", failure.Message);
            }
        });
    }

    [Fact]
    public void A_watcher_of_files_is_listed_and_does_not_start() =>
        Assert.Contains(
            Passes(static async () =>
            {
                using var watcher = new FileSystemWatcher(AppContext.BaseDirectory) { EnableRaisingEvents = true };
                await Task.Run(static () => { });
            }).Unchecked,
            static gap => gap.Name.Contains(nameof(FileSystemWatcher), StringComparison.Ordinal)
        );

    [Fact]
    public void Json_is_serialized_through_a_pipe() =>
        Passes(static async () =>
        {
            var pipe = new Pipe();
            var read = Task.Run(() => JsonSerializer.DeserializeAsync<int[]>(pipe.Reader).AsTask());
            await JsonSerializer.SerializeAsync(pipe.Writer, Enumerable.Range(1, 2));
            await pipe.Writer.CompleteAsync();
            Assert.Equal(3, (await read)!.Sum());
        });

    [Fact]
    public void The_handlers_of_a_progress_are_scheduled()
    {
        Passes(static () => ReportAsync(isAtomic: true));
        Fails(static () => ReportAsync(isAtomic: false));

        static async Task ReportAsync(bool isAtomic)
        {
            var (sum, done) = (0, new SemaphoreSlim(0));
            IProgress<int> progress = new Progress<int>(step =>
            {
                _ = isAtomic ? Interlocked.Add(ref sum, step) : sum += step;
                done.Release();
            });
            progress.Report(1);
            new SynchronizationContext().Post(_ => progress.Report(2), null);
            await Task.WhenAll(done.WaitAsync(), done.WaitAsync());
            Assert.Equal(3, sum);
        }
    }

    [Fact]
    [Long]
    public void A_parallel_query_is_scheduled()
    {
        Passes(static () =>
            Task.Run(static () => Assert.Equal([0, 2, 4], Enumerable.Range(0, 3).AsParallel().AsOrdered().Select(one => 2 * one)))
        );
        Passes(static () => Task.Run(static () => Assert.Equal(6, Enumerable.Range(0, 4).AsParallel().Sum())));
        Assert.StartsWith(
            "data race",
            Fails(static () => Task.Run(static () => ParallelEnumerable.Range(0, 4).ForAll(new List<int>().Add))),
            StringComparison.Ordinal
        );
    }

    [DllImport("libc", EntryPoint = "rand")]
    [SuppressMessage("Interoperability", "SYSLIB1054", Justification = "It marshals nothing.")]
    private static extern int NextRandom();

    private static async Task SwallowAsync(string way)
    {
        using var timer = new System.Timers.Timer(10) { AutoReset = false, Enabled = way == "timer" };
        timer.Elapsed += static (_, _) => Assert.Fail("lost");
        _ = way switch
        {
            "not awaited" => Task.Run(static () => Assert.Fail("lost")),
            "of Throws" => Task.Run(static async () => await Assert.ThrowsAsync<IOException>(static () => Task.CompletedTask)),
            _ => Task.CompletedTask,
        };
        try
        {
            Assert.NotEqual("caught", way);
        }
        catch (Exception failure) when (failure.Message.Length > 0)
        {
            await Task.Yield();
        }

        await Task.Delay(1_000);
    }
}
