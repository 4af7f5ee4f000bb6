using System.Text;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Mvc;
using Wetware.Client;
using Wetware.Client.Serialization;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Tests.Values;

/// <summary>What is delivered although it loses something, and what other programs may send.</summary>
public sealed class JudgedValueTests
{
    private static readonly byte[] s_zero = "0"u8.ToArray();

    private readonly List<string> _warnings = [];

    [Fact]
    public void A_member_that_is_ignored_in_one_direction_stays_so_and_a_snapshot_has_it()
    {
        Assert.Equal("""{"IsAdmin":false}""", Send(new Signup { Password = "secret" }));
        Assert.False(Receive<Signup>("""{"IsAdmin":true}""").IsAdmin);
        Assert.Equal("given", Receive<Signup>("""{"Password":"given"}""").Password);
        Assert.Empty(_warnings);

        var replica = Start(new Signup { Password = "secret", IsAdmin = true });
        Assert.DoesNotContain("secret", Encoding.UTF8.GetString(replica.Core.Unpublished.Single().Payload.Span), StringComparison.Ordinal);
        Assert.True(((Echo<int, Signup>)replica.Reload().Core.Machine).State.Value is { Password: "secret", IsAdmin: true });
    }

    [Fact]
    public void A_subclass_from_another_assembly_is_sent_as_its_base_with_a_warning_if_it_adds_data()
    {
        Assert.Equal(Send(new ProblemDetails { Title = "gone" }), Send<ProblemDetails>(new Gone()));
        Assert.Empty(_warnings);
        Assert.All([1, 2], _ => Assert.Equal("gone", Receive<ProblemDetails>(Send<ProblemDetails>(new Retry { Title = "gone" })).Title));
        Assert.Contains("is a Retry", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void An_implementation_from_another_assembly_is_published_for_a_consumer_that_knows_it_and_is_no_command()
    {
        Assert.Equal("""{"StatusCode":410}""", Send<Microsoft.AspNetCore.Http.IStatusCodeHttpResult>(new GoneResult()));
        Assert.Contains("AddJsonSubclass<IStatusCodeHttpResult, GoneResult>", Assert.Single(_warnings), StringComparison.Ordinal);
        Assert.Throws<WetwareException>(static () => Replica.Write<Microsoft.AspNetCore.Http.IStatusCodeHttpResult>(new GoneResult()));
    }

    [Fact]
    public void Private_fields_that_no_public_member_shows_are_left_behind_with_a_warning_each()
    {
        var entity = new Customer(TimeProvider.System);
        entity.Rename("Ann");
        Assert.All([1, 2], _ => Assert.Equal("Ann", Receive<Customer>(Send(entity)).Name));
        Assert.Equal(
            ["Customer._clock", "Customer._created", "Customer._events"],
            _warnings.Select(static one => one.Split(' ')[0]).Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public void A_cache_is_told_from_data_by_what_a_copy_computes_and_not_by_its_name()
    {
        var cached = new Lazily { N = 4 };
        Assert.Equal(8, cached.Twice);
        Send(cached);
        Assert.Empty(_warnings);
        Assert.Contains("Misnamed._cache", Assert.Throws<WetwareException>(() => Send(Misnamed.Of(5))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_callback_may_stamp_the_time() => Assert.NotEqual(0, Receive<Stamped>(Send(new Stamped("a"))).Received);

    [Theory]
    [InlineData("""{"$schema":"job.json","To":"a"}""", typeof(Notice))]
    [InlineData("""{"$id":"1","To":"a"}""", typeof(Notice))]
    [InlineData("""{"$type":"Other.Notice, Other","To":"a"}""", typeof(Notice))]
    [InlineData("""{"$type":"Notice","To":"a"}""", typeof(Notice))]
    [InlineData("""{"To":"a","Size":1,"$schema":"x","$type":"Text"}""", typeof(Text))]
    public void The_metadata_of_other_programs_is_skipped(string json, Type expected)
    {
        var notice = Receive<Notice>(json);
        Assert.Equal(("a", expected), (notice.To, notice.GetType()));
        Assert.Empty(_warnings);
    }

    [Theory]
    [InlineData("""{"Kind":null,"Version":null,"Tag":null,"N":1}""")]
    [InlineData("""{"Kind":7,"Version":"two","Tag":{},"N":1}""")]
    [InlineData("""{"Tag":null,"N":1}""")]
    public void Another_program_cannot_spoil_a_constant(string json) =>
        Assert.True(Receive<Constants>(json) is { Kind: "order", Version: 2, Tag: "tag", N: 1 });

    [Fact]
    public void An_untyped_reply_has_no_names_of_comparers()
    {
        var reply = Replica.Write(
            new[] { new Headers(new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase) { ["a:comparer"] = 1 }) }
        );
        Assert.Contains("All:comparer", Encoding.UTF8.GetString(reply), StringComparison.Ordinal);
        Assert.Equal("""[{"All":{"a:comparer":1}}]"""u8, Comparers.WithoutNames(reply));
        Assert.Equal("""{"a":1,"b:comparer":"mine"}"""u8, Comparers.WithoutNames("""{"a":1,"b:comparer":"mine"}"""u8));
    }

    [Fact]
    public void A_machine_publishes_a_damaged_message_from_level_10_on_and_replays_the_earlier_refusal()
    {
        var replica = Replica.Start(static () => new Payer(), ClusterLevel.Ninth);
        Assert.Throws<InvalidOperationException>(() => replica.Execute(s_zero));
        replica.Level = ClusterLevel.Tenth;
        replica.Execute(s_zero);
        Assert.Equal(3, replica.Core.Unpublished.Count);
        Assert.Collection(
            replica.Warnings,
            static text => Assert.Contains("Plain.S has half of a surrogate pair", text, StringComparison.Ordinal),
            static text => Assert.Contains("Cents._cents", text, StringComparison.Ordinal),
            static text => Assert.Contains("with only the members of its declared types", text, StringComparison.Ordinal)
        );

        // The entry that fires the timer names no level, so the snapshot must have it.
        replica.Checkpoint();
        foreach (var next in new[] { replica.Replay(), replica.Reload() })
        {
            next.Core.Apply(next.Core.Applied.Next, 9_000, MachineRequests.Published(0).Encode());
            Assert.Equal(("", 6), (next.Core.Mismatch, next.Core.Unpublished.Count));
        }
    }

    [Fact]
    public void A_damaged_reply_is_delivered_with_a_warning_from_level_10_on_and_a_damaged_answer_is_refused()
    {
        var replica = Replica.Start(static () => new Echo<int, Cents>(static _ => Cents.Of(5), publishes: false), ClusterLevel.Ninth);
        Assert.Throws<InvalidOperationException>(() => replica.Execute(s_zero));
        replica.Level = ClusterLevel.Tenth;
        Assert.All([1, 2], _ => Assert.Equal("""{"Euros":0.05}"""u8, replica.Execute(s_zero)));
        Assert.Contains("Cents._cents", Assert.Single(replica.Warnings), StringComparison.Ordinal);
        Assert.Contains("Cents._cents", Encoding.UTF8.GetString(replica.Core.Query(s_zero)), StringComparison.Ordinal);
        replica.Checkpoint();
        Assert.Empty(replica.Replay().Core.Mismatch);

        var cyclic = Replica.Start(static () => new Echo<int, Link>(static _ => new Loop(), publishes: false));
        Assert.Equal("""{"N":1}"""u8, cyclic.Execute(s_zero));
    }

    [Fact]
    public void A_field_that_release_0_8_has_let_pass_is_named_and_refused_only_on_evidence()
    {
        var memo = new Memo();
        memo.Box(1);
        var replica = Start(memo);
        Assert.Null(replica.Loss);
        Assert.Contains(replica.Warnings, static one => one.StartsWith("in a snapshot, Box.Value._cache", StringComparison.Ordinal));
        Replica.Enqueue(memo, log: new(_warnings.Add, static () => true));
        Assert.Equal(["Memo._cache", "Memo._cachedAt"], _warnings.Select(static one => one.Split(' ')[0]).Order(StringComparer.Ordinal));

        Assert.Contains("Value.Count would answer differently", Start(new ShownMemo().Add(1)).Loss, StringComparison.Ordinal);
        Assert.Contains("Value._random", Start(new Dice()).Loss, StringComparison.Ordinal);
    }

    [Fact]
    public void An_object_in_a_static_variable_is_named_also_if_it_was_assigned_late()
    {
        Send(new Role("guest"));
        Assert.Empty(_warnings);
        Role.Admin = new("admin");
        Send(new Role("admin"));
        Assert.Empty(_warnings);
        Send(Role.Admin);
        Assert.Contains("is the static instance Role.Admin", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void No_constructor_runs_but_that_of_the_one_copy()
    {
        var json = PayloadJson.Default.With(JsonRegistrations.None);
        var made = Counted.Made;
        _ = json.Review([typeof(Counted), typeof(CountedPlain)], typeof(Box<Counted>));
        _ = json.MessagesOf(typeof((Counted, CountedPlain)))!.Digest;
        Replica.Enqueue(new CountedPlain("a"), json);
        Replica.Enqueue(new Counted("b"), json);
        Assert.Equal(["a", "b", "b"], made);
    }

    [Fact]
    public void A_hash_code_that_release_0_8_has_stored_is_computed_again()
    {
        IReplicatedMachine machine = new Echo<int, Coupons>(static _ => new());
        var snapshot =
            """
            #tree 0 
            {"Value":{"Lazy":[{"Text":"a","_hash":1}],"Eager":[{"Text":"b","_hash":2}]}}
            """u8;
        machine.Load(new MemoryStream(snapshot.ToArray()), 1);
        var coupons = ((Echo<int, Coupons>)machine).State.Value!;
        Assert.Contains(new("a"), coupons.Lazy);
        Assert.Contains(new("b"), coupons.Eager);
    }

    private static Replica Start<T>(T value)
    {
        var replica = Replica.Start(() => new Echo<int, T>(_ => value));
        replica.Execute(s_zero);
        return replica;
    }

    private LossLog Log => field ??= new(_warnings.Add);

    private string Send<T>(T value) => Encoding.UTF8.GetString(Replica.Enqueue(value, log: Log).Payload);

    private T Receive<T>(string json) => Replica.Dequeue<T>((Encoding.UTF8.GetBytes(json), default), log: Log);

    public sealed class Signup
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWriting)]
        public string Password { get; set; } = "";

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenReading)]
        public bool IsAdmin { get; set; }
    }

    public sealed class Constants
    {
        public string Kind { get; } = "order";

        public int Version { get; } = 2;

        public string? Tag { get; } = "tag";

        public int N { get; set; }
    }

    public sealed class Customer(TimeProvider? clock)
    {
        private readonly TimeProvider? _clock = clock;
        private readonly long _created = clock?.GetTimestamp() ?? 0;
        private readonly List<string> _events = [];

        public Customer()
            : this(null) { }

        public string Name { get; set; } = "";

        public void Rename(string name)
        {
            Name = name;
            _events.Add($"renamed after {_clock?.GetElapsedTime(_created)}");
        }
    }

    public sealed class Memo
    {
        private readonly Dictionary<int, object> _cache = [];
        private readonly Guid _cachedAt = Guid.NewGuid();

        public object Box(int n) => _cache[n] = (n, _cachedAt);
    }

    public sealed class ShownMemo
    {
        private readonly Dictionary<int, object> _cache = [];

        public int Count => _cache.Count;

        public ShownMemo Add(int n)
        {
            _cache[n] = n;
            return this;
        }
    }

    public sealed class Dice
    {
        private readonly Random _random = new();

        public int Roll(int sides) => _random.Next(sides);
    }

    public sealed class Role(string name)
    {
        public static Role? Admin { get; set; }

        public string Name { get; } = name;
    }

    public sealed class Misnamed
    {
        private int _cache;

        public bool IsPaid => _cache > 0;

        public static Misnamed Of(int cents) => new() { _cache = cents };
    }

    public sealed class Stamped(string id) : IJsonOnDeserialized
    {
        public string Id { get; } = id.Trim();

        public long Received { get; set; }

        public void OnDeserialized() => Received = TimeProvider.System.GetTimestamp();
    }

    public sealed class Counted
    {
        public Counted(string name)
        {
            Made.Add(name);
            Name = name.Trim();
        }

        public static List<string> Made { get; } = [];

        public string Name { get; }

        public Dictionary<string, int> Tags { get; } = [];
    }

    public sealed record CountedPlain(string Name)
    {
        public int Number { get; init; } = Next(Name);

        private static int Next(string name)
        {
            Counted.Made.Add(name);
            return Counted.Made.Count;
        }
    }

    public sealed class LazyCode(string text)
    {
        private int? _hash;

        public string Text { get; } = text;

        public override bool Equals(object? obj) => obj is LazyCode other && other.Text == Text;

        public override int GetHashCode() => _hash ??= HashCode.Combine(Text);
    }

    public sealed class EagerCode(string text)
    {
        private readonly int _hash = HashCode.Combine(text);

        public string Text { get; } = text;

        public override bool Equals(object? obj) => obj is EagerCode other && other.Text == Text;

        public override int GetHashCode() => _hash;
    }

    public sealed class Coupons
    {
        public HashSet<LazyCode> Lazy { get; } = [];

        public HashSet<EagerCode> Eager { get; } = [];
    }

    public record Link(int N);

    public sealed record Loop() : Link(1)
    {
        public Loop Self => this;
    }

    private sealed class Gone : ProblemDetails
    {
        public Gone() => Title = "gone";
    }

    private sealed class Retry : ProblemDetails
    {
        public int Seconds { get; set; } = 5;
    }

    private sealed class GoneResult : Microsoft.AspNetCore.Http.IStatusCodeHttpResult
    {
        public int? StatusCode => 410;
    }

    private sealed class Payer : JsonMachine<Box<int>, int, int, int>
    {
        public override int Query(int query) => 0;

        protected override int Apply(int command)
        {
            Pay();
            Context.SetTimer("again", Context.Time.AddSeconds(1));
            return 0;
        }

        protected override void OnTimer(string timer) => Pay();

        private void Pay()
        {
            Publish("out", new Plain(1, "😀"[..1]));
            Publish("out", Cents.Of(5));
            Publish<Link>("out", new Loop());
        }
    }
}
