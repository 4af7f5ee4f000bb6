using System.Buffers;
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Backup;
using Wetware.Host.Hosting;
using Wetware.Host.Sessions;
using Wetware.Protocol.Machines;
using Wetware.Testing;

namespace Wetware.Host.Tests.Machines;

/// <summary>A state machine of the application on one node.</summary>
[Simulated]
public sealed class MachineTests : IAsyncDisposable
{
    private readonly TestCluster _cluster = new(
        WetwareOptions.Default with
        {
            RaftTick = TimeSpan.FromMilliseconds(20),
            SnapshotEntries = 100,
        }
    );

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private WetwareSession Session => _cluster[0].Session;

    private WetwareOptions Options => _cluster.Options(0);

    private string BackupFile => _cluster.Data(0) + ".backup";

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Each_of_many_concurrent_commands_counts_once_and_gets_its_own_reply()
    {
        await StartAsync(Options.Hosting());
        var replies = await Task.WhenAll(Enumerable.Range(0, 3_000).Select(_ => Session.DoAsync("add 1")));
        Assert.Equal(Enumerable.Range(1, 3_000), replies.Select(static reply => int.Parse(reply, CultureInfo.InvariantCulture)).Order());

        // Together, these replies exceed the reply limit of one log entry.
        var large = await Task.WhenAll(Enumerable.Range(0, 12).Select(i => Session.DoAsync($"reply {MachineLimits.ReplyBytesMax - i}")));
        Assert.Equal(Enumerable.Range(0, 12), large.Select(static reply => MachineLimits.ReplyBytesMax - reply.Length));

        var buffer = new ArrayBufferWriter<byte>();
        await Session.Machines.Get("sum").ExecuteAsync("add 0"u8, buffer, Limit);
        Assert.Equal("3012"u8, buffer.WrittenSpan);
        Assert.Equal("3012"u8.ToArray(), await Session.Machines.Get("sum").QueryStaleAsync([], Limit));

        await Session.DoAsync("timer bell");
        await Session.DoAsync("publish events one");
        await Session.DoAsync("publish events two");
        Assert.Equal(["bell"], await Session.MessagesAsync("timers", 1));
        Assert.Equal(["one", "two"], await Session.MessagesAsync("events", 2));
    }

    [Fact]
    public async Task A_partitioned_queue_gets_the_messages_in_its_first_partition()
    {
        await StartAsync(Options.Hosting());
        var queue = await Session.Queues.OpenPartitionedAsync("events", 2, cancellationToken: Limit);
        await Session.DoAsync("publish events one");
        await Session.DoAsync("publish events two");
        Assert.Equal(["one", "two"], await Session.MessagesAsync(queue.Partitions[0].Name, 2));
        Assert.DoesNotContain(await Session.Queues.ListAsync(Limit), static one => one.Name == "events");
    }

    [Fact]
    public async Task Bad_input_gets_a_clear_error_and_changes_nothing()
    {
        await StartAsync(Options.Hosting() with { SessionPolicy = new Grants("machines.read=sum", "machines.write=other", "queues") });
        await Session.DoAsync("add 5");
        await FailsAsync(FailureReason.NotFound, "there is no machine 'none'", () => Session.DoAsync("add 1", "none"));
        await FailsAsync(FailureReason.Invalid, "the name of a machine", () => Session.DoAsync("add 1", "no name"));
        await FailsAsync(FailureReason.TooLarge, "bytes; the limit is", () => Session.DoAsync(new('x', MachineLimits.CommandBytesMax + 1)));
        await FailsAsync(FailureReason.Invalid, "rejected the command: no such word", () =>
            Session.DoAsync(new('x', MachineLimits.CommandBytesMax))
        );
        await FailsAsync(FailureReason.Invalid, "FormatException: bad query", () => Session.Machines.Get("sum").QueryAsync("x"u8, Limit));

        await using var client = await WetwareClient.ConnectAsync(Options.Listen, WetwareClientOptions.Default, Limit);
        await FailsAsync(FailureReason.Denied, "machines.write=sum", () => client.Session.DoAsync("add 1"));
        Assert.Equal("5", await client.Session.SumAsync());

        await FailsAsync(FailureReason.TooLarge, "took effect", () => Session.DoAsync($"reply {MachineLimits.ReplyBytesMax + 1}"));
        Assert.Equal("6", await Session.SumAsync());
    }

    [Fact]
    public void A_name_is_registered_once()
    {
        var twice = Options with { Machines = [.. Options.Hosting().Machines, .. Options.Hosting().Machines] };
        Assert.Equal("machine 'sum' is registered twice", Assert.Throws<WetwareOptionsException>(twice.Validate).Message);
        var wetware = new WetwareBuilder(new ServiceCollection()).AddMachine<ScriptedMachine>("sum", static one =>
            one with
            {
                Version = 2,
            }
        );
        Assert.Throws<WetwareOptionsException>(() => wetware.AddMachine<ScriptedMachine>("sum"));

        using var provider = wetware.Services.BuildServiceProvider();
        var added = Assert.Single(Options.WithMachinesOf(provider).Machines);
        Assert.Equal(("sum", 2), (added.Name, added.Version));
        Assert.NotSame(added.Create(), added.Create());
    }

