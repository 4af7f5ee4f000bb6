using System.Buffers;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Backup;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Platform.Budget;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Protocol.Machines;
using Wetware.Testing;

namespace Wetware.Host.Tests.Machines;

/// <summary>A machine on one node that is slow, has stopped or lacks memory.</summary>
[Simulated]
public sealed class MachineLimitTests : IAsyncDisposable
{
    private readonly TestCluster _cluster = new(
        WetwareOptions.Default with
        {
            RaftTick = TimeSpan.FromMilliseconds(20),
            SnapshotEntries = 100,
            MemoryBudgetBytes = MemoryBudget.BytesMin,
        }
    );

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private WetwareSession Session => _cluster[0].Session;

    private WetwareOptions Options => _cluster.Options(0);

    private MachineSlot Slot => _cluster[0].Consensus.States.All.Single(static one => one.Application.Name == "sum").Application;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_backlog_is_bounded_and_charged_and_all_its_calls_are_answered()
    {
        using var entered = new SemaphoreSlim(0);
        using var gate = new SemaphoreSlim(0);
        await StartAsync(Options.Hosting(() => new ScriptedMachine { Wait = Wait }));
        var (machine, buffer) = (Session.Machines.Get("sum"), new ArrayBufferWriter<byte>());
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(Limit);
        var canceled = machine.ExecuteAsync("wait"u8, buffer, patience.Token).AsTask();
        await entered.WaitAsync(Limit);
        await patience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);

        // The job only declares its size, so it fills the backlog without allocating that memory.
        var runner = (MachineRunner)Slot.State!;
        var job = runner.CallAsync(static core => core.Commands, (int)Host.Services.Machines.Runner.Limits.BacklogBytesMax);
        Assert.True(runner.IsBacklogged);
        Assert.InRange(
            runner.BytesHeld,
            Host.Services.Machines.Runner.Limits.BacklogBytesMax,
            Host.Services.Machines.Runner.Limits.BacklogBytesMax + 4_096
        );
        await using (
            var impatient = await WetwareClient.ConnectAsync(
                Options.Listen,
                WetwareClientOptions.Default with
                {
                    OutageMax = TimeSpan.FromMilliseconds(100),
                },
                Limit
            )
        )
        {
            // Neither this client's request for a session nor its command is proposed to the log.
            var refused = await Assert.ThrowsAnyAsync<WetwareException>(() => impatient.Session.DoAsync("add 1000"));
            Assert.Equal(FailureReason.Unavailable, refused.Reason);
        }

        var adding = Task.WhenAll(Enumerable.Range(0, 100).Select(_ => Session.DoAsync("add 1")));
        await _cluster.PutAsync(0, "meanwhile");
        gate.Release();
        Assert.Equal(1UL, await job);
        Assert.Equal(100, (await adding).Distinct().Count());
        Assert.Equal("100", await Session.SumAsync());
        Assert.Equal(0, buffer.WrittenCount);

        void Wait()
        {
            entered.Release();
            gate.Wait(Limit);
        }
    }

    [Fact]
    public async Task What_a_node_holds_for_a_machine_counts_towards_the_memory_alarm_which_refuses_its_commands()
    {
        await StartAsync(Options.Hosting());
        await Session.DoAsync("add 1");
        var memory = _cluster[0].Consensus.States.Memory;

        // The client's command session keeps this large reply for retries.
        await Session.DoAsync($"reply {MachineLimits.ReplyBytesMax}");
        await _cluster.UntilAsync(0, _ => IsShortWith(room: MachineLimits.ReplyBytesMax / 2));
        var others = new MemoryUse(0, 0, Held: _cluster[0].Options.Budget.State, 0);
        memory.Change(default, others);
        var refused = await Assert.ThrowsAnyAsync<WetwareException>(() => Session.DoAsync("add 100"));
        Assert.Equal(FailureReason.Exhausted, refused.Reason);
        Assert.Equal("2", await Session.SumAsync());

        memory.Change(others, default);
        await _cluster.UntilAsync(0, _ => _cluster[0].Consensus.Group.Alarms == MemoryAlarms.None);
        Assert.Equal("3", await Session.DoAsync("add 1"));

        bool IsShortWith(long room)
        {
            var queues = _cluster[0].Consensus.States.All.Sum(static state => state.BytesHeld);
            var rest = new MemoryUse(0, 0, Held: _cluster[0].Options.Budget.State - queues - room, 0);
            memory.Change(default, rest);
            var isShort = memory.IsShort;
            memory.Change(rest, default);
            return isShort;
        }
    }

    [Fact]
    [Long]
    public async Task A_machine_that_has_stopped_has_a_backup_from_which_a_corrected_build_continues()
    {
        var file = _cluster.Data(0) + ".backup";
        await StartAsync(Options.Hosting(static () => new ScriptedMachine { Throws = true }));
        await Session.DoAsync("add 1");
        await _cluster[0].SaveAsync();
        await Session.DoAsync("add 10");
        for (var i = 0; i < 3; i++)
        {
            // These commands are rejected, but still make the log too long for a single read.
            await Assert.ThrowsAsync<WetwareException>(() => Session.DoAsync(new('x', MachineLimits.CommandBytesMax / 2)));
        }

        await Assert.ThrowsAsync<WetwareException>(() => Session.DoAsync("poison"));
        await Session.BackUpAsync(file);

        // This build cannot load the state. So the next snapshot is made from the previous one, which also contains log entries.
        await StartAsync(Options.Hosting(static () => new ScriptedMachine { CannotLoad = true }));
        await Session.UntilAsync(static machine => machine.Replicas[0].Trouble.Contains("cannot load", StringComparison.Ordinal));
        await Session.BackUpAsync(file);
        await _cluster.StopAsync(0);
        Assert.Empty(Verifier.Verify(file).Problems);

        Directory.Delete(_cluster.Data(0), recursive: true);
        Restorer.Restore(file, Options);
        await StartAsync(Options.Hosting());
        Assert.Equal("1111", await Session.DoAsync("add 100"));
    }

    private async Task StartAsync(WetwareOptions options)
    {
        await _cluster.StopAsync(0);
        await _cluster.StartNodeAsync(0, options);
        await _cluster[0].WhenReadyAsync(Limit);
    }
}
