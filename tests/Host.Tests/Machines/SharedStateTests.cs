using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Wetware.Core;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;
using Wetware.Testing;

namespace Wetware.Host.Tests.Machines;

/// <summary>A machine that keeps its state in an object from outside, such as an injected singleton.</summary>
public sealed class SharedStateTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Instances_that_share_their_state_acknowledge_no_change(bool hasDigest)
    {
        var shared = new StrongBox<byte>();
        MachineRegistration[] machines =
        [
            new("sum", () => new Counter(shared, hasDigest)),
            new("own", () => new Counter(new(), hasDigest)),
        ];
        await using var cluster = await TestCluster.StartAsync(
            1,
            (options, _) => options with { Machines = machines },
            null,
            TestContext.Current.CancellationToken
        );
        var session = cluster.Nodes[0].Session;
        using var stop = new CancellationTokenSource();
        var first = session.Machines.Get("sum").ExecuteAsync(new byte[1], stop.Token);

        await session.UntilAsync(static machine =>
            machine.Replicas.Any(static one => one.Trouble.Contains("must own all of its state", StringComparison.Ordinal))
        );
        await stop.CancelAsync();
        Assert.True(await Record.ExceptionAsync(async () => await first) is WetwareException or OperationCanceledException);
        Assert.Equal("", await session.DoAsync("add", "own"));
    }

    [Fact]
    public async Task A_machine_with_a_singleton_never_gets_ready()
    {
        var books = new Books();
        await using var cluster = await TestCluster.StartAsync(
            1,
            (options, _) => options.Hosting(() => Counting(books)),
            null,
            TestContext.Current.CancellationToken
        );

        var machine = await cluster
            .Nodes[0]
            .Session.UntilAsync(static machine =>
                machine.Replicas.Any(static one => one.Trouble.Contains("must own all of its state", StringComparison.Ordinal))
            );

        Assert.Equal(0UL, machine.Replicas[0].Commands);
        Assert.False(cluster.Nodes[0].IsReady);
        Assert.Equal(0, books.Count);
    }

    [Fact]
    public void A_shared_collection_is_found_before_any_change()
    {
        var books = new Books();
        var check = CheckOf(
            () =>
                new Stored(
                    books,
                    static one => one.Orders,
                    static (one, json) =>
                        json.Deserialize<Dictionary<string, int>>()!.ToList().ForEach(order => one.Orders.Add(order.Key, order.Value))
                ),
            out _
        );

        Assert.Throws<MachineStoppedException>(check.Probe);
    }

    [Fact]
    public void A_singleton_is_found_beside_a_large_initial_state()
    {
        var (books, catalog) = (new Books(), new string('x', 100_000));
        var check = CheckOf(
            () => new Stored(books, one => new object[] { catalog, one.Count }, static (one, json) => one.Count = json[1].GetInt64()),
            out _
        );

        Assert.Throws<MachineStoppedException>(check.Probe);
    }

    [Fact]
    public void A_shared_object_that_is_only_read_and_a_timestamp_are_no_state()
    {
        var (books, saves) = (new Books { Count = 5 }, 0);
        var check = CheckOf(() => new Stored(books, one => new { one.Count, At = saves++ / 3 }, static (_, _) => { }), out _);

        for (var i = 0; i < 5; i++)
        {
            check.Probe();
            check.Observe();
            check.Verify();
        }

        Assert.Equal(5, books.Count);
    }

    [Fact]
    public void A_part_that_is_shared_is_found_before_a_snapshot_also_if_it_changes_late()
    {
        // The Lazy hides the shared object from Probe, which does not look into the types of the .NET base library.
        var hidden = new Lazy<Books>();
        var check = CheckOf(
            () =>
                new Stored(
                    new(),
                    own => new[] { own.Count, hidden.Value.Count },
                    (own, json) => (own.Count, hidden.Value.Count) = (json[0].GetInt64(), json[1].GetInt64())
                ),
            out var running
        );
        check.Probe();
        running.Books.Count++;
        check.Observe();

        hidden.Value.Count++;

        Assert.Throws<MachineStoppedException>(check.Verify);
    }

    [Fact]
    public void State_in_a_closure_is_found_before_any_change()
    {
        var count = 0L;
        var check = CheckOf(() => new Stored(new(), _ => count, (_, json) => count = json.GetInt64()), out _);

        Assert.Throws<MachineStoppedException>(check.Probe);
        Assert.Equal(0, count);
    }

    [Theory]
    [InlineData(typeof(StaticNumber))]
    [InlineData(typeof(StaticProperty))]
    [InlineData(typeof(StaticDictionary))]
    [InlineData(typeof(SingletonInOwnObject))]
    public void State_behind_a_static_field_is_found_before_any_change(Type machine) =>
        Assert.Throws<MachineStoppedException>(CheckOf(machine).Probe);

    [Fact]
    public void Static_constants_caches_and_counters_are_no_state_and_stay_untouched()
    {
        CheckOf(typeof(StaticConstants)).Probe();

        Assert.Equal((false, 0), (StaticConstants.HasSeenChange, StaticConstants.Loads));
    }

    [Fact]
    public void The_types_of_a_JSON_machine_get_no_invented_value_and_their_shared_state_is_found_at_its_first_change()
    {
        var running = new Holding<Outside>();
        var check = new SharedStateCheck(new("sum", static () => new Holding<Outside>()), running);
        check.Probe();
        check.Observe();
        check.Verify();
        Assert.Equal([0], Outside.Seen.Append(0).Distinct());

        running.State.Count++;
        Assert.Throws<MachineStoppedException>(check.Observe);
    }

    [Fact]
    public void A_JSON_machine_whose_new_states_differ_shares_nothing()
    {
        var running = new Holding<Stamped>();
        var check = new SharedStateCheck(new("sum", static () => new Holding<Stamped>()), running);
        check.Probe();
        running.State.Count++;

        Assert.Null(Record.Exception(check.Observe) ?? Record.Exception(check.Verify));
    }

    private static SharedStateCheck CheckOf(Type machine)
    {
        return new(new("sum", Create), Create());

        IReplicatedMachine Create() => (IReplicatedMachine)Activator.CreateInstance(machine)!;
    }

    private static Stored Counting(Books books) => new(books, static one => one.Count, static (one, json) => one.Count = json.GetInt64());

    private static SharedStateCheck CheckOf(Func<Stored> create, out Stored running) => new(new("sum", create), running = create());

    private sealed class Holding<T> : Client.JsonMachine<T, int, int, int>
        where T : new()
    {
        public override int Query(int query) => query;

        protected override int Apply(int command) => command;
    }

    private sealed class Outside
    {
        private static readonly Books s_books = new();

        [JsonIgnore]
        private readonly Books _books = s_books;

        public static List<long> Seen { get; } = [];

        public long Count
        {
            get => _books.Count;
            set => Seen.Add(_books.Count = value);
        }
    }

    private sealed class Stamped
    {
        public Guid Id { get; set; } = Guid.NewGuid();

        public long Count { get; set; }
    }

    private sealed class Books
    {
        public long Count { get; set; }

        public Dictionary<string, int> Orders { get; } = [];
    }

    private sealed class Stored(Books books, Func<Books, object> save, Action<Books, JsonElement> load) : IReplicatedMachine
    {
        public Books Books => books;

        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) { }

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) { }

        public void Save(Stream output, int version) => JsonSerializer.Serialize(output, save(books));

        public void Load(Stream input, int version) => load(books, JsonSerializer.Deserialize<JsonElement>(input));
    }

    private abstract class Idle : IReplicatedMachine
    {
        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) { }

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) { }

        public abstract void Save(Stream output, int version);

        public abstract void Load(Stream input, int version);
    }

    private sealed class StaticNumber : Idle
    {
        private static int s_count;

        public override void Save(Stream output, int version) => output.WriteByte((byte)s_count);

        public override void Load(Stream input, int version) => s_count = input.ReadByte();
    }

    private sealed class StaticProperty : Idle
    {
        private static Books Current { get; set; } = new();

        public override void Save(Stream output, int version) => JsonSerializer.Serialize(output, Current);

        public override void Load(Stream input, int version) => Current = JsonSerializer.Deserialize<Books>(input)!;
    }

    private sealed class StaticDictionary : Idle
    {
        private static readonly Dictionary<string, int> s_orders = [];

        public override void Save(Stream output, int version) => JsonSerializer.Serialize(output, s_orders);

        public override void Load(Stream input, int version)
        {
            foreach (var (name, amount) in JsonSerializer.Deserialize<Dictionary<string, int>>(input)!)
            {
                s_orders[name] = amount;
            }
        }
    }

    private sealed class SingletonInOwnObject : Idle
    {
        private static readonly Books s_books = new();
        private readonly Stored _own = Counting(s_books);

        public override void Save(Stream output, int version) => _own.Save(output, version);

        public override void Load(Stream input, int version) => _own.Load(input, version);
    }

    private sealed class StaticConstants : Idle
    {
        private static readonly List<string> s_hidden = [];
        private static readonly List<string> s_scratch = [];
        private static string[]? s_columns;

        public static int Loads { get; private set; }

        public static bool HasSeenChange { get; private set; }

        private static string[] Columns => s_columns ??= ["a", "b"];

        public override void Save(Stream output, int version)
        {
            HasSeenChange |= s_hidden.Count > 0 || s_scratch.Count > 0 || Columns.Length != 2;
            s_scratch.AddRange(Columns.Except(s_hidden));
            JsonSerializer.Serialize(output, s_scratch);
            s_scratch.Clear();
        }

        public override void Load(Stream input, int version)
        {
            Loads++;
            s_scratch.AddRange(Columns.Except(s_hidden));
            s_scratch.Clear();
        }
    }

    private sealed class Counter(StrongBox<byte> count, bool hasDigest) : IReplicatedMachine
    {
        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) => count.Value++;

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => answer.Write([count.Value]);

        public void Save(Stream output, int version) => output.WriteByte(count.Value);

        public void Load(Stream input, int version) => count.Value = (byte)input.ReadByte();

        public ulong? Digest() => hasDigest ? count.Value : null;
    }
}
