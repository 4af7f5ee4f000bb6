using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Client.Serialization;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;
using static Wetware.Host.Tests.Values.ChangeTableTests;

namespace Wetware.Host.Tests.Values;

/// <summary>The rules beside the two tables: old data, shared objects, and the changes that must be noticed.</summary>
public sealed class WholeValueTests
{
    private static readonly byte[] s_zero = "0"u8.ToArray();

    [Fact]
    public void A_command_from_before_the_level_replays_as_it_was_read_then()
    {
        var replica = Replica.Start(static () => new Echo<PrivateSet, decimal>(static one => one.Amount), ClusterLevel.Eighth);
        var command = Replica.Write(PrivateSet.Of(40));
        Assert.Equal(0, Replica.Read<decimal>(replica.Execute(command)));
        replica.Checkpoint();
        Assert.Equal("""{"Value":0}""", Saved(replica));

        replica.Level = ClusterLevel.Ninth;
        Assert.Equal(40, Replica.Read<decimal>(replica.Execute(command)));
        replica.Checkpoint();
        var again = replica.Replay();
        Assert.Equal([0, 40], again.Core.Unpublished.Select(static one => Replica.Read<int>(one.Payload.Span)));
        Assert.Empty(again.Core.Mismatch);
    }

    [Fact]
    public void The_formats_and_hashes_never_change()
    {
        var command = Replica.Write(new Colored(Color.Blue, null));
        Assert.Equal("""{"One":2,"Other":null,"ww:enums":"Color:Red,Green,Blue"}""", Encoding.UTF8.GetString(command));
        Assert.Equal("""{"$type":"Circle","Radius":1}""", Encoding.UTF8.GetString(Replica.Write<Figure>(new Circle(1))));

        var replica = Holding(new Basket("é") { Lines = { 1 } });
        Assert.Equal("""{"Value":{"S":"\u00E9","Lines":[1]},"Self":null}""", Saved(replica).Split('\n')[1]);
        Assert.Equal(
            (1328535023054589601UL, 17665955788241306233UL),
            (replica.Core.Machine.Digest()!.Value, replica.Codec.FingerprintOf(command, ClusterLevel.Tenth))
        );
    }

    [Theory]
    [InlineData(ClusterLevel.Eighth)]
    [InlineData(ClusterLevel.Ninth)]
    [InlineData(ClusterLevel.Tenth)]
    public void A_retry_of_an_earlier_client_is_a_repeat_and_another_command_is_not(int level)
    {
        var replica = Replica.Start(static () => new Echo<Colored, int>(static _ => 1), level);
        replica.Execute("""{"One":2,"Other":null}"""u8.ToArray(), key: 1);
        replica.Execute(Replica.Write(new Colored(Color.Blue, null)), key: 1);
        Assert.Equal(1UL, replica.Core.Commands);
        Says<InvalidOperationException>("KeyReused", () => replica.Execute(Replica.Write(new Colored(Color.Red, null)), key: 1));
    }

    [Fact]
    public void A_plain_record_allocates_no_more_than_with_an_unchanged_contract()
    {
        var json = PayloadJson.Default;
        Assert.InRange(Allocated(json.SerializerOf<Colored>()), 0, Allocated(new(json.TypeOf<Colored>())));

        static long Allocated(JsonPayloadSerializer<Colored> serializer)
        {
            var bytes = new ArrayBufferWriter<byte>();
            return Enumerable
                .Range(0, 20)
                .Min(_ =>
                {
                    var before = GC.GetAllocatedBytesForCurrentThread();
                    bytes.ResetWrittenCount();
                    serializer.Serialize(new(Color.Red, null), bytes);
                    serializer.Deserialize(bytes.WrittenSpan);
                    return GC.GetAllocatedBytesForCurrentThread() - before;
                });
        }
    }

    [Fact]
    public void A_name_on_the_wire_loads_only_a_subclass() =>
        Says<FormatException>("Plain", static () => Replica.Read<Figure>("""{"$type":"Plain"}"""u8));

    [Fact]
    public void A_build_refuses_an_enum_member_that_it_would_misread()
    {
        var message = Replica.Write(new Box<Inserts.Status> { Value = Inserts.Status.Cancelled });
        Says<FormatException>("no Status.Cancelled", () => Replica.Read<Box<Before.Status>>(message));
    }

    [Fact]
    public void The_options_of_the_application_stay_as_they_are()
    {
        var own = new PayloadJson(JsonSerializerOptions.Web);
        Assert.Equal("""{"radius":1}""", Encoding.UTF8.GetString(Replica.Write<Circle>(new Ring(1, 2), own)));
    }

