using System.Text;
using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Client.Serialization;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Tests.Values;

/// <summary>What other programs may send, and what a machine still delivers below cluster level 11.</summary>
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
    public void Another_program_cannot_spoil_a_constant_at_level_10(string json)
    {
        var command = new Level10Serializer<Constants>(PayloadJson.Default, JsonUse.Request, Log).Deserialize(Encoding.UTF8.GetBytes(json));
        Assert.True(command is { Kind: "order", Version: 2, Tag: "tag", N: 1 });
    }

    [Theory]
    [InlineData("""{"Kind":null,"Version":null,"N":1}""")]
    [InlineData("""{"Kind":7,"Version":"two","Tag":{},"N":1}""")]
    public void A_stored_message_keeps_its_constants_and_a_new_command_is_refused(string json)
    {
        Assert.True(Receive<Constants>(json) is { Kind: "order", Version: 2, Tag: "tag", N: 1 });
        Assert.True(Receive<Box<Constants[]>>($$"""{"Value":[{{json}}]}""").Value is [{ Kind: "order", Version: 2, N: 1 }]);
        Assert.Throws<FormatException>(() => Replica.Read<Constants>(Encoding.UTF8.GetBytes(json)));
    }

    [Fact]
    public void A_wrong_value_for_a_member_that_is_no_constant_is_unreadable()
    {
        Assert.Throws<FormatException>(() => Receive<Constants>("""{"Version":"two","N":"one"}"""));
        Assert.Throws<FormatException>(() => Receive<Assigned>("""{"Cents":"two"}"""));
        Assert.Equal(2, Receive<Assigned>("""{"Cents":2}""").Cents);
    }

    [Fact]
    public void A_stored_subclass_that_is_unlisted_needs_a_constructor_for_its_initial_values()
    {
        var failure = Assert.Throws<FormatException>(() => Receive<Origin>("""{"$type":"Indexed"}"""));
        Assert.Contains("give Indexed one without parameters", failure.Message, StringComparison.Ordinal);
        Assert.Empty(Assert.IsType<IndexedAndMade>(Receive<Origin>("""{"$type":"IndexedAndMade"}""")).Index);
    }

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
    public void A_machine_publishes_a_damaged_message_only_at_level_10_and_replays_each_level_by_its_rules()
    {
        var replica = Replica.Start(static () => new Payer(), ClusterLevel.Ninth);
        Assert.Throws<InvalidOperationException>(() => replica.Execute(s_zero));

        replica.Level = ClusterLevel.Tenth;
        replica.Execute(s_zero);
        Assert.Equal("""{"N":1}"""u8, replica.Core.Unpublished.Last().Payload.Span);
        Assert.Collection(
            replica.Warnings,
            static text => Assert.Contains("Plain.S has half of a surrogate pair", text, StringComparison.Ordinal),
            static text => Assert.Contains("Cents._cents", text, StringComparison.Ordinal),
            static text => Assert.Contains("Link is a Loop", text, StringComparison.Ordinal)
        );

        // The entry that fires the timer names no level, so the snapshot must have it.
        Assert.Equal([6, 6], MessagesAfterTimer(replica));
        replica.Level = ClusterLevel.Eleventh;
        replica.Checkpoint();
        Assert.All([replica.Replay(), replica.Reload()], static next => Assert.True(next.Codec.HasClosedTypes));

        static IEnumerable<int> MessagesAfterTimer(Replica replica)
        {
            replica.Checkpoint();
            foreach (var next in new[] { replica.Replay(), replica.Reload() })
            {
                next.Core.Apply(next.Core.Applied.Next, 9_000, MachineRequests.Published(0).Encode());
                Assert.Empty(next.Core.Mismatch);
                yield return next.Core.Unpublished.Count;
            }
        }
    }

    [Fact]
    public void A_damaged_reply_is_delivered_with_a_warning_only_at_level_10_and_a_damaged_answer_is_refused()
    {
        var replica = Replica.Start(
            static () => new Echo<int, TypeRuleTests.Halves>(static _ => new(5), publishes: false),
            ClusterLevel.Tenth
        );
        Assert.All([1, 2], _ => Assert.Equal("""{"Size":2}"""u8, replica.Execute(s_zero)));
        Assert.Contains("Halves.Size", Assert.Single(replica.Warnings), StringComparison.Ordinal);
        Assert.Contains("Halves.Size", Encoding.UTF8.GetString(replica.Core.Query(s_zero)), StringComparison.Ordinal);

        replica.Level = ClusterLevel.Eleventh;
        Assert.Contains("Halves.Size", Assert.ThrowsAny<Exception>(() => replica.Execute(s_zero)).Message, StringComparison.Ordinal);
        replica.Checkpoint();
        Assert.Empty(replica.Replay().Core.Mismatch);
    }

    [Fact]
    public void A_constructor_runs_once_for_each_write_and_never_at_the_start()
    {
        var json = PayloadJson.Default.With(JsonRegistrations.None);
        var made = Counted.Made;
        _ = json.Review([typeof(Counted), typeof(CountedPlain)], typeof(Box<Counted>));
        _ = json.MessagesOf(typeof((Counted, CountedPlain)))!.Digest;
        Replica.Enqueue(new CountedPlain("a"), json);
        Replica.Enqueue(new Counted("b"), json);
        Assert.Equal(["a", "a", "b", "b"], made);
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

    public class Origin;

    public sealed class Indexed(int seed) : Origin
    {
        [JsonIgnore]
        public List<int> Index { get; } = [seed];
    }

    public sealed class IndexedAndMade : Origin
    {
        public IndexedAndMade(int seed) => Index.Add(seed);

        private IndexedAndMade() { }

        [JsonIgnore]
        public List<int> Index { get; } = [];
    }

    public sealed class Assigned
    {
        public Assigned() { }

        public Assigned(int cents) => Cents = cents;

        public int Cents { get; } = 5;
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
        [JsonIgnore]
        private int? _hash;

        public string Text { get; } = text;

        public override bool Equals(object? obj) => obj is LazyCode other && other.Text == Text;

        public override int GetHashCode() => _hash ??= HashCode.Combine(Text);
    }

    public sealed class EagerCode(string text)
    {
        [JsonIgnore]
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