    [Fact]
    [Long]
    public async Task An_exception_stops_only_its_machine_and_a_corrected_build_continues_at_that_entry()
    {
        using var gate = new SemaphoreSlim(0);
        var faulty = Options.Hosting(() => new ScriptedMachine { Throws = true, Wait = () => gate.Wait(Limit) });
        await StartAsync(faulty with { Machines = [.. faulty.Machines, new("other", static () => new ScriptedMachine())] });
        await Session.DoAsync("add 1");
        var slow = Session.DoAsync("wait");
        await _cluster.PutAsync(0, "meanwhile");
        Assert.Equal("7", await Session.DoAsync("add 7", "other"));
        gate.Release();
        await slow;

        await FailsAsync(FailureReason.OutcomeUnknown, "InvalidOperationException: poisoned", () => Session.DoAsync("poison"));
        var stopped = await Session.UntilAsync(static machine =>
            machine.Replicas[0].Condition == Protocol.Health.ConditionKind.MachineStopped
        );
        Assert.Matches("^machine 'sum' has stopped at entry [0-9]+: ", stopped.Replicas[0].Trouble);
        Assert.Contains(stopped.Replicas[0].Trouble, _cluster[0].Note, StringComparison.Ordinal);
        await FailsAsync(FailureReason.Unavailable, "has stopped at entry", () => Session.DoAsync("add 100"));
        Assert.Equal("14", await Session.DoAsync("add 7", "other"));

        await StartAsync(Options.Hosting());
        Assert.Equal("1001", await Session.SumAsync());
    }

    [Fact]
    [Long]
    public async Task Tools_and_nodes_without_the_code_keep_the_machine_whole()
    {
        using var applied = new ManualResetEventSlim(true);
        using var saving = new SemaphoreSlim(0);
        await StartAsync(
            Options.Hosting(() =>
                new ScriptedMachine
                {
                    Saving = () =>
                    {
                        saving.Release();
                        applied.Wait(Limit);
                    },
                }
            )
        );
        await Session.UntilAsync(static machine => machine.Replicas is [{ Version: > 0, Condition: null }]);
        await Session.DoAsync("pad 700000");
        await Session.DoAsync("add 1");

        // A machine that captures a copy of its state keeps applying commands while the copy is saved.
        applied.Reset();
        var saved = _cluster[0].SaveAsync();
        await saving.WaitAsync(Limit);
        await Session.DoAsync("add 10");
        applied.Set();
        await saved;
        await Session.DoAsync("publish events once");
        await Session.MessagesAsync("events", 1);

        await StartAsync(Options.Hosting(static () => new ScriptedMachine { CannotLoad = true }));
        await FailsAsync(FailureReason.Unavailable, "cannot load its snapshot: InvalidDataException: not my format", Session.SumAsync);

        await _cluster.StopAsync(0);
        using (var recovery = ClusterRecovery.Open(_cluster.Data(0), identityFile: null, Options.Namespace))
        {
            recovery.Run();
        }

        await StartAsync(Options);
        await Session.UntilAsync(static machine => machine.Replicas[0].Trouble == "machine 'sum' is not registered on this node");
        await Session.BackUpAsync(BackupFile);
        await _cluster.StopAsync(0);
        foreach (var report in new[] { Verifier.Verify(BackupFile), Verifier.Verify(_cluster.Data(0)) })
        {
            Assert.Empty(report.Problems);
            Assert.Contains(report.Found, static line => line.StartsWith("machine   'sum'", StringComparison.Ordinal));
        }

        Directory.Delete(_cluster.Data(0), recursive: true);
        Restorer.Restore(BackupFile, Options);
        await StartAsync(Options.Hosting());
        Assert.Equal("111", await Session.DoAsync("add 100"));
        await Session.DoAsync("publish events later");
        Assert.Equal(["once", "later"], await Session.MessagesAsync("events", 2));
    }

    private static async Task FailsAsync(FailureReason reason, string text, Func<Task> call)
    {
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(call);
        Assert.Contains(text, failure.Message, StringComparison.Ordinal);
        Assert.Equal(reason, failure.Reason);
    }

    private async Task StartAsync(WetwareOptions options)
    {
        await _cluster.StopAsync(0);
        await _cluster.StartNodeAsync(0, options);
        await _cluster[0].WhenReadyAsync(Limit);
    }

    private sealed class Grants(params string[] grants) : ISessionPolicy
    {
        public SessionGrant Decide(PeerId account) => SessionGrant.Parse(grants);
    }
}
