using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Host.Tests.Values;

/// <summary>A write leaves its value as it is, and each refusal has a remedy that works.</summary>
public sealed class WrittenValueTests
{
    [Fact]
    public void A_constructor_never_gets_the_mutable_objects_of_the_caller_or_of_the_receiver()
    {
        var purchase = new Purchase([new()]) { Tags = { "a" } };
        foreach (var one in new[] { Copy(purchase), Copy(purchase), purchase })
        {
            Assert.Equal((90, true, null), (Assert.Single(one.Wallets).Cents, one.Tags.Contains("A"), one.Note));
        }
    }

    [Fact]
    public void The_JSON_of_another_program_is_checked_by_a_constructor_or_by_a_callback()
    {
        Assert.Equal([1], Receive<Fixed>("""{"All":[1]}""").All);
        Assert.Throws<ArgumentException>(static () => Receive<Fixed>("""{"All":[]}"""));
        Assert.Equal([1], Receive<Filled>("""{"All":[1]}""").All);
        Assert.Throws<ArgumentException>(static () => Receive<Filled>("""{"All":[]}"""));
        Assert.Throws<ArgumentException>(static () => Receive<Filled>("""{"All":[],"Unknown":1}"""));
        Assert.Throws<ArgumentException>(static () => Receive<Derived>("""{"All":[]}"""));
        Assert.Equal([1], Receive<Checked>("""{"All":[1]}""").All);
        Assert.Throws<FormatException>(static () => Receive<Checked>("""{"All":[]}"""));
    }

    [Fact]
    public void The_JSON_of_another_program_gets_the_comparers_and_the_defaults_of_a_constructor()
    {
        Assert.Equal(1, Receive<Request>("""{"Headers":{"a":1}}""").Headers["A"]);
        Assert.True(Receive<Noted>("""{"All":[1],"Note":"a"}""") is { Note: "a", Days: 30 });
        Assert.True(Receive<Noted>("""{"All":[1]}""") is { Note: "none", Days: 30 });

        // After a message that needs the constructor, the tolerant contract reads the next ones.
        Assert.True(Receive<Noted>("""{"All":[1],"Note":"a"}""") is { Note: "a", Days: 30 });
    }

    [Fact]
    public void Only_a_constructor_of_nothing_but_assignments_is_skipped()
    {
        Type[] plain = [typeof(Holder<List<int>>), typeof(Leaf), typeof(Wide), typeof(Point)];
        Type[] others = [typeof(Filled), typeof(Derived), typeof(Noted), typeof(Extended), typeof(Chained), typeof(Named)];
        Assert.Equal(plain, plain.Concat(others).Where(static one => PayloadJson.Default.Whole!.Shapes.Of(one).Construction.IsPlain));
    }

    [Fact]
    public void A_value_that_JSON_refuses_is_invalid()
    {
        Assert.Contains("Wide.A cannot be written", Refusal(new Wide(null!, 1, 2, 3, [])), StringComparison.Ordinal);
        var deep = Enumerable.Range(0, 70).Aggregate(new Tree(0, null), static (next, n) => new(n, next));
        Assert.Contains("cannot be written", Refusal(deep), StringComparison.Ordinal);
    }

    [Fact]
    public void A_key_of_extension_data_cannot_have_the_name_of_a_member()
    {
        var value = JsonElement.Parse("999");
        Assert.Contains("Extended.More has a key", Refusal(new Extended(1) { More = { ["amount"] = value } }), StringComparison.Ordinal);
        var copy = Copy(new Extended(1) { More = { ["more"] = value } });
        Assert.Equal((1, 999), (copy.Amount, copy.More["more"].GetInt32()));
    }

    [Fact]
    public void Only_an_element_that_is_not_nullable_can_hold_the_null_of_JSON()
    {
        var none = JsonElement.Parse("null");
        Assert.Contains("Holder.Value holds JSON's null", Refusal(new Holder<JsonElement?>(none)), StringComparison.Ordinal);
        Assert.Contains("Holder.Value holds JSON's null", Refusal(new Holder<JsonElement?[]>([none])), StringComparison.Ordinal);
        Assert.Equal(JsonValueKind.Null, Copy(new Holder<JsonElement>(none)).Value.ValueKind);
        Assert.Null(Copy(new Holder<JsonElement?>(null)).Value);
        Assert.Equal("[null]", Copy(new Holder<JsonElement?>(JsonElement.Parse("[null]"))).Value?.GetRawText());
    }

