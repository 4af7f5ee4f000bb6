using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;
using Wetware.Testing;

namespace Wetware.Host.Tests.Machines;

/// <summary>Snapshots and digests leave the path of commands, and still find what they are there for.</summary>
[Simulated]
[NeedsVirtualTime]
public sealed class StallTests : IAsyncDisposable
{
    private static readonly TimeSpan s_slow = TimeSpan.FromMilliseconds(300);

    private readonly Warnings _log = new();
    private readonly TestCluster _nodes = new(WetwareOptions.Default);

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private WetwareSession Session => _nodes[0].Session;

    public ValueTask DisposeAsync() => _nodes.DisposeAsync();

    [Fact]
    public async Task A_snapshot_is_saved_once_and_loaded_while_commands_go_on()
    {
        using var disk = new Hooks();
        await StartAsync(() => new Book(disk));
        await SendAsync("add", times: 70);
        disk.Reset();
        disk.Loads.Reset();
        await SendAsync("add", times: 40);
        await Eventually.TrueAsync(() => disk.Loaded > 0);

        Assert.Equal(111, await SendAsync("add"));
        disk.Loads.Set();
        await _nodes[0].UntilSnapshotAsync();
        Assert.Equal((1, 1), (disk.Saved, disk.Loaded));
        var (sum, replayed) = await ReplayAsync(() => new Book(disk));
        Assert.Equal(111, sum);
        Assert.InRange(replayed, 1, 40);
    }

    [Fact]
    public async Task A_slow_snapshot_is_reported_and_the_remedy_ends_the_stall()
    {
        using var disk = new Hooks();
        var longest = 0.0;
        using var meters = ListenToStalls("snapshot", seconds => longest = Math.Max(longest, seconds));
        await StartAsync(() => new Book(disk));
        await SendAsync("add", times: 70);
        disk.SaveTime = s_slow;
        await SendAsync("add", times: 40);
        await _nodes[0].UntilSnapshotAsync();
        Assert.Contains("during a snapshot; override CopyState", Assert.Single(Stalls()), StringComparison.Ordinal);
        Assert.InRange(longest, s_slow.TotalSeconds, 1);

        await StartAsync(() => new CopiedBook(disk));
        await SendAsync("add");
        _log.Lines.Clear();
        longest = 0;
        disk.Reset();
        disk.Saves.Reset();
        await SendAsync("add", times: 100);
        await Eventually.TrueAsync(() => disk.Saved > 0);
        Assert.Equal(212, await SendAsync("add"));
        disk.Saves.Set();
        await Eventually.TrueAsync(() => disk.Loaded > 0);
        Assert.Empty(Stalls());
        Assert.InRange(longest, 0, s_slow.TotalSeconds / 2);

        // The commands that came during the save are not in the snapshot, or the replay would count them twice.
        var (sum, replayed) = await ReplayAsync(() => new Book(disk));
        Assert.Equal(212, sum);
        Assert.InRange(replayed, 1, 100);
    }

    [Fact]
    public async Task Replicas_take_turns_with_a_slow_snapshot()
    {
        var builds = await StartThreeAsync(static build => new Book(build), snapshotEntries: 400);
        await SendAsync("add", times: 300);
        var saves = new ConcurrentQueue<(DateTime From, DateTime To)>();
        foreach (var build in builds)
        {
            build.Reset();
            build.SaveTime = TimeSpan.FromSeconds(2);
            build.Timed = saves.Enqueue;
        }

        await SendAsync("add", times: 110);
        await Eventually.TrueAsync(() => builds.All(static build => build.Saved > 0) && saves.Count >= 3);
        var ordered = saves.Order().ToArray();
        Assert.All(ordered.Zip(ordered[1..]), static pair => Assert.True(pair.First.To <= pair.Second.From));
    }

    [Fact]
    public async Task A_wrong_copy_is_reported_and_the_state_itself_is_saved()
    {
        using var disk = new Hooks();
        await StartAsync(() => new CopiedBook(disk, forgets: true));
        await SendAsync("add", times: 120);
        await _nodes[0].UntilSnapshotAsync();
        Assert.Single(_log.Lines, static line => line.Contains("CopyState cannot be used: Pages.Sum", StringComparison.Ordinal));
        var (sum, replayed) = await ReplayAsync(() => new Book(disk));
        Assert.Equal(120, sum);
        Assert.InRange(replayed, 1, 100);
    }

