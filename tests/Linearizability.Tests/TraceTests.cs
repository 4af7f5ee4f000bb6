using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Threading.Channels;
using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

/// <summary>What the report of a failed scenario says.</summary>
public sealed class TraceTests
{
    [Fact]
    public void An_exception_has_its_line_and_no_later_line_is_marked()
    {
        var line = Line() + 5;
        var report = Fails(static async () =>
        {
            var none = new Queue<int>();
            await Task.Yield();
            var first = none.Dequeue();
            Assert.Equal(-1, first);
        });
        Assert.Matches($@"^the scenario threw InvalidOperationException: .*\n  thrown at .*, TraceTests\.cs:{line}\n", report);
        Assert.Single(report.Split('\n'), row => row.Contains($":{line}: throws InvalidOperationException", StringComparison.Ordinal));
        Assert.DoesNotContain($"TraceTests.cs:{line + 1}", report, StringComparison.Ordinal);
    }

    [Fact]
    public void A_task_that_is_a_library_s_method_and_a_caught_exception_are_shown()
    {
        var report = Fails(static async () =>
        {
            using var source = new CancellationTokenSource();
            await Task.Run(source.Cancel);
            try
            {
                source.Token.ThrowIfCancellationRequested();
            }
            catch (OperationCanceledException)
            {
                Assert.Fail("cancelled");
            }
        });
        Assert.Matches(
            @"(?s)\n    runs CancellationTokenSource\.Cancel\n.*: throws OperationCanceledException.*: throws FailException",
            report
        );
    }

    [Fact]
    public void A_hidden_type_of_the_base_library_has_its_public_name()
    {
        var report = Fails(static async () =>
        {
            using var hash = SHA256.Create();
            await InParallelAsync(() => hash.TransformFinalBlock([1], 0, 1), () => hash.TransformFinalBlock([2], 0, 1));
        });
        Assert.StartsWith("data race: two threads use one SHA256 ", report, StringComparison.Ordinal);
        Assert.DoesNotContain("Implementation", report, StringComparison.Ordinal);
    }

    [Fact]
    public void A_deadlock_of_a_scenario_names_no_model_and_nothing_of_the_compiler()
    {
        var report = Fails(static async () =>
        {
            var channel = Channel.CreateBounded<int>(1);
            foreach (var number in (IEnumerable<int>)[1])
            {
                await Task.Run(() => channel.Writer.TryWrite(number));
            }

            await foreach (var item in channel.Reader.ReadAllAsync())
            {
                Assert.Equal(1, item);
            }
        });
        Assert.StartsWith("deadlock or lost wake-up: all threads wait\n", report, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"CS\$|DisplayClass|_moveNextCalled|IValueTaskSource", report);
    }

    [Fact]
    public void Each_lock_has_its_own_line()
    {
        var line = Line() + 4;
        var report = Fails(static () =>
        {
            var (outer, inner) = (new Lock(), new Lock());
            lock (outer)
            {
                lock (inner)
                {
                    throw new InvalidOperationException();
                }
            }
        });
        Assert.Matches($@"(?s)TraceTests\.cs:{line}: Lock\.EnterScope.*TraceTests\.cs:{line + 2}: Lock\.EnterScope", report);
    }

    [Fact]
    public void A_timer_has_its_public_name()
    {
        var report = Fails(static async () =>
        {
            var timer = new System.Timers.Timer();
            await InParallelAsync(() => timer.Dispose(), () => timer.Start());
        });
        Assert.Contains("System.Timers.Timer", report, StringComparison.Ordinal);
        Assert.DoesNotContain("ComponentTimer", report, StringComparison.Ordinal);
    }

    private static int Line([CallerLineNumber] int line = 0) => line;
}
