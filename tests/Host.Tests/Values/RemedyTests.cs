using System.Collections.Immutable;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Mvc;
using Wetware.Client;
using Wetware.Queue.Applications;

namespace Wetware.Host.Tests.Values;

/// <summary>Each remedy that an error or a warning gives, once as it is given and once after it has been followed.</summary>
public sealed class RemedyTests
{
    [Fact]
    public void A_converter_for_a_type_of_dotnet()
    {
        var big = new Box<BigInteger> { Value = 7 };
        Assert.Contains(
            "BigInteger, which JSON cannot read; register a converter with AddJsonConverter",
            Complaint(big),
            StringComparison.Ordinal
        );
        Assert.Equal(
            7,
            Whole(
                big,
                With(new AsText<BigInteger>(static text => BigInteger.Parse(text, CultureInfo.InvariantCulture), static one => $"{one}"))
            ).Value
        );
    }

    [Fact]
    public void A_converter_that_is_added_after_a_snapshot_also_reads_the_stored_object()
    {
        var replica = Replica.Start(static () => new Echo<int, IncludedCents>(IncludedCents.Of));
        replica.Execute("595"u8.ToArray());
        var text = new AsText<Cents>(
            static text => Cents.Of(int.Parse(text, CultureInfo.InvariantCulture)),
            static one => $"{one.Euros * 100:0}"
        );
        Assert.Contains(
            "let it also read the stored object",
            Assert.Throws<MachineStoppedException>(() => Reload(text)).Message,
            StringComparison.Ordinal
        );
        Assert.Equal(5.95m, Reload(new CentsConverter()).Euros);

        Cents Reload(JsonConverter converter)
        {
            var next = replica.Reload(() =>
            {
                var machine = new Echo<int, Cents>(Cents.Of);
                ((IJsonMachine)machine).Use(With(converter), log: null);
                return machine;
            });
            return ((Echo<int, Cents>)next.Core.Machine).State.Value!;
        }
    }

    [Fact]
    public void A_converter_or_JsonInclude_for_a_private_field()
    {
        Assert.Contains("register a converter with AddJsonConverter for Cents", Complaint(Cents.Of(5)), StringComparison.Ordinal);
        var converter = new AsText<Cents>(
            static text => Cents.Of(int.Parse(text, CultureInfo.InvariantCulture)),
            static one => $"{(int)(one.Euros * 100)}"
        );
        Assert.Equal(0.05m, Whole(Cents.Of(5), With(converter)).Euros);
        Assert.Equal(0.05m, Whole(IncludedCents.Of(5)).Euros);
    }

    [Fact]
    public void A_failed_result_needs_no_remedy()
    {
        Assert.Equal(42, Whole(Result<int>.Success(42)).Value);
        Assert.False(Whole(Result<int>.Failure()).IsSuccess);
    }

    [Fact]
    public void An_ignored_field_that_holds_no_data()
    {
        Assert.Contains(
            "_events is not stored; mark it with [JsonInclude], or with [JsonIgnore]",
            Complaint(new Eventful().Raise()),
            StringComparison.Ordinal
        );
        Whole(new Quiet().Raise());
    }

    [Fact]
    public void A_registered_subclass()
    {
        var value = new Box<ProblemDetails> { Value = new Retry { Seconds = 5 } };
        Assert.Contains("AddJsonSubclass<ProblemDetails, Retry>", Complaint(value), StringComparison.Ordinal);
        Assert.Equal(5, ((Retry)Whole(value, With(typeof(ProblemDetails), typeof(Retry), "retry")).Value!).Seconds);
        Assert.Contains("AddJsonSubclass<Notice, Generic<Int32>>", Complaint<Notice>(new Generic<int>(3)), StringComparison.Ordinal);
        Assert.Equal(new Generic<int>(3), Whole<Notice>(new Generic<int>(3), With(typeof(Notice), typeof(Generic<int>), "generic")));
    }

