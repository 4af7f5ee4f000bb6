using System.Collections.Immutable;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Mvc;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Queue.Applications;

namespace Wetware.Host.Tests.Values;

/// <summary>What the rule for types refuses at the start and at a write, and what it accepts.</summary>
public sealed class TypeRuleTests
{
    private static readonly byte[] s_zero = "0"u8.ToArray();

    [Theory]
    [InlineData(typeof(Price), "Price._cents is not stored; mark it with [JsonInclude], or with [JsonIgnore] if it holds no data")]
    [InlineData(typeof(Seeded), "Seeded.seed is not stored; declare it as a field called seed, and mark that with [JsonInclude]")]
    [InlineData(typeof(Shelf), "If Items returns it, also give it [JsonPropertyName(\"Items\")], and mark Items with [JsonIgnore]")]
    [InlineData(typeof(Scaled), "Scaled._amount is not stored")]
    [InlineData(typeof(HidesValue), "HidesValue._value is not stored")]
    [InlineData(typeof(Locked), "Locked._gate is not stored; mark it with [JsonIgnore]")]
    [InlineData(typeof(Observable), "Observable.Changed is not stored; mark the event with [field: JsonIgnore]")]
    [InlineData(typeof(OwnException), "OwnException inherits private fields from Exception")]
    [InlineData(typeof(Box<object>), "Box.Value has the type Object, which would come back as a JsonElement")]
    [InlineData(typeof(Box<Dictionary<string, object>>), "Box.Value[] has the type Object")]
    [InlineData(typeof(Box<BigInteger>), "Box.Value has the type BigInteger, which JSON cannot read")]
    [InlineData(typeof(Box<Type>), "Box.Value has the type Type, which JSON cannot read")]
    [InlineData(typeof(Box<IAsyncEnumerable<int>>), "Box.Value has the type IAsyncEnumerable<Int32>")]
    [InlineData(typeof(Box<ImmutableStack<int>>), "not among the supported collections; declare it as a List<Int32>")]
    [InlineData(typeof(Named), "Named is a type which is not among the supported collections")]
    [InlineData(typeof(Box<Dictionary<Key, int>>), "Box.Value has keys of the type Key")]
    [InlineData(typeof(Box<IUnknown>), "which has no known subclass; list each with AddJsonSubclass<IUnknown, T>")]
    [InlineData(typeof(Nameless), "list it with [JsonDerivedType(typeof(Unnamed), \"Unnamed\")]")]
    [InlineData(typeof(Smart), "Smart has static instances")]
    [InlineData(typeof(Either), "mark it with [JsonUnion(")]
    [InlineData(typeof(ReadOnlyMemory<Price>), "Price._cents")]
    [InlineData(typeof((int, Price?)), "Price._cents")]
    [InlineData(typeof(Tariff), "Price._cents")]
    [InlineData(typeof(Clash), "which System.Text.Json refuses")]
    public void A_breach_is_named_with_its_remedy(Type type, string words) =>
        Assert.Contains(PayloadJson.Default.Check(type), one => one.Contains(words, StringComparison.Ordinal));

    [Fact]
    public void Declared_data_is_accepted_without_running_its_code()
    {
        Type[] types =
        [
            typeof((Plain, Unsealed, Inits, Fields, PrivateSet, Money, Captures, Basket, OverField, KeptView, Figure, IEvent, Times, Tree)),
            typeof((
                ProblemDetails,
                JsonElement,
                Vector2,
                System.Drawing.Point,
                int[][],
                ImmutableSortedSet<string>,
                Method,
                Gate,
                Profile
            )),
            typeof(Explodes),
            new { Name = "a" }.GetType(),
        ];
        Assert.All(types, static type => Assert.Empty(PayloadJson.Default.Check(type)));
        Assert.Empty(PayloadJson.Default.Check(typeof(Box<Dictionary<Key, int>>), isState: true));
        Assert.Empty(new PayloadJson(JsonSerializerOptions.Web).Check(typeof(Price)));
    }

