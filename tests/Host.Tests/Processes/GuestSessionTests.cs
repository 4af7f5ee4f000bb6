using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Services.Processes;
using Wetware.Host.Services.PubSub;
using Wetware.Membership.Gossip;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using TopicMessage = Wetware.Membership.Gossip.TopicMessage;

namespace Wetware.Host.Tests.Processes;

/// <summary>The capabilities that programs reach over their socket, and their limits.</summary>
[Collection(nameof(QuotaTests))]
public abstract class GuestSessionTests : IAsyncDisposable
{
    // Above the size of one batch of kills, so that stopping a fork bomb takes two batches.
    private const int SessionMax = Wetware.Host.Services.Processes.Limits.KillsMax + 6;
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    private readonly ProcessTable _table;
    private readonly Executor.Client _executor;
    private readonly ProcessClient _processes;
    private readonly List<HeldSession> _held = [];

    protected GuestSessionTests(string engine)
    {
        var options = Roms.On(engine) with { SessionCountMax = SessionMax, MemoryBytesMax = 16 << 20 };
        _table = new ProcessTable(options, NullLogger.Instance);
        _executor = Executor.Client.Serve(
            new ExecutorServer(_table, new BytecodeStore(options), new ProcessGroup(ProcessTable.Root, new SessionBudget()))
        );
        _processes = new ProcessClient(_executor);
    }

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await _table.DisposeAsync();
        Assert.Equal(0, _table.Count);
        GiveBack();
        _executor.Dispose();
    }

    [Fact]
    public async Task Without_a_session_a_program_has_no_capabilities()
    {
        var (outcome, output, pid) = await RunAsync(Roms.Family, null, "one", "two");
        Assert.Equal(new ProcessOutcome(0, ProcessEnding.Exited, ""), outcome);
        Assert.Equal($"pid {pid}\nargument one\nargument two\n", output);
    }

    [Fact]
    public async Task A_program_holds_exactly_the_capabilities_of_its_session()
    {
        var dropped = new TaskCompletionSource();
        using (var view = View.Client.Serve(new Watched(dropped)))
        {
            var (outcome, output, pid) = await RunAsync(Roms.Family, Session(view));
            Assert.Equal(0u, outcome.ExitCode);
            Assert.Equal($"pid {pid}\nholds view\n", output);
        }

        // The program's capabilities are released when it has ended.
        GiveBack();
        await dropped.Task.WaitAsync(s_patience, Limit);
    }

    [Fact]
    public async Task A_program_starts_children_and_waits_for_them()
    {
        var (outcome, output, pid) = await RunAsync(Roms.Family, Session(default, _executor));
        Assert.Equal(0u, outcome.ExitCode);
        Assert.Equal($"pid {pid}\nholds executor\nchild {pid + 1}\nit exited with 5\n", output);
    }

    [Fact]
    public async Task A_fork_bomb_reaches_the_limit_of_its_session_and_dies_with_its_first_process()
    {
        using var bomb = await _processes.StartAsync(
            Roms.Rude,
            new ProcessRequest("bomb") { Session = Session(default, _executor), Grant = [ServiceNames.Processes] },
            Limit
        );
        await UntilAsync(SessionMax);

        var refused = await Assert.ThrowsAnyAsync<WetwareException>(() =>
            _processes.StartAsync(Roms.Worker, new ProcessRequest("exit", "0"), Limit)
        );
        Assert.Equal($"the session already runs {SessionMax} processes", refused.Message);
        await bomb.KillAsync(Limit);
        Assert.Equal(ProcessEnding.Killed, (await bomb.WaitAsync(Limit).WaitAsync(s_patience, Limit)).Ending);
        await UntilAsync(0);
    }

    [Theory]
    [InlineData("trap", ProcessEnding.Trapped, 134)]
    [InlineData("leave", ProcessEnding.Exited, 4)]
    [InlineData("rubbish", ProcessEnding.Exited, 6)]
    public async Task Capabilities_of_a_program_are_released_however_it_ends(string how, ProcessEnding ending, uint code)
    {
        var dropped = new TaskCompletionSource();
        using (var view = View.Client.Serve(new Watched(dropped)))
        {
            var (outcome, _, _) = await RunAsync(Roms.Rude, Session(view), how);
            Assert.Equal((ending, code), (outcome.Ending, outcome.ExitCode));
        }

        GiveBack();
        await dropped.Task.WaitAsync(s_patience, Limit);
    }

    [Theory]
    [InlineData("pending-exit", ProcessEnding.Exited, 4, false)]
    [InlineData("pending-trap", ProcessEnding.Trapped, 134, false)]
    [InlineData("pending-wait", ProcessEnding.Killed, 137, true)]
    public async Task Calls_of_a_program_are_cancelled_when_it_ends(string how, ProcessEnding ending, uint code, bool kills)
    {
        var unanswered = new Unanswered();
        using (var view = View.Client.Serve(unanswered))
        {
            using var process = await _processes.StartAsync(
                Roms.Rude,
                new ProcessRequest(how) { Session = Session(view), Grant = [ServiceNames.View] },
                Limit
            );
            await unanswered.Asked.Task.WaitAsync(s_patience, Limit);
            if (kills)
            {
                await process.KillAsync(Limit);
            }

            var outcome = await process.WaitAsync(Limit).WaitAsync(s_patience, Limit);
            Assert.Equal((ending, code), (outcome.Ending, outcome.ExitCode));
            Assert.Equal(0, _table.Count);
        }

        GiveBack();
        await unanswered.Cancelled.Task.WaitAsync(s_patience, Limit);
        await unanswered.Dropped.Task.WaitAsync(s_patience, Limit);
    }

    [Fact]
    public async Task A_program_waits_for_its_socket_or_for_a_clock_and_goes_on_with_whatever_comes_first()
    {
        var (outcome, _, _) = await RunAsync(Roms.Rude, Session(default(View.Client)), "again");
        Assert.Equal(new ProcessOutcome(0, ProcessEnding.Exited, ""), outcome);
    }

    [Fact]
    public async Task A_subscriber_that_never_reads_costs_bounded_memory_and_leaves_nothing_when_it_is_killed()
    {
        const int Messages = 50_000;
        var number = 0ul;
        var hub = new TopicHub((_, _) => Task.CompletedTask);
        using var router = Router.Client.Serve(new RouterServer(hub, new(1_000_000, 1_000_000, TimeProvider.System), TestRights.All));
        using var output = new SignalStream();
        using var process = await _processes.StartAsync(
            Roms.Rude,
            new ProcessRequest("deaf")
            {
                Session = Session(wire => wire.SetPubSub(router)),
                Grant = [ServiceNames.PubSub],
                Output = output,
            },
            Limit
        );
        await output.Written.Task.WaitAsync(s_patience, Limit);
        Assert.Equal(1, hub.Count);
        var before = GC.GetTotalMemory(forceFullCollection: true);
        for (var i = 0; i < Messages; i++)
        {
            hub.Deliver(new TopicMessage(new MessageId(1, ++number), "deaf", new byte[4 << 10], default));
        }

        // All output would be 200 MB.
        Assert.InRange(hub.BytesKept, 0L, 33L * (4 << 10));
        Assert.InRange(GC.GetTotalMemory(forceFullCollection: true) - before, long.MinValue, 64L << 20);
        await process.KillAsync(Limit);
        Assert.Equal(ProcessEnding.Killed, (await process.WaitAsync(Limit).WaitAsync(s_patience, Limit)).Ending);
        await UntilAsync(0);
        Assert.True(SpinWait.SpinUntil(() => hub.Count == 0, s_patience));
    }

    [Theory]
    [InlineData("listen")]
    [InlineData("hear")]
    public async Task A_program_receives_the_messages_of_its_subscription(string rom)
    {
        var number = 0ul;
        var hub = new TopicHub((_, _) => Task.CompletedTask);
        using var router = Router.Client.Serve(new RouterServer(hub, new(1_000_000, 1_000_000, TimeProvider.System), TestRights.All));
        using var output = new SignalStream();
        using var process = await _processes.StartAsync(
            Roms.Load(rom),
            new ProcessRequest("news", "2")
            {
                Session = Session(wire => wire.SetPubSub(router)),
                Grant = [ServiceNames.PubSub],
                Output = output,
                Error = output,
            },
            Limit
        );
        await output.Written.Task.WaitAsync(s_patience, Limit);
        foreach (var text in new[] { "one", "two", "three" })
        {
            hub.Deliver(new TopicMessage(new MessageId(1, ++number), "news", Encoding.UTF8.GetBytes(text), default));
        }

        Assert.Equal(new ProcessOutcome(0, ProcessEnding.Exited, ""), await process.WaitAsync(Limit).WaitAsync(s_patience, Limit));
        Assert.Equal("listening to news\none\ntwo\n", Encoding.UTF8.GetString(output.ToArray())[.."listening to news\none\ntwo\n".Length]);
    }

    [Fact]
    public async Task A_program_that_publishes_without_end_is_held_to_its_session_s_pace_and_no_other_session_is()
    {
        const int PerSecond = 50;
        var (published, clock) = (0, new WatchedClock());
        var hub = new TopicHub((_, _) => Task.FromResult(Interlocked.Increment(ref published)));
        using var router = Router.Client.Serve(new RouterServer(hub, new(PerSecond, PerSecond, clock), TestRights.All));
        using var process = await _processes.StartAsync(
            Roms.Rude,
            new ProcessRequest("publish") { Session = Session(wire => wire.SetPubSub(router)), Grant = [ServiceNames.PubSub] },
            Limit
        );
        // One second's allowance of messages may be sent at once. The next allowance comes a second later.
        await clock.NextTimerAsync();
        Assert.Equal(PerSecond, Volatile.Read(ref published));
        clock.Advance(TimeSpan.FromSeconds(1));
        await clock.NextTimerAsync();
        Assert.Equal(2 * PerSecond, Volatile.Read(ref published));

        using var other = Router.Client.Serve(new RouterServer(hub, new(PerSecond, PerSecond, clock), TestRights.All));
        await new TopicClient(() => other).PublishAsync("quiet", "x"u8.ToArray(), Limit);
        Assert.Equal((2 * PerSecond) + 1, Volatile.Read(ref published));
        await process.KillAsync(Limit);
        Assert.Equal(ProcessEnding.Killed, (await process.WaitAsync(Limit).WaitAsync(s_patience, Limit)).Ending);
        await UntilAsync(0);
    }

    [Theory]
    [InlineData("many")]
    [InlineData("many-rust")]
    [Long]
    public async Task A_program_serves_many_capabilities_at_a_time_and_gets_their_places_back(string rom)
    {
        const int Count = 300;
        using var view = View.Client.Serve(new Gathering(Count));
        var (outcome, _, _) = await RunAsync(Roms.Load(rom), Session(view), $"{Count}");
        Assert.Equal(new ProcessOutcome(0, ProcessEnding.Exited, ""), outcome);
    }

    [Fact]
    public async Task A_program_that_floods_its_socket_loses_it_and_the_host_goes_on()
    {
        var dropped = new TaskCompletionSource();
        using (var view = View.Client.Serve(new Watched(dropped)))
        {
            var (outcome, _, _) = await RunAsync(Roms.Rude, Session(view), "flood");
            Assert.Equal(new ProcessOutcome(7, ProcessEnding.Exited, ""), outcome);
            Assert.Equal(0u, (await RunAsync(Roms.Family, Session(view))).Outcome.ExitCode);
        }

        GiveBack();
        await dropped.Task.WaitAsync(s_patience, Limit);
    }

    private async Task UntilAsync(int processes)
    {
        for (var changed = _table.Changed; _table.Count != processes; changed = _table.Changed)
        {
            await changed.WaitAsync(s_patience, Limit);
        }
    }

    private WetwareSession Session(View.Client view, Executor.Client executor = default) =>
        Session(wire =>
        {
            wire.SetView(view);
            wire.SetExecutor(executor);
        });

    private WetwareSession Session(Action<Session.Builder> bind)
    {
        var held = HeldSession.Make(bind);
        _held.Add(held);
        return new WetwareSession(held);
    }

    /// <summary>Releases the sessions of the tests.</summary>
    private void GiveBack()
    {
        _held.ForEach(static held => held.Dispose());
        _held.Clear();
    }

    private async Task<(ProcessOutcome Outcome, string Output, uint Pid)> RunAsync(
        byte[] rom,
        WetwareSession? session,
        params string[] arguments
    )
    {
        using var output = new MemoryStream();
        using var process = await _processes.StartAsync(
            rom,
            new ProcessRequest(arguments)
            {
                Session = session,
                Grant = session?.Granted ?? [],
                Output = output,
                Error = output,
            },
            Limit
        );
        var outcome = await process.WaitAsync(Limit).WaitAsync(s_patience, Limit);
        Assert.Equal(0, _table.Count);
        return (outcome, Encoding.UTF8.GetString(output.ToArray()), process.Pid);
    }

    /// <summary>Does not answer a call until it is canceled.</summary>
    private sealed class Unanswered : View.IServer, IDisposable
    {
        public TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Cancelled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Dropped { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async ValueTask LookupAsync(CallContext<View.LookupParams.Reader, View.LookupResults.Builder> call)
        {
            Asked.TrySetResult();
            try
            {
                await Task.Delay(Timeout.InfiniteTimeSpan, call.Cancellation);
            }
            finally
            {
                Cancelled.TrySetResult();
            }
        }

        public void Dispose() => Dropped.TrySetResult();
    }

    private sealed class Watched(TaskCompletionSource dropped) : View.IServer, IDisposable
    {
        public void Dispose() => dropped.TrySetResult();
    }

    public sealed class OnManaged() : GuestSessionTests("managed");

    public sealed class OnWasmtime() : GuestSessionTests("wasmtime");
}