    [Fact]
    public void One_object_in_two_indexes_stays_one_and_survives_the_removal_of_the_first()
    {
        var account = new Text("ann", 9);
        var replica = Holding(new TwoIndexes(new() { [1] = account }, new() { ["$ref"] = account }));
        Assert.Null(replica.Loss);
        var loaded = ReloadAs<TwoIndexes>(replica);
        Assert.Same(loaded.ById[1], loaded.ByName["$ref"]);
        Assert.Equal(account, ReloadAs<OneIndex>(replica).ByName["$ref"]);
    }

    [Fact]
    public void A_comparer_with_too_many_values_is_reported_as_unchecked()
    {
        Assert.True(Comparers.AreEqual(new Ranked([.. Enumerable.Range(0, 200)]), new Ranked([.. Enumerable.Range(0, 200)])));
        Assert.False(Comparers.AreEqual(new Ranked([.. Enumerable.Range(0, 300)]), new Ranked([.. Enumerable.Range(0, 299), 7])));
        Assert.True(Comparers.AreEqual(new Ranked([Within(1)]), new Ranked([Within(1)])));
        Assert.False(Comparers.AreEqual(new Ranked([Within(Within(Within(1)))]), new Ranked([Within(Within(Within(2)))])));

        static object[] Within(object value) => [value];
    }

    [Theory]
    [InlineData(99, 0, true)]
    [InlineData(3, 0, false)]
    [InlineData(99, 1, false)]
    public void A_comparer_is_judged_by_its_fields(int length, int skipped, bool isInitial)
    {
        var replica = Storing(new Coupons { Codes = [with(new Prefix(length) { Skipped = skipped }), "abc1", "abc1"] });

        Assert.Equal(isInitial, replica.Codec.HashFields(int.MaxValue) == replica.Reload().Codec.HashFields(int.MaxValue));
        Assert.Equal(isInitial ? null : "Box.Value.Codes would come back with another comparer", replica.Loss?.Split(';')[0]);
    }

    [Fact]
    public void A_comparer_does_not_make_a_setter_run_twice()
    {
        var replica = Storing(new Versioned { Tags = [with(StringComparer.OrdinalIgnoreCase), "new"] });
        Assert.Null(replica.Loss);
        var loaded = ReloadAs<Versioned>(replica);
        Assert.Equal(1, loaded.Version);
        Assert.Contains("NEW", loaded.Tags);
    }

    [Fact]
    public void A_shared_collection_stays_one_although_it_needs_a_comparer()
    {
        HashSet<string> tags = [with(StringComparer.OrdinalIgnoreCase), "new"];
        Tagged[] both =
        [
            new() { Named = tags, Initial = tags },
            new()
            {
                Named = tags,
                Initial = tags,
                Within = [tags],
            },
        ];
        var replica = Holding(both, ClusterLevel.Tenth);
        Assert.Null(replica.Loss);
        var loaded = ReloadAs<Tagged[]>(replica);
        Assert.Contains("NEW", loaded[0].Named!);
        Assert.All([loaded[0].Initial, loaded[1].Named, loaded[1].Initial, loaded[1].Within[0]], one => Assert.Same(loaded[0].Named, one));
    }

    [Fact]
    public void A_setter_that_counts_its_calls_is_loaded_with_its_stored_count()
    {
        var replica = Storing(new CountedChanges { Value = 7 });
        Assert.Null(replica.Loss);
        Assert.Equal(1, ReloadAs<CountedChanges>(replica).Changes);
    }

    [Fact]
    public void A_shared_collection_stays_one_although_a_read_only_field_has_its_own_at_first()
    {
        Journal journal = new();
        journal.Add("paid");
        var replica = Holding(new[] { journal, journal }, ClusterLevel.Tenth);
        Assert.Null(replica.Loss);
        var loaded = ReloadAs<Journal[]>(replica);
        Assert.Equal([2, 3], [loaded[0].Add("sent"), loaded[1].Add("returned")]);
    }

    [Theory]
    [InlineData(ClusterLevel.Eighth)]
    [InlineData(ClusterLevel.Ninth)]
    [InlineData(ClusterLevel.Tenth)]
    public void A_rename_is_refused_with_both_names_and_its_remedies_work(int level)
    {
        var replica = Holding(new First("a", 2), level);
        Says<MachineStoppedException>("Renamed.Count is gone and Renamed.Total is new", () => ReloadAs<Renamed>(replica));
        Assert.Equal(2, ReloadAs<KeepsName>(replica).Total);
        Assert.Equal(0, ReloadAs<Replaced>(replica).Total);
        Assert.Equal(4, ReloadAs<AddsComputed>(replica).Twice);
    }