    /// <summary>The digest does not cover a comparer, and no check of a small state comes between the 64th and the 128th command.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_loss_that_only_the_fields_show_never_replaces_the_log(bool copies)
    {
        using var disk = new Hooks();
        Func<IReplicatedMachine> create = copies ? () => new CopiedBook(disk) : () => new Book(disk);
        await StartAsync(create);
        await SendAsync("add", times: 70);
        await SendAsync("comparer");
        await SendAsync("add", times: 40);

        var replica = await UntilAsync(0, static one => one.Condition == ConditionKind.MachineSnapshotInvalid);
        Assert.Equal(ConditionSeverity.Warning, replica.Severity);
        Assert.Contains("another comparer", replica.Trouble, StringComparison.Ordinal);

        await SendAsync("no comparer");
        Assert.Equal((110, 112), await ReplayAsync(create));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_harmless_difference_fails_no_snapshot(bool copies)
    {
        using var disk = new Hooks();
        Func<IReplicatedMachine> create = copies ? () => new CopiedBook(disk) : () => new Book(disk);
        await StartAsync(create);
        await SendAsync("add", times: 70);
        await SendAsync("array");
        _log.Lines.Clear();
        await SendAsync("add", times: 40);
        await _nodes[0].UntilSnapshotAsync();
        await Task.Delay(TimeSpan.FromSeconds(1), Limit);
        await SendAsync("add", times: 150);

        await UntilAsync(0, static one => one.Condition is null);
        Assert.Empty(_log.Lines);
        var (sum, replayed) = await ReplayAsync(create);
        Assert.Equal(260, sum);
        Assert.InRange(replayed, 0, 150);
    }

    [Fact]
    [Long]
    public async Task Slow_digests_are_rare_and_replies_are_compared_as_often_as_ever()
    {
        var builds = await StartThreeAsync();
        await KeepBusyAsync(seconds: 5);
        await SendAsync("slow");
        await KeepBusyAsync(seconds: 5);
        var before = builds[0].Digests;
        await KeepBusyAsync(seconds: 30);
        Assert.Equal(before, builds[0].Digests);
        Assert.All(Stalls(), static line => Assert.Contains("during a digest; let Digest return", line, StringComparison.Ordinal));
        Assert.Equal(3, Stalls().Length);

        builds[2].ReplyError = 1;
        await SendAsync("add");
        await UntilAsync(2, static one => one.Condition == ConditionKind.MachineDiverged);
        Assert.Equal(before, builds[0].Digests);
    }

    [Fact]
    public async Task A_divergent_state_is_found_without_further_commands_and_stays_reported()
    {
        var builds = await StartThreeAsync();
        await SendAsync("slow");
        await KeepBusyAsync(seconds: 5);
        builds[2].StateError = 1;
        await KeepBusyAsync(seconds: 5);
        await Task.Delay(TimeSpan.FromMinutes(3), Limit);
        Assert.Equal(ConditionKind.MachineDiverged, (await UntilAsync(2, static _ => true)).Condition);

        // These checkpoints compare only the replies, which agree.
        var before = builds[0].Digests;
        await KeepBusyAsync(seconds: 10);
        Assert.Equal(before, builds[0].Digests);
        Assert.Equal(ConditionKind.MachineDiverged, (await UntilAsync(2, static _ => true)).Condition);
        Assert.Null((await UntilAsync(0, static _ => true)).Condition);
    }

    [Fact]
    public async Task A_quick_digest_is_taken_at_each_checkpoint()
    {
        var builds = await StartThreeAsync();
        var before = builds[0].Digests;
        await KeepBusyAsync(seconds: 30);
        Assert.InRange(builds[0].Digests - before, 10, 40);
        Assert.Empty(Stalls());
    }

    private static MeterListener ListenToStalls(string cause, Action<double> measured)
    {
        var meters = new MeterListener
        {
            InstrumentPublished = static (instrument, listener) =>
            {
                if (instrument.Name == "wetware.machine.stall.duration")
                {
                    listener.EnableMeasurementEvents(instrument);
                }
            },
        };
        meters.SetMeasurementEventCallback<double>(
            (_, seconds, tags, _) =>
            {
                if (tags is [{ Value: "sum" }, { Key: "wetware.machine.stall.cause", Value: string found }] && found == cause)
                {
                    measured(seconds);
                }
            }
        );
        meters.Start();
        return meters;
    }

    private string[] Stalls() => [.. _log.Lines.Where(static line => line.Contains("has applied no command", StringComparison.Ordinal))];

    private async Task StartAsync(Func<IReplicatedMachine> create, int node = 0, ulong snapshotEntries = 100)
    {
        await _nodes.StopAsync(node);
        var options = _nodes.Options(node).Hosting(create) with { SnapshotEntries = snapshotEntries };
        _nodes[node] = await WetwareNode.StartAsync(options, _log, Limit);
        await _nodes.UntilAsync(node, static status => status.IsReady);
        await UntilAsync(node, static one => one is { Version: > 0, Condition: null });
    }

    private Task<Hooks[]> StartThreeAsync() => StartThreeAsync(static build => new HashedBook(build), snapshotEntries: 100_000);

    private async Task<Hooks[]> StartThreeAsync(Func<Hooks, Book> create, ulong snapshotEntries)
    {
        Hooks[] builds = [new(), new(), new()];
        foreach (var (node, build) in builds.Index())
        {
            await StartAsync(() => create(build), node, snapshotEntries);
        }

        await Eventually.TrueAsync(async () => await Session.Groups.ListAsync(Limit) is [_, { Voters.Length: 3, IsMoving: false }]);
        return builds;
    }

    private async Task<int> SendAsync(string command, int times = 1)
    {
        var sum = 0;
        for (var i = 0; i < times; i++)
        {
            sum = int.Parse(await Session.DoAsync($"\"{command}\""), provider: null);
        }

        return sum;
    }

    private async Task KeepBusyAsync(int seconds)
    {
        for (var i = 0; i < 2 * seconds; i++)
        {
            await SendAsync("add");
            await Task.Delay(500, Limit);
        }
    }

    /// <summary>Returns the sum that a backup restores, and how many of its commands no saved state has replaced.</summary>
    private async Task<(int Sum, long Replayed)> ReplayAsync(Func<IReplicatedMachine> create)
    {
        var file = _nodes.Data(0) + ".backup";
        await Session.BackUpAsync(file);
        var made = new List<IReplicatedMachine>();
        var replay = BackupReplay.Run(file, new("sum", Remember));
        return (made.Cast<Book>().Max(static one => one.State.Sum), replay.Replayed);

        IReplicatedMachine Remember()
        {
            made.Add(create());
            return made[^1];
        }
    }

    private async Task<MachineReplicaInfo> UntilAsync(int node, Func<MachineReplicaInfo, bool> holds)
    {
        var id = _nodes[node].Groups[0].Node;
        var machine = await _nodes[node].Session.UntilAsync(machine => machine.Replicas.Any(one => one.Node == id && holds(one)));
        return machine.Replicas.Single(one => one.Node == id);
    }

    /// <summary>Lets a test count, slow down and stop what the node does with a state.</summary>
    private sealed class Hooks : IDisposable
    {
        public ManualResetEventSlim Saves { get; } = new(initialState: true);

        public ManualResetEventSlim Loads { get; } = new(initialState: true);

        public TimeSpan SaveTime { get; set; }

        public Action<(DateTime From, DateTime To)>? Timed { get; set; }

        public int Saved { get; private set; }

        public int Loaded { get; private set; }

        public int Digests { get; set; }

        public int ReplyError { get; set; }

        public int StateError { get; set; }

        public void Reset() => (Saved, Loaded) = (0, 0);

        public void Save()
        {
            Saved++;
            var from = DateTime.UtcNow;
            Thread.Sleep(SaveTime);
            Timed?.Invoke((from, DateTime.UtcNow));
        }

        /// <summary>Only a copy waits. The state itself is also saved for its checks, at times that depend on the last restart.</summary>
        public void SaveCopy()
        {
            Save();
            Saves.Wait();
        }

        public void Load()
        {
            Loaded++;
            Loads.Wait();
        }

        public void Dispose()
        {
            Saves.Set();
            Loads.Set();
        }
    }

    private sealed class Pages : IJsonOnSerializing
    {
        public int Sum { get; set; }

        public bool IsSlow { get; set; }

        public IReadOnlyList<int> Marks { get; set; } = (List<int>)[];

        public Dictionary<string, int>? Index { get; set; }

        [JsonIgnore]
        public Action? Saving { get; set; }

        public void OnSerializing() => Saving?.Invoke();
    }

    private sealed class SameLength : IEqualityComparer<string>
    {
        public bool Equals(string? x, string? y) => x?.Length == y?.Length;

        public int GetHashCode(string obj) => obj.Length;
    }

    private class Book(Hooks hooks) : JsonMachine<Pages, string, int, int>, IReplicatedMachine
    {
        public override int Query(int query) => State.Sum;

        void IReplicatedMachine.Load(Stream input, int version)
        {
            hooks.Load();
            ((IObjectMachine)this).Codec!.Load(input, digest: null);
        }

        protected override int Apply(string command)
        {
            State.Saving = hooks.Save;
            switch (command)
            {
                case "add":
                    State.Sum++;
                    break;
                case "slow":
                    State.IsSlow = true;
                    break;
                case "array":
                    State.Marks = (int[])[1];
                    break;
                case "no comparer":
                    State.Index = null;
                    break;
                case "comparer":
                    State.Index = [with(new SameLength())];
                    break;
            }

            return State.Sum + hooks.ReplyError;
        }
    }

    private sealed class CopiedBook(Hooks hooks, bool forgets = false) : Book(hooks)
    {
        private readonly Hooks _hooks = hooks;

        protected override Pages CopyState() =>
            new()
            {
                Sum = forgets ? 0 : State.Sum,
                Marks = State.Marks,
                Index = State.Index is { } index ? new(index, index.Comparer) : null,
                Saving = _hooks.SaveCopy,
            };
    }

    private sealed class HashedBook(Hooks hooks) : Book(hooks)
    {
        private readonly Hooks _hooks = hooks;

        public override ulong? Digest()
        {
            _hooks.Digests++;
            Thread.Sleep(State.IsSlow ? s_slow : TimeSpan.Zero);
            return (ulong)(State.Sum + _hooks.StateError);
        }
    }
}
