using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using FsCheck.Fluent;
using Wetware.Testing.Tests.Tutorial;
using static Wetware.Testing.Tests.Simulated;

namespace Wetware.Testing.Tests;

/// <summary>Seeds, reports and limits of the cluster simulator.</summary>
[Long]
public partial class ClusterSimulatorTests
{
    private static int s_runs;

    [Fact]
    public async Task The_tutorial_finds_a_double_charge_shrinks_it_and_replays_it()
    {
        var found = await FailsAsync(Checkout.ChargesEachOrderOnce, new() { Seed = 1 });
        TestContext.Current.TestOutputHelper!.WriteLine(found.Message);
        Assert.Contains("Duplicate item", found.Message, StringComparison.Ordinal);
        Assert.Contains("the same in a second process", found.Message, StringComparison.Ordinal);
        Assert.InRange(found.Calls + found.Faults, 2, 5);

        var replayed = await FailsAsync(Checkout.ChargesEachOrderOnce, new() { Replay = found.Replay });
        Assert.Equal(found.Log, replayed.Log);
    }

    [Fact]
    public async Task Generated_values_shrink()
    {
        var found = await FailsAsync(
            static cluster =>
            {
                Assert.DoesNotContain(cluster.Generate(Arb.From(Gen.Choose(0, 40), static n => n > 0 ? [n - 1] : []), 30), static n =>
                    n >= 17
                );
                return Task.CompletedTask;
            },
            Once with
            {
                ShrinksMax = 100,
            }
        );
        Assert.Equal(1, found.Calls);
        Assert.Contains("\n  generated: 17\n", found.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("socket", SimulationProblem.Escape, "127.0.0.1:9")]
    [InlineData("process", SimulationProblem.Escape, "ForkAndExecProcess")]
    [InlineData("file", SimulationProblem.Escape, "escaped.txt")]
    [InlineData("native", SimulationProblem.Escape, "libc.sleep")]
    [InlineData("wait", SimulationProblem.Hang, "of virtual time")]
    [InlineData("spin", SimulationProblem.Hang, "MisbehaveAsync")]
    [InlineData("forgotten", SimulationProblem.ScenarioFailed, "nobody awaits")]
    [InlineData("crash loop", SimulationProblem.ScenarioFailed, "no such file")]
    [InlineData("thread", SimulationProblem.ScenarioFailed, "unhandled")]
    public async Task Escapes_and_hangs_are_named(string how, SimulationProblem problem, string name)
    {
        var watchdog = how == "native" ? TimeSpan.FromSeconds(5) : Once.Watchdog;
        var found = await FailsAsync(MisbehaveAsync, Once with { Argument = how, Watchdog = watchdog, StepsMax = 10_000 });
        Assert.Contains(name, found.Message, StringComparison.Ordinal);
        Assert.Equal(problem, found.Problem);
    }

    [Fact]
    public async Task A_failure_that_needs_static_state_of_earlier_runs_says_so()
    {
        var found = await FailsAsync(
            static _ => ++s_runs == 2 ? throw new InvalidOperationException() : Task.CompletedTask,
            Once with
            {
                Runs = 2,
                Accepts = Linearizability.GapKinds.StaticFields,
            }
        );
        Assert.Contains("static fields", found.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_capture_and_a_damaged_replay_are_refused()
    {
        var delay = Once.Runs;
        var capturing = RunAsync(_ => Task.Delay(delay));
        await Assert.ThrowsAsync<ArgumentException>(() => capturing);
        await Assert.ThrowsAsync<FormatException>(static () => RunAsync(static _ => Task.CompletedTask, Once with { Replay = "1/0/0.1" }));
        await Assert.ThrowsAsync<FormatException>(static () => RunAsync(static _ => Task.CompletedTask, Once with { Replay = "1/0/x" }));
    }

    private static async Task MisbehaveAsync(SimulatedCluster cluster)
    {
        using var socket = new TcpClient();
        switch (cluster.Argument)
        {
            case "socket":
                await socket.ConnectAsync(IPAddress.Loopback, 9);
                break;
            case "process":
                Process.Start("true").Dispose();
                break;
            case "file":
                await File.WriteAllTextAsync(Path.Combine(AppContext.BaseDirectory, "escaped.txt"), "");
                break;
            case "native":
                _ = Sleep(1_000);
                break;
            case "forgotten":
                _ = Task.Run(static () => Assert.Fail("nobody awaits"));
                await Task.Delay(1_000);
                return;
            case "crash loop":
                cluster.StartHost("broken", static (_, _) => throw new IOException("no such file"));
                await Task.Delay(5_500);
                return;
            case "thread":
                new Thread(static () => throw new InvalidOperationException("unhandled")).Start();
                break;
        }

        while (cluster.Argument == "spin")
        {
            await Task.Yield();
        }

        await Task.Delay(Timeout.Infinite);
    }

    [LibraryImport("libc", EntryPoint = "sleep")]
    private static partial int Sleep(int seconds);
}