    [Fact]
    public void A_stable_name_for_the_older_of_two_namesakes()
    {
        var stored = ("""{"$type":"Created","Id":1}"""u8.ToArray(), default(ReadOnlyMemory<byte>));
        Assert.Contains(
            "AddJsonSubclass<Change, T>",
            Assert.Single(PayloadJson.Default.Review([typeof(Change)])),
            StringComparison.Ordinal
        );
        var failure = Assert.Throws<FormatException>(() => Replica.Dequeue<Change>(stored));
        Assert.Contains("AddJsonSubclass<Change, T>(\"Created\")", failure.Message, StringComparison.Ordinal);

        var json = With(typeof(Change), typeof(Orders.Created), "Created");
        Assert.Empty(json.Review([typeof(Change)]));
        Assert.Equal(new Orders.Created(1), Replica.Dequeue<Change>(stored, json));
        Assert.Equal(stored.Item1, Replica.Enqueue<Change>(new Orders.Created(1), json).Payload);
        Assert.All<Change>([new Orders.Created(1), new Bills.Created(2)], one =>
            Assert.Equal(one, Replica.Dequeue<Change>(Replica.Enqueue(one), json))
        );
    }

    [Fact]
    public void A_snapshot_needs_no_remedy_for_a_namesake_that_was_added_later()
    {
        var replica = Replica.Start(static () => new Echo<int, Change>(static _ => new Bills.Created(1), publishes: false));
        replica.Execute("0"u8.ToArray());
        using var saved = new MemoryStream();
        replica.Core.Machine.Save(saved, 1);

        // The snapshot of a build without Orders.Created has another hash, a shorter list, and the short name.
        var (orders, bills) = (typeof(Orders.Created).FullName, typeof(Bills.Created).FullName);
        var earlier = System.Text.Encoding.UTF8.GetString(saved.ToArray()).Replace("#tree ", "#tree 0", StringComparison.Ordinal);
        earlier =
            earlier.Replace($",{orders}", "", StringComparison.Ordinal).Split('\n')[0] + "\n" + """{"Value":{"$type":"Created","Id":1}}""";
        Assert.Equal(new Bills.Created(1), Load(earlier));
        Assert.Equal(new Orders.Created(1), Load(earlier.Replace(bills!, orders, StringComparison.Ordinal)));
        Assert.Contains(
            "could be",
            Assert.Throws<JsonException>(() => Load(earlier.Replace(bills!, "Other", StringComparison.Ordinal))).Message,
            StringComparison.Ordinal
        );

        static Change? Load(string snapshot)
        {
            var machine = new Echo<int, Change>(static _ => null!);
            ((Protocol.Machines.IReplicatedMachine)machine).Load(new MemoryStream(System.Text.Encoding.UTF8.GetBytes(snapshot)), 1);
            return machine.State.Value;
        }
    }

    [Fact]
    public void A_converter_for_a_lookup()
    {
        var value = new Box<ILookup<char, string>> { Value = "ab ac".Split(' ').ToLookup(static word => word[0]) };
        const string Type = "has the type ILookup<Char, String>, which";
        Assert.Contains(Type, Complaint(value), StringComparison.Ordinal);

        var json = With(
            new AsText<ILookup<char, string>>(
                static text => text.Split(' ').ToLookup(static word => word[0]),
                static all => string.Join(' ', all.SelectMany(static words => words))
            )
        );

        Assert.Equal(["ab", "ac"], Whole(value, json).Value!['a']);
    }

    [Fact]
    public void A_converter_for_a_collection_that_comes_back_in_another_order()
    {
        var value = new Box<ImmutableStack<string>> { Value = ["a", "b"] };
        Assert.EndsWith("or register a converter with AddJsonConverter for it", Complaint(value), StringComparison.Ordinal);
        var converter = new AsText<ImmutableStack<string>>(
            static text => [.. text.Split(' ')],
            static all => string.Join(' ', all.Reverse())
        );
        Assert.Equal("b a", string.Join(' ', Whole(value, With(converter)).Value!));
    }