    [Fact]
    public void A_machine_lists_the_findings_of_all_its_types_at_once()
    {
        var refusal = Assert.Throws<InvalidOperationException>(static () => ((IJsonMachine)new Faulty()).Use(PayloadJson.Default));
        Assert.Equal(
            ["Price._cents", "Seeded.seed", "Locked._gate", "Shelf._list"],
            refusal.Message.Split("\n- ")[1..].Select(static one => one.Split(' ')[0])
        );
    }

    [Fact]
    public void A_type_that_a_machine_publishes_stops_it_at_its_first_use_from_level_11_on()
    {
        var replica = Replica.Start(static () => new Publishes<Price>(new(595)), ClusterLevel.Tenth);
        replica.Execute(s_zero);
        Assert.Equal("{}"u8, replica.Core.Unpublished.Single().Payload.Span);
        Assert.Contains("Price._cents", Assert.Single(replica.Warnings), StringComparison.Ordinal);

        replica.Level = ClusterLevel.Eleventh;
        Assert.Contains(
            "Price._cents",
            Assert.Throws<MachineStoppedException>(() => replica.Execute(s_zero)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_value_that_a_machine_cannot_publish_stops_it_and_fails_no_command_half_way()
    {
        var sound = Replica.Start(static () => new Publishes<string>("😀"));
        sound.Execute(s_zero);
        Assert.Single(sound.Core.Unpublished);

        var cut = Replica.Start(static () => new Publishes<string>("😀"[..1]));
        Assert.Contains("surrogate", Assert.Throws<MachineStoppedException>(() => cut.Execute(s_zero)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_subclass_of_a_concrete_class_is_refused_unless_it_is_listed()
    {
        var row = new UserRow { Name = "ann", PasswordHash = "5f4d" };
        Assert.Contains("AddJsonSubclass<Profile, UserRow>(\"UserRow\")", Refusal<Profile>(row), StringComparison.Ordinal);
        Assert.StartsWith("Box.Value is a UserRow", Refusal(new Box<Profile[]> { Value = [new(), row] }), StringComparison.Ordinal);
        Assert.StartsWith("ProblemDetails is a RetryLater", Refusal<ProblemDetails>(new RetryLater()), StringComparison.Ordinal);
        Assert.Equal("""{"Name":"ann"}""", Send(new Profile { Name = "ann" }));

        var listed = PayloadJson.Default.With(new([], [new(typeof(Profile), typeof(UserRow), "UserRow")]));
        var message = Replica.Enqueue<Profile>(row, listed);
        Assert.Equal("5f4d", Assert.IsType<UserRow>(Replica.Dequeue<Profile>(message, listed)).PasswordHash);

        // Release 0.9 has written the same bytes without a list.
        Assert.Equal("5f4d", Assert.IsType<UserRow>(Replica.Dequeue<Profile>(message)).PasswordHash);
    }

    [Fact]
    public void A_machine_sends_and_saves_an_unlisted_subclass_only_below_level_11()
    {
        var replica = Replica.Start(static () => new Echo<int, Profile>(static _ => new UserRow()), ClusterLevel.Tenth);
        const string Earlier = """{"$type":"UserRow","PasswordHash":"","Name":""}""";
        Assert.Equal(Earlier, Encoding.UTF8.GetString(replica.Execute(s_zero)));
        Assert.Equal(Earlier, Encoding.UTF8.GetString(replica.Core.Unpublished.Single().Payload.Span));
        Assert.Equal(Earlier, Encoding.UTF8.GetString(replica.Core.Query(s_zero).AsSpan(1)));
        Assert.Null(replica.Loss);

        var next = replica.Reload();
        next.Level = ClusterLevel.Eleventh;
        next.Checkpoint();
        Assert.Empty(next.Replay().Core.Mismatch);
        Assert.IsType<UserRow>(((Echo<int, Profile>)next.Core.Machine).State.Value);
        Assert.Contains(
            "AddJsonSubclass<Profile, UserRow>",
            Assert.ThrowsAny<Exception>(() => next.Reload()).Message,
            StringComparison.Ordinal
        );
        Assert.Contains("Box.Value is a UserRow", next.Loss, StringComparison.Ordinal);
        Assert.Contains("is a UserRow", Encoding.UTF8.GetString(next.Core.Query(s_zero)), StringComparison.Ordinal);
        Assert.Contains("is a UserRow", Assert.ThrowsAny<Exception>(() => next.Execute(s_zero)).Message, StringComparison.Ordinal);
        Assert.Single(next.Core.Unpublished);
    }

    [Fact]
    public void The_case_of_a_union_can_have_a_subclass_that_is_never_sent()
    {
        Assert.Equal(new Card("1234"), Pass(new Box<Method> { Value = new Card("1234") }).Value.Value);
        Assert.Contains("is a CompanyCard", Refusal(new Box<Method> { Value = new CompanyCard("1", "a") }), StringComparison.Ordinal);

        var replica = Replica.Start(static () => new Echo<int, Method>(static _ => new Card("1")));
        replica.Execute(s_zero);
        Assert.Null(replica.Loss);
        Assert.Equal(new Card("1"), ((Echo<int, Method>)replica.Reload().Core.Machine).State.Value.Value);
    }

    [Fact]
    public void The_attributes_of_System_Text_Json_keep_their_meaning()
    {
        Assert.Equal("""{"N":1}""", Send<FallsBack>(new FallenBack(1, 2)));
        Assert.Equal("""{"Name":"a"}""", Send(new WriteOnly { Name = "a" }));
        Assert.True(Receive<ReadOnlyByDefault>("""{"IsAdmin":true,"Name":"a"}""") is { IsAdmin: false, Name: "a" });
        Assert.Equal("""{"first_name":"a"}""", Send(new Snake("a")));
        Assert.Equal(new Snake("a"), Pass(new Snake("a")));
        Assert.Equal(new Open(3), Pass<Gate>(new Open(3)));
        Assert.Equal("""{"$type":"Started"}""", Send<Phase>(new Started()));
    }

    [Fact]
    public void A_collection_of_another_class_is_refused()
    {
        Named named = [];
        Assert.StartsWith("Box.Value is a Named", Refusal(new Box<List<int>> { Value = named }), StringComparison.Ordinal);
        Assert.StartsWith("Box.Value is a Named", Refusal(new Box<IReadOnlyList<int>> { Value = named }), StringComparison.Ordinal);
        Assert.StartsWith(
            "Box.Value is a HashSet",
            Refusal(new Box<ICollection<int>> { Value = new HashSet<int>() }),
            StringComparison.Ordinal
        );
        Assert.Equal([1], Pass(new Box<IReadOnlyList<int>> { Value = [1] }).Value!);
        Assert.Equal([2], Pass(new Box<IEnumerable<int>> { Value = Enumerable.Range(1, 2).Where(int.IsEvenInteger) }).Value!);
        Assert.IsType<HashSet<int>>(Pass(new Entity { Ids = { 1 } }).Ids);
    }

    [Fact]
    public void A_comparer_arrives_or_is_refused()
    {
        const string Words = "would come back with another comparer";
        HashSet<string> loose = [with(StringComparer.OrdinalIgnoreCase), "a"];
        HashSet<string> own = [with(EqualityComparer<string>.Create(static (a, b) => a == b, static _ => 0))];
        Assert.Contains("A", Pass(new Box<HashSet<string>> { Value = loose }).Value!);
        Assert.Contains("A", Pass(new Box<List<HashSet<string>>> { Value = [loose, loose] }).Value![1]);
        Assert.Contains(Words, Refusal(new Box<HashSet<string>> { Value = own }), StringComparison.Ordinal);
        Assert.Contains(Words, Refusal(loose), StringComparison.Ordinal);
        Assert.Contains(Words, Refusal((1, loose)), StringComparison.Ordinal);
        Assert.Contains(Words, Refusal(new Box<HashSet<string>[]> { Value = [loose] }), StringComparison.Ordinal);
        Assert.Contains(Words, Refusal(new Box<List<HashSet<string>>> { Value = [loose, []] }), StringComparison.Ordinal);
        Assert.Contains(
            Words,
            Refusal(
                new Box<List<HashSet<string>>>
                {
                    Value =
                    [
                        [],
                        loose,
                    ],
                }
            ),
            StringComparison.Ordinal
        );
        Assert.Contains(Words, Refusal(new Box<IReadOnlySet<string>> { Value = loose.AsReadOnly() }), StringComparison.Ordinal);
    }

    [Fact]
    public void An_auto_property_arrives_as_it_was_stored_and_its_constructor_still_validates()
    {
        Assert.Equal(-5, Pass(new Refund(5)).Amount);
        Assert.Equal(0, Pass(new Adds(-1)).N);
        Assert.Equal(" a ", Pass(new Trims("a") with { Name = " a " }).Name);
        Assert.True(Receive<Validated>("""{"Count":2}""") is { Count: 2, Tags: [], Twice: 4 });
        Assert.Throws<ArgumentOutOfRangeException>(static () => Receive<Validated>("""{"Count":-2}"""));
    }

    [Theory]
    [InlineData(ClusterLevel.Tenth, 5)]
    [InlineData(ClusterLevel.Eleventh, -5)]
    public void A_command_is_constructed_by_the_rules_of_its_level(int level, int amount)
    {
        var replica = Replica.Start(static () => new Echo<Refund, decimal>(static one => one.Amount), level);
        Assert.Equal(amount, Replica.Read<decimal>(replica.Execute("""{"Amount":-5}"""u8.ToArray())));
    }

    [Fact]
    public void Any_difference_behind_a_hand_written_accessor_is_refused()
    {
        Assert.Equal(4, Pass(new Halves(4)).Whole());
        Assert.StartsWith("Halves.Size would come back with another value", Refusal(new Halves(5)), StringComparison.Ordinal);
        Assert.Contains("half of a surrogate pair", Refusal(new Plain(1, "😀"[..1])), StringComparison.Ordinal);
        Assert.Equal("\uFFFD", Pass(new Plain(1, "\uFFFD")).S);
    }

    [Fact]
    public void A_reply_of_the_type_object_is_written_as_its_request_declares_it()
    {
        Assert.Contains(
            "the reply to Int32 would come back as a JsonElement",
            Assert.Single(PayloadJson.Default.CheckCalls<Draw, int, object>()),
            StringComparison.Ordinal
        );
        Assert.Contains("Price._cents", Assert.Single(PayloadJson.Default.CheckCalls<Draw, Quote, object>()), StringComparison.Ordinal);
        Assert.Contains(
            "the reply to Find is a UserRow",
            Assert.Single(PayloadJson.Default.CheckCalls<Find, int, Profile>()),
            StringComparison.Ordinal
        );

        var replica = Replica.Start(static () => new Draws());
        Assert.Equal(new Circle(1), Replica.Read<Figure>(replica.Execute("{}"u8.ToArray())));
        Assert.Contains("is a UserRow", Encoding.UTF8.GetString(replica.Core.Query("{}"u8)), StringComparison.Ordinal);
    }

    private static string Refusal<T>(T value) => Assert.Throws<WetwareException>(() => Replica.Enqueue(value)).Message;

    private static string Send<T>(T value) => Encoding.UTF8.GetString(Replica.Enqueue(value).Payload);

    private static T Receive<T>(string json) => Replica.Dequeue<T>((Encoding.UTF8.GetBytes(json), default));

    private static T Pass<T>(T value) => Replica.Dequeue<T>(Replica.Enqueue(value), log: new(Assert.Fail));

    public sealed class Price(long cents)
    {
        private readonly long _cents = cents;

        public long Times(int count) => _cents * count;
    }

    public sealed class Seeded(int seed)
    {
        public int Next() => seed + 1;
    }

    public sealed class Shelf
    {
        private readonly List<int> _list = [];

        public IReadOnlyList<int> Items => _list;
    }

    public sealed class Scaled(long cents)
    {
        private readonly long _amount = cents;

        public decimal Amount => _amount / 100m;
    }

    public sealed class HidesValue(int result)
    {
        private readonly int _value = result;

        [JsonIgnore]
        public int Value => _value > 0 ? _value : throw new InvalidOperationException();
    }

    public sealed class Locked
    {
        private readonly Lock _gate = new();

        public bool IsHeld() => _gate.IsHeldByCurrentThread;
    }

    public sealed class Observable
    {
        public event EventHandler? Changed;

        public void Change() => Changed?.Invoke(this, EventArgs.Empty);
    }

    public sealed class Explodes
    {
        private readonly List<int> _items = [];

        public Explodes() => throw new InvalidOperationException();

        public IReadOnlyList<int> Items => _items.Count > 0 ? _items : throw new InvalidOperationException();
    }

    public sealed class OwnException : Exception;

    public interface IUnknown;

    public abstract record Tariff;

    public sealed record Flat(Price Price) : Tariff;

    public sealed record Clash(int A, [property: JsonPropertyName("A")] int B);

    public class Profile
    {
        public string Name { get; set; } = "";
    }

    public sealed class UserRow : Profile
    {
        public string PasswordHash { get; set; } = "";
    }

    public sealed class Session : Profile
    {
        public object? Connection { get; set; }
    }

    public sealed class RetryLater : ProblemDetails;

    public record Card(string Last4);

    public sealed record CompanyCard(string Last4, string Company) : Card(Last4);

    public sealed record Bank(string Iban);

    [JsonUnion(TypeClassifier = typeof(JsonUnionTypeStructuralClassifier))]
    public readonly union Method(Card, Bank);

    public readonly union Either(Card, Bank);

    public closed record Gate;

    public sealed record Open(int Percent) : Gate;

    [JsonPolymorphic(InferClosedTypePolymorphism = true)]
    public closed record Phase;

    public sealed record Started : Phase;

    [JsonPolymorphic(UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType)]
    [JsonDerivedType(typeof(Sibling), "sibling")]
    public record FallsBack(int N);

    public sealed record Sibling() : FallsBack(0);

    public sealed record FallenBack(int N, int More) : FallsBack(N);

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWriting)]
    public sealed class WriteOnly
    {
        public string Password { get; set; } = "secret";

        [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
        public string Name { get; set; } = "";
    }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenReading)]
    public sealed class ReadOnlyByDefault
    {
        public bool IsAdmin { get; set; }

        [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
        public string Name { get; set; } = "";
    }

    [JsonNamingPolicy(JsonKnownNamingPolicy.SnakeCaseLower)]
    public sealed record Snake(string FirstName);

    public sealed class Entity
    {
        public ICollection<int> Ids { get; set; } = new HashSet<int>();
    }

    public sealed class Validated(int count, List<string>? tags)
    {
        public int Count { get; } = count >= 0 ? count : throw new ArgumentOutOfRangeException(nameof(count));

        public List<string>? Tags { get; } = tags ?? [];

        [JsonIgnore]
        public int Twice { get; } = 2 * count;
    }

    public sealed class Halves(int whole)
    {
        private int _size = whole;

        public int Size
        {
            get => _size / 2;
            set => _size = 2 * value;
        }

        public int Whole() => _size;
    }

    public sealed record Draw : IReturns<Figure>;

    public sealed record Quote : IReturns<Price>;

    public sealed record Find : IReturns<UserRow>;

    public sealed record Show : IReturns<Profile>;

    private sealed class Draws : JsonMachine<Box<int>, Draw, Show, object>
    {
        public override object Query(Show query) => new UserRow();

        protected override object Apply(Draw command) => new Circle(1);
    }

    private sealed class Faulty : JsonMachine<Shelf, Price, Seeded, Locked>
    {
        public override Locked Query(Seeded query) => new();

        protected override Locked Apply(Price command) => new();
    }

    private sealed class Publishes<T>(T value) : JsonMachine<Box<int>, int, int, int>
    {
        public override int Query(int query) => 0;

        protected override int Apply(int command)
        {
            Publish("out", value);
            return 0;
        }
    }
}