    [Fact]
    public void A_collection_behind_an_interface_is_copied_into_a_class()
    {
        var sorted = new SortedDictionary<int, int> { [1] = 2 };
        Assert.Contains("into a Dictionary<Int32, Int32>", Refusal(new Holder<IDictionary<int, int>>(sorted)), StringComparison.Ordinal);
        Assert.Equal(2, Copy(new Holder<IDictionary<int, int>>(new Dictionary<int, int>(sorted))).Value[1]);
    }

    [Fact]
    public void A_subclass_that_falls_back_to_its_nearest_ancestor_is_listed_at_the_root()
    {
        var replica = Replica.Start(static () => new Echo<int, Root>(static _ => new Leaf(1), publishes: false));
        replica.Execute("0"u8.ToArray());
        Assert.Contains("AddJsonSubclass<Root, Leaf>(\"Leaf\")", replica.Loss, StringComparison.Ordinal);
        var json = PayloadJson.Default.With(new([], [new(typeof(Root), typeof(Leaf), "Leaf")]));
        Assert.Equal(new Leaf(1), Replica.Dequeue<Root>(Replica.Enqueue<Root>(new Leaf(1), json), json));
    }

    private static T Copy<T>(T value) => Replica.Dequeue<T>(Replica.Enqueue(value));

    private static T Receive<T>(string json) => Replica.Dequeue<T>((Encoding.UTF8.GetBytes(json), default));

    private static string Refusal<T>(T value)
    {
        var refusal = Assert.Throws<WetwareException>(() => Replica.Enqueue(value));
        Assert.Equal(FailureReason.Invalid, refusal.Reason);
        return refusal.Message;
    }

    public sealed record Holder<T>(T Value);

    public sealed class Wallet
    {
        public int Cents { get; set; } = 100;
    }

    public sealed record Purchase(List<Wallet> Wallets)
    {
        public int Left { get; } = Wallets[0].Cents -= 10;

        public HashSet<string> Tags { get; } = [with(StringComparer.OrdinalIgnoreCase)];

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Note { get; init; }
    }

    public sealed record Fixed(IReadOnlyList<int> All)
    {
        public IReadOnlyList<int> All { get; } = All.Count > 0 ? All : throw new ArgumentException("empty", nameof(All));
    }

    public record Filled(List<int> All)
    {
        public List<int> All { get; } = All is [] ? throw new ArgumentException("empty", nameof(All)) : All;
    }

    public sealed record Derived(List<int> All) : Filled(All);

    public sealed record Wide(string A, int B, int C, int D, List<int> E)
    {
        public string? Note { get; init; }
    }

    public readonly record struct Point(int X, int Y);

    public sealed class Chained(int count, string name, int days)
    {
        [JsonConstructor]
        public Chained(int count)
            : this(count, "a", 1) { }

        public int Count { get; } = count;

        public string Name { get; } = name;

        public int Days { get; } = days;
    }

    public sealed class Named
    {
        public Named(string name) => Rename(name);

        public string? Name { get; private set; }

        public void Rename(string name) => Name = name.Length > 0 ? name : throw new ArgumentException("empty", nameof(name));
    }

    public sealed record Checked(List<int> All) : IJsonOnDeserialized
    {
        public void OnDeserialized()
        {
            if (All is [])
            {
                throw new JsonException("empty");
            }
        }
    }

    public sealed record Request(Dictionary<string, int> Headers)
    {
        public Dictionary<string, int> Headers { get; } = new(Headers, StringComparer.OrdinalIgnoreCase);
    }

    public sealed record Noted(List<int> All, string? Note = null, int Days = 30)
    {
        public string Note { get; } = Note ?? "none";
    }

    public sealed record Extended(int Amount)
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement> More { get; init; } = [];
    }

    [JsonPolymorphic(UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToNearestAncestor)]
    [JsonDerivedType(typeof(Branch), "Branch")]
    public record Root;

    public record Branch : Root;

    public sealed record Leaf(int N) : Branch;
}