    [Fact]
    public void A_property_in_the_place_of_a_parameter_for_a_descending_set()
    {
        var complaint = Complaint(new Bids([with(Comparer<int>.Create(static (a, b) => b.CompareTo(a))), 1, 2]));
        Assert.StartsWith("Bids.Prices would come back with another comparer", complaint, StringComparison.Ordinal);
        Assert.EndsWith("the initial value of a property that is no constructor's parameter", complaint, StringComparison.Ordinal);
        Assert.Equal([2, 1], Whole(new DescendingBids { Prices = { 1, 2 } }).Prices);
    }

    [Fact]
    public void An_ignored_owner_that_a_callback_sets_for_a_cycle()
    {
        var complaint = Assert.Throws<Core.WetwareException>(() => Whole(new Parent(1).Grow())).Message;
        Assert.StartsWith("Parent.Children[].Owner closes a cycle", complaint, StringComparison.Ordinal);
        Assert.EndsWith("[JsonIgnore], and set it in that owner's IJsonOnDeserialized", complaint, StringComparison.Ordinal);
        var root = new Folder();
        root.Children.Add(new() { Owner = root });
        var copy = Whole(root);
        Assert.Same(copy, Assert.Single(copy.Children).Owner);
    }

    [Fact]
    public void A_converter_of_property_names_for_a_typed_id()
    {
        var value = new Box<Dictionary<Key, int>> { Value = new() { [new(4)] = 1 } };
        Assert.Contains("overrides WriteAsPropertyName and ReadAsPropertyName", Complaint(value), StringComparison.Ordinal);
        var converter = new AsText<Key>(static text => new(int.Parse(text, CultureInfo.InvariantCulture)), static one => $"{one.N}");
        Assert.Equal(1, Whole(value, With(converter)).Value![new(4)]);
    }

    [Fact]
    public void A_record_or_a_converter_for_a_static_instance()
    {
        Assert.Contains("make it a record, or register a converter", Complaint(Smart.One), StringComparison.Ordinal);
        Assert.Same(Smart.One, Whole(Smart.One, With(new AsText<Smart>(static _ => Smart.One, static _ => "one"))));
        Assert.Equal(SmartRecord.One, Whole(SmartRecord.One));
    }

    [Fact]
    public void A_comparer_in_the_initial_value()
    {
        var descending = Comparer<int>.Create(static (a, b) => b.CompareTo(a));
        Assert.Contains(
            "the comparer of the initial value",
            Complaint(new Box<SortedSet<int>> { Value = [with(descending)] }),
            StringComparison.Ordinal
        );
        Assert.Equal(2, Whole(new Ranked { Best = { new(1, ""), new(2, "") } }).Best.First().N);
    }