    [Fact]
    public void An_edit_of_Apply_is_found_beside_a_change_of_the_type()
    {
        var replica = Holding(new First("a", 2));
        replica.Checkpoint();
        var edited = replica.Replay(static () => new Echo<int, AddsMember>(static _ => new("a", 3, 1)));
        Assert.Contains("State.Value.Count", edited.Core.Mismatch, StringComparison.Ordinal);
    }

    [Fact]
    public void Another_reply_stays_a_difference_until_it_is_accepted()
    {
        var replica = Replica.Start(static () => new Echo<int, Key>(static n => new(n), publishes: false));
        foreach (var number in new[] { 1, 0 })
        {
            replica.Execute(Replica.Write(number));
            replica.Checkpoint();
        }

        var edited = replica.Replay(static () => new Echo<int, Key>(static n => new(2 * n), publishes: false));
        Assert.Contains("reply.N", edited.Core.Mismatch, StringComparison.Ordinal);
        edited.Apply(MachineRequests.Accept(voters: 1).Encode());
        edited.Checkpoint();
        Assert.Empty(edited.Core.Mismatch);
    }

    [Fact]
    public void A_running_machine_keeps_its_initial_values_with_and_without_a_snapshot()
    {
        var replica = Replica.Start(static () => new Limited(100));
        replica.Execute(s_zero);
        replica.Checkpoint();
        Assert.All([replica.Replay(static () => new Limited(200)), replica.Reload(static () => new Limited(200))], static next =>
            Assert.Equal(("", 100), (next.Core.Mismatch, Replica.Read<int>(next.Execute(s_zero))))
        );
    }

    [Fact]
    public void A_rename_is_refused_if_the_member_starts_empty_and_a_parameter_keeps_its_name()
    {
        const string Error = "Retitled.Name is gone and Retitled.Title is new";
        Says<InvalidOperationException>(Error, static () => Command<Retitled>(Replica.Write(new First("a", 2))));
        Says<MachineStoppedException>(Error, static () => ReloadAs<Retitled>(Holding(new First("a", 2), ClusterLevel.Ninth)));
        Assert.Equal("a", Replica.Dequeue<Retitled>(Replica.Enqueue(new Retitled("a", 2))).Title);
    }

    [Theory]
    [InlineData(ClusterLevel.Ninth)]
    [InlineData(ClusterLevel.Tenth)]
    public void A_rename_in_a_typed_command_is_refused_with_both_names_and_its_remedies_work(int level)
    {
        var command = Replica.Write(new First("a", 2));
        Says<InvalidOperationException>("Renamed.Count is gone and Renamed.Total is new", () => Command<Renamed>(command, level));
        Says<InvalidOperationException>("Renamed.Count is gone", () =>
            Command<Box<Renamed[]>>("""{"Value":[{"Name":"a","Count":2}]}"""u8, level)
        );
        Says<InvalidOperationException>("Ring.Gap is gone", () => Command<Figure>("""{"$type":"Ring","Gap":2,"Radius":3}"""u8, level));
        Says<InvalidOperationException>("PrivateSet.Sum is gone", () => Command<PrivateSet>("""{"Sum":1.5}"""u8, level));
        Assert.Equal(2, Command<KeepsName>(command, level).Total);
        Assert.Equal(0, Command<Replaced>(command, level).Total);
        Assert.Equal(9, Command<OtherInitial>("""{"Name":"a","Weight":2}"""u8, level).Count);
    }

    [Fact]
    public void A_build_stops_at_a_logged_command_that_it_has_renamed_and_replays_one_that_never_fitted()
    {
        var first = Replica.Start(static () => new Echo<First, int>(static one => one.Count), ClusterLevel.Tenth);
        first.Execute("""{"Name":"a","Weight":2}"""u8.ToArray());
        Assert.Contains("First.Weight", Assert.Single(first.Warnings), StringComparison.Ordinal);
        Assert.Equal(1UL, first.Replay().Core.Commands);

        first.Execute(Replica.Write(new First("a", 2)));
        Says<MachineStoppedException>("Renamed.Count is gone", () =>
            first.Replay(static () => new Echo<Renamed, int>(static one => one.Total))
        );
    }