    [Fact]
    public void A_member_of_the_collections_own_kind_for_what_an_interface_or_a_wrapper_hides()
    {
        var headers = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase) { ["A"] = 1 };
        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase) { "A" };
        const string Remedy = "declare the member as a set or a dictionary, without a read-only wrapper";
        Assert.Contains(
            Remedy,
            Complaint(new Box<IReadOnlyDictionary<string, int>> { Value = headers.AsReadOnly() }),
            StringComparison.Ordinal
        );
        Assert.Contains(Remedy, Complaint(new Box<IReadOnlyCollection<string>> { Value = names }), StringComparison.Ordinal);
        Assert.Equal(1, Whole(new Box<IReadOnlyDictionary<string, int>> { Value = headers }).Value!["a"]);
        Assert.Contains("a", Whole(new Box<IReadOnlySet<string>> { Value = names }).Value!);
        Assert.Equal([1], Whole(new Box<IReadOnlyCollection<int>> { Value = new List<int> { 1 }.AsReadOnly() }).Value!);

        var sorted = new SortedDictionary<int, int> { [1] = 1 };
        Assert.Contains(
            "declare the member with its own type",
            Complaint(new Box<IDictionary<int, int>> { Value = sorted }),
            StringComparison.Ordinal
        );
        Assert.Equal(sorted, Whole(new Box<SortedDictionary<int, int>> { Value = sorted }).Value);
        Assert.StartsWith(
            "Box.Value is a Page",
            Complaint(new Box<IReadOnlyList<int>> { Value = new Page { Total = 7 } }),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void An_initial_immutable_array()
    {
        Assert.Contains("the initial value []", Complaint(new Box<ImmutableArray<int>>()), StringComparison.Ordinal);
        Assert.Empty(Whole(new Box<ImmutableArray<int>> { Value = [] }).Value);
    }

    [Fact]
    public void Text_that_is_cut_between_characters()
    {
        Assert.Contains("cut text only between characters", Complaint(new Plain(1, "a😀"[..2])), StringComparison.Ordinal);
        Assert.Equal("a", Whole(new Plain(1, "a😀"[..1])).S);
    }

    [Fact]
    public void The_old_name_for_a_renamed_field_and_an_ignored_member_for_dropped_data()
    {
        var replica = Replica.Start(static () => new Echo<int, IncludedCents>(IncludedCents.Of, publishes: false));
        replica.Execute("595"u8.ToArray());
        var failure = Assert.Throws<MachineStoppedException>(() => ReloadAs<Renamed>(replica, out _));
        Assert.Contains("mark _amount with [JsonPropertyName(\"_cents\")]", failure.Message, StringComparison.Ordinal);
        Assert.Equal(5.95m, ReloadAs<KeepsName>(replica, out var warnings).Euros);
        Assert.Empty(warnings);

        failure = Assert.Throws<MachineStoppedException>(() => ReloadAs<Basket>(replica, out _));
        Assert.Contains("Basket.S is new, and would be null", failure.Message, StringComparison.Ordinal);
        ReloadAs<Box<string>>(replica, out warnings);
        Assert.Contains(
            "Box.Value._cents, and drops it; add a member of that name, with [JsonIgnore]",
            Assert.Single(warnings),
            StringComparison.Ordinal
        );
        Assert.Equal(0, ReloadAs<Drops>(replica, out warnings).Amount);
        Assert.Empty(warnings);
    }

    [Fact]
    public void The_old_name_for_a_renamed_member_on_whose_absence_a_constructor_fails()
    {
        var message = ("""{"Title":"a"}"""u8.ToArray(), default(ReadOnlyMemory<byte>));
        var failure = Assert.Throws<FormatException>(() => Replica.Dequeue<Trimmed>(message));
        Assert.Contains("Trimmed.Title; after a rename, keep the old name", failure.Message, StringComparison.Ordinal);
        Assert.Equal("a", Replica.Dequeue<Titled>(message).Name);
    }

    private static PayloadJson With(JsonConverter converter) => PayloadJson.Default.With(new([converter], []));

    private static PayloadJson With(Type declared, Type subclass, string name) =>
        PayloadJson.Default.With(new([], [new(declared, subclass, name)]));

    /// <summary>The refusal of a message, or of its type.</summary>
    private static string Complaint<T>(T value) => Assert.ThrowsAny<Exception>(() => Replica.Enqueue(value)).Message;

    /// <summary>Passes a value through a message and a snapshot, neither of which may complain.</summary>
    private static T Whole<T>(T value, PayloadJson? json = null)
    {
        var sent = Replica.Dequeue<T>(Replica.Enqueue(value, json, new(Assert.Fail)), json, new(Assert.Fail));
        var replica = Replica.Start(() =>
        {
            var machine = new Echo<int, T>(_ => sent);
            ((IJsonMachine)machine).Use(json ?? PayloadJson.Default);
            return machine;
        });
        replica.Execute("0"u8.ToArray());
        Assert.Null(replica.Loss);
        Assert.Empty(replica.Warnings);
        return ((Echo<int, T>)replica.Reload().Core.Machine).State.Value!;
    }

    private static T ReloadAs<T>(Replica replica, out List<string> warnings)
    {
        var next = replica.Reload(static () => new Echo<int, T>(static _ => default!));
        warnings = next.Warnings;
        return ((Echo<int, T>)next.Core.Machine).State.Value!;
    }

    public abstract record Change;

    public static class Orders
    {
        public sealed record Created(int Id) : Change;
    }

    public static class Bills
    {
        public sealed record Created(int Id) : Change;
    }

    private sealed class CentsConverter : JsonConverter<Cents>
    {
        public override Cents Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var json = JsonElement.ParseValue(ref reader);
            return Cents.Of(json.ValueKind == JsonValueKind.Object ? json.GetProperty("_cents").GetInt32() : json.GetInt32());
        }

        public override void Write(Utf8JsonWriter writer, Cents value, JsonSerializerOptions options) =>
            writer.WriteNumberValue((int)(value.Euros * 100));
    }

    private sealed class AsText<T>(Func<string, T> parse, Func<T, string> show) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => parse(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteStringValue(show(value));

        public override T ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            parse(reader.GetString()!);

        public override void WriteAsPropertyName(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WritePropertyName(show(value));
    }

    private sealed record Bids(SortedSet<int> Prices);

    private sealed record DescendingBids
    {
        public SortedSet<int> Prices { get; init; } = [with(Comparer<int>.Create(static (a, b) => b.CompareTo(a)))];
    }

    private sealed class Folder : IJsonOnDeserialized
    {
        [JsonIgnore]
        public Folder? Owner { get; set; }

        public List<Folder> Children { get; } = [];

        public void OnDeserialized() => Children.ForEach(child => child.Owner = this);
    }

    private sealed class IncludedCents
    {
        [JsonInclude]
        private int _cents;

        public decimal Euros => _cents / 100m;

        public static IncludedCents Of(int cents) => new() { _cents = cents };
    }

    private sealed class Result<T>
    {
        private readonly T? _value;

        private Result(T? value, bool isSuccess) => (_value, IsSuccess) = (value, isSuccess);

        public bool IsSuccess { get; }

        public T Value => IsSuccess ? _value! : throw new InvalidOperationException("a failure has no value");

        public static Result<T> Success(T value) => new(value, isSuccess: true);

        public static Result<T> Failure() => new(default, isSuccess: false);
    }

    private sealed class Eventful
    {
        private readonly List<string> _events = [];

        public Eventful Raise()
        {
            _events.Add("raised");
            return this;
        }
    }

    private sealed class Quiet
    {
        [JsonIgnore]
        private readonly List<string> _events = [];

        public Quiet Raise()
        {
            _events.Add("raised");
            return this;
        }
    }

    private sealed class Retry : ProblemDetails
    {
        public int Seconds { get; set; }
    }

    private sealed record SmartRecord
    {
        private SmartRecord(int n) => N = n;

        public static SmartRecord One { get; } = new(1);

        public int N { get; }
    }

    private sealed class Renamed
    {
        [JsonInclude]
        private int _amount;

        public decimal Euros => _amount / 100m;

        public void Add(int cents) => _amount += cents;
    }

    private sealed class KeepsName
    {
        [JsonInclude, JsonPropertyName("_cents")]
        private int _amount;

        public decimal Euros => _amount / 100m;

        public void Add(int cents) => _amount += cents;
    }

    private sealed class Drops
    {
        [JsonIgnore]
        private int _cents;

        public int Amount { get; set; }

        public int Next() => _cents++;
    }

    public sealed class Trimmed(string? name = null)
    {
        public string Name { get; } = name!.Trim();
    }

    public sealed class Titled(string? name = null)
    {
        [JsonPropertyName("Title")]
        public string Name { get; } = name!.Trim();
    }

    public sealed class Page : List<int>
    {
        public int Total { get; set; }
    }
}