    [Theory]
    [InlineData("""{"Value":[{"Name":"a","Count":2},{"Name":"b","Count":3}]}""")]
    [InlineData("""{ "value": [ { "name": "a", "Count": 2 } ] }""")]
    public void The_data_of_a_message_without_a_member_is_reported_once_by_its_path(string json)
    {
        List<string> warnings = [];
        var log = new LossLog(warnings.Add);
        var message = (Encoding.UTF8.GetBytes(json), default(ReadOnlyMemory<byte>));
        Assert.Equal(2, Replica.Dequeue<Box<KeepsName[]>>(message, log: log).Value![0].Total);
        Assert.Equal(0, Replica.Dequeue<Box<Replaced[]>>(message, log: log).Value![0].Total);
        Assert.Empty(warnings);
        Assert.All([1, 2], _ => Assert.Equal("a", Replica.Dequeue<Box<Optional[]>>(message, log: log).Value![0].Name));
        Assert.Contains("Box.Value[].Count", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"Name":"a"}""", 0)]
    [InlineData("""{"Name":"a","Old":2,"Count":3}""", 3)]
    [InlineData("""{"Name":"a","Old":2,"count":3}""", 3)]
    [InlineData("""{"Name":"a","Old":"text"}""", 0)]
    [InlineData("""{"Name":"a","Old":0}""", 0)]
    [InlineData("""{"Name":"a","Old":2,"More":[{}]}""", 0)]
    [InlineData("""{"Old":2,"Name":"a"}""", 0)]
    [InlineData("""{"Name":"a","COUNT":3}""", 3)]
    public void An_added_or_dropped_member_and_the_JSON_of_other_programs_are_no_rename_at_level_10(string json, int count) =>
        Assert.Equal(new First("a", count), Command<First>(Encoding.UTF8.GetBytes(json), ClusterLevel.Tenth));

    [Fact]
    public void A_command_without_the_names_of_its_enums_replays_with_those_of_the_node_that_took_it()
    {
        var replica = Replica.Start(static () => new Echo<Before.Status, Before.Status>(static one => one));
        replica.Execute(Replica.Write(Before.Status.Paid));
        replica.Checkpoint();
        var next = replica.Replay(static () => new Echo<Inserts.Status, Inserts.Status>(static one => one));
        Assert.Equal(("", Inserts.Status.Paid), (next.Core.Mismatch, next.Published<Inserts.Status>()));
    }

    [Fact]
    public void A_command_with_another_initial_value_is_a_retry()
    {
        var replica = Replica.Start(static () => new Echo<Monthly.Bill, int>(static one => one.Days));
        replica.Execute(Replica.Write(new Monthly.Bill()), key: 1);
        var next = replica.Reload(static () => new Echo<Weekly.Bill, int>(static one => one.Days));
        Assert.Equal(30, Replica.Read<int>(next.Execute(Replica.Write(new Weekly.Bill()), key: 1)));
    }

    [Theory]
    [InlineData(JsonSerializerDefaults.General)]
    [InlineData(JsonSerializerDefaults.Web)]
    public void A_machine_keeps_its_data_when_the_application_gets_options_of_its_own(JsonSerializerDefaults defaults)
    {
        var own = new PayloadJson(new JsonSerializerOptions(defaults) { Converters = { new JsonStringEnumConverter() } });
        var blue = new Colored(Color.Blue, null);
        var replica = Replica.Start(static () => new Echo<Colored, Colored>(static one => one));
        replica.Execute(Replica.Write(blue));
        replica.Checkpoint();
        foreach (var next in new[] { replica.Replay(Create), replica.Reload(Create), replica.Reload(Create).Reload() })
        {
            Assert.Equal(("", blue), (next.Core.Mismatch, ((Echo<Colored, Colored>)next.Core.Machine).State.Value!));
            Assert.Equal(Replica.Write(blue, own), next.Execute(Replica.Write(blue, own)));
            Assert.Null(next.Loss);
        }

        // A machine that has always had those options has nothing else in its snapshot.
        var fresh = Replica.Start(Create);
        fresh.Execute(Replica.Write(blue, own));
        fresh.Checkpoint();
        Assert.Equal(Encoding.UTF8.GetString(Replica.Write(new Box<Colored> { Value = blue }, own)), Saved(fresh.Reload()));

        IReplicatedMachine Create()
        {
            var machine = new Echo<Colored, Colored>(static one => one);
            ((IJsonMachine)machine).Use(own);
            return machine;
        }
    }

    [Fact]
    public void A_base_class_drops_the_rest_as_the_state_and_is_refused_as_a_member()
    {
        var replica = Replica.Start(static () => new Keeps<Audited>(new() { Total = 40, Audits = 2 }));
        Assert.Equal(40, ((Keeps<Ledger>)replica.Reload(static () => new Keeps<Ledger>(new())).Core.Machine).State.Total);
        Says<MachineStoppedException>("Audited.Audits would be read as a Ledger", static () =>
            ReloadAs<Ledger>(Holding(new Audited { Audits = 2 }))
        );
    }

    private static void Says<TException>(string words, Func<object> call)
        where TException : Exception => Assert.Contains(words, Assert.Throws<TException>(call).Message, StringComparison.Ordinal);

    private static T Command<T>(ReadOnlySpan<byte> json, int level = ClusterLevel.Tenth)
    {
        var replica = Replica.Start(static () => new Echo<T, T>(static one => one), level);
        replica.IsTyped = true;
        replica.Execute(json.ToArray());
        return ((Echo<T, T>)replica.Core.Machine).State.Value!;
    }

    private static Replica Holding<T>(T value, int level = ClusterLevel.Tenth)
    {
        var replica = Replica.Start(() => new Echo<int, T>(_ => value), level);
        replica.Execute(s_zero);
        return replica;
    }

    /// <summary>For a value that cannot be a message.</summary>
    private static Replica Storing<T>(T value, int level = ClusterLevel.Tenth)
    {
        var replica = Replica.Start(() => new Echo<int, T>(_ => value), level);
        ((Echo<int, T>)replica.Core.Machine).State.Value = value;
        return replica;
    }

    private static T ReloadAs<T>(Replica replica) =>
        ((Echo<int, T>)replica.Reload(static () => new Echo<int, T>(static _ => default!)).Core.Machine).State.Value!;

    private static string Saved(Replica replica)
    {
        using var saved = new MemoryStream();
        replica.Core.Machine.Save(saved, 1);
        return Encoding.UTF8.GetString(saved.ToArray());
    }

    private static class Monthly
    {
        public sealed record Bill(int Days = 30);
    }

    private static class Weekly
    {
        public sealed record Bill(int Days = 7);
    }

    private class Ledger
    {
        public int Total { get; set; }
    }

    private sealed class Audited : Ledger
    {
        public int Audits { get; set; }
    }

    private sealed class Keeps<T> : JsonMachine<T, int, int, int>
        where T : new()
    {
        public Keeps(T state) => State = state;

        public override int Query(int query) => query;

        protected override int Apply(int command) => command;
    }

    private sealed record TwoIndexes(Dictionary<int, Notice> ById, Dictionary<string, Notice> ByName);

    private sealed record OneIndex(Dictionary<string, Notice> ByName);

    private sealed record Optional(string Name, int? Total);

    private sealed record Renamed(string Name, int Total);

    public sealed class Retitled(string name, int count)
    {
        public string Title { get; private set; } = name ?? "";

        public int Count { get; private set; } = count;
    }

    private sealed record Replaced(string Name, int Total)
    {
        [JsonIgnore]
        public int Count { get; init; }
    }

    private sealed class Limited : JsonMachine<Box<int>, int, int, int>
    {
        public Limited(int limit) => State.Value = limit;

        public override int Query(int query) => State.Value;

        protected override int Apply(int command) => State.Value;
    }

    private readonly struct Journal()
    {
        [JsonInclude]
        private readonly List<string> _events = [];

        [JsonIgnore]
        public int Seen { get; init; }

        public int Add(string text)
        {
            _events.Add(text);
            return _events.Count;
        }
    }

    private sealed class Versioned
    {
        [JsonIgnore]
        private HashSet<string> _all = [];

        public HashSet<string> Tags
        {
            get => _all;
            set
            {
                _all = value;
                Version++;
            }
        }

        public int Version { get; set; }
    }

    private sealed class Coupons
    {
        public HashSet<string> Codes { get; set; } = [with(new Prefix(99))];
    }

    private sealed class Prefix(int length) : IEqualityComparer<string>
    {
        public int Skipped { get; set; }

        [JsonIgnore]
        public int Calls { get; private set; }

        public bool Equals(string? x, string? y) => Cut(x!) == Cut(y!);

        public int GetHashCode(string obj) => Cut(obj).GetHashCode(StringComparison.Ordinal);

        private string Cut(string text)
        {
            Calls++;
            return text[Skipped..Math.Min(length, text.Length)];
        }
    }

    private sealed class Ranked(object[] order) : IComparer<int>
    {
        public int Compare(int x, int y) => Array.IndexOf(order, x) - Array.IndexOf(order, y);
    }

    private sealed class Tagged
    {
        public HashSet<string>? Named { get; set; }

        public HashSet<string> Initial { get; set; } = [with(StringComparer.OrdinalIgnoreCase)];

        public List<HashSet<string>> Within { get; set; } = [];
    }

    public sealed class CountedChanges
    {
        private int _value;

        public int Changes { get; set; }

        public int Value
        {
            get => _value;
            set
            {
                _value = value;
                Changes++;
            }
        }
    }
}
