using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;
using Wetware.Queue.Applications;

namespace Wetware.Host.Tests.Values;

/// <summary>A change of a type is never guessed: renamed members, the numbers of enums, and what release 0.9 has stored.</summary>
public sealed class ChangedTypeTests
{
    [Theory]
    [InlineData("""{"Id":"7","Amount":250}""")]
    [InlineData("""{"Amount":250,"Id":"7"}""")]
    [InlineData("""{ "id": "7", "amount": "250" }""")]
    [InlineData("""{"Id":"7","Amount":0}""")]
    [InlineData("""{"Id":"7","Amount":null}""")]
    public void A_message_with_an_unknown_member_that_lacks_a_needed_one_is_unreadable(string json)
    {
        Assert.Contains("is gone and Payment.Total is new", Unreadable<Payment>(json), StringComparison.Ordinal);
        Assert.Contains(
            "Payment.Total is new",
            Unreadable<Box<Dictionary<string, Payment[]>>>($$$"""{"Value":{"k":[{{{json}}}]}}"""),
            StringComparison.Ordinal
        );
        Assert.Equal("7", Receive<DropsAmount>(json).Id);
    }

    [Fact]
    public void A_member_is_needed_unless_it_is_nullable_or_has_a_declared_default()
    {
        const string Json = """{"Old":1}""";
        Assert.Contains("Named.Name is new", Unreadable<Named>(Json), StringComparison.Ordinal);
        Assert.Contains("Listed.Lines is new", Unreadable<Listed>(Json), StringComparison.Ordinal);

        List<string> warnings = [];
        Assert.Equal(new Defaults(Note: null), Replica.Dequeue<Defaults>((Encoding.UTF8.GetBytes(Json), default), log: new(warnings.Add)));
        Assert.Contains("no place for the stored Defaults.Old", Assert.Single(warnings), StringComparison.Ordinal);
        Assert.Equal(new Payment("7", 0), Receive<Payment>("""{"Id":"7"}"""));
        Assert.Equal(new Payment("7", 3), Receive<Payment>("""{"Id":"7","Old":1,"total":3}"""));
        Assert.Equal(250, Receive<KeepsAmount>("""{"Id":"7","Amount":250}""").Total);
    }

    [Fact]
    public void A_command_without_types_that_looks_renamed_is_refused_from_level_11_on()
    {
        var command = """{"Amount":250,"Id":"7"}"""u8.ToArray();
        var replica = Replica.Start(static () => new Echo<Payment, decimal>(static one => one.Total), ClusterLevel.Tenth);
        Assert.Equal("0"u8, replica.Execute(command));
        Assert.Equal("0"u8, replica.Core.Query(command).AsSpan(1));

        replica.Level = ClusterLevel.Eleventh;
        Assert.Contains(
            "Payment.Amount is gone",
            Assert.Throws<InvalidOperationException>(() => replica.Execute(command)).Message,
            StringComparison.Ordinal
        );
        Assert.Contains("Payment.Amount is gone", Encoding.UTF8.GetString(replica.Core.Query(command)), StringComparison.Ordinal);
        replica.Checkpoint();
        Assert.Empty(replica.Replay().Core.Mismatch);
    }

    [Theory]
    [InlineData(First.Rights.None, Inserted.Rights.None)]
    [InlineData(First.Rights.Write, Inserted.Rights.Write)]
    [InlineData(First.Rights.All, Inserted.Rights.Read | Inserted.Rights.Write)]
    [InlineData(First.Rights.Write | (First.Rights)int.MinValue, Inserted.Rights.Write | (Inserted.Rights)int.MinValue)]
    public void Flags_are_translated_bit_by_bit_in_messages_commands_and_snapshots(First.Rights sent, Inserted.Rights expected)
    {
        Assert.Equal(expected, Replica.Dequeue<Inserted.Rights>(Replica.Enqueue(sent)));
        Assert.Equal(expected, Replica.Read<Box<Inserted.Rights>>(Replica.Write(new Box<First.Rights> { Value = sent })).Value);

        var replica = Replica.Start(static () => new Echo<First.Rights, First.Rights>(static one => one));
        replica.Execute(Replica.Write(sent), key: 1);
        foreach (var next in new[] { replica.Replay(Create), replica.Reload(Create) })
        {
            next.Execute(Replica.Write(expected), key: 1);
            Assert.Equal(
                (1UL, expected, expected),
                (
                    next.Core.Commands,
                    ((Echo<Inserted.Rights, Inserted.Rights>)next.Core.Machine).State.Value,
                    next.Published<Inserted.Rights>()
                )
            );
        }

        static IReplicatedMachine Create() => new Echo<Inserted.Rights, Inserted.Rights>(static one => one);
    }

    [Fact]
    public void A_number_that_would_be_misread_is_refused_and_one_without_names_is_read_as_it_is()
    {
        Assert.Contains(
            "no Rights.Admin, and would read it as Write",
            Misread<Inserted.Rights, First.Rights>(Inserted.Rights.Admin),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "After a rename, add Write = Edit",
            Misread<First.Rights, Renamed.Rights>(First.Rights.Write),
            StringComparison.Ordinal
        );
        Assert.Equal(Aliased.Rights.Edit, Replica.Dequeue<Aliased.Rights>(Replica.Enqueue(First.Rights.Write)));
        Assert.Contains(
            "no Size.Large, and would read it as Medium",
            Misread<First.Size, Renamed.Size>(First.Size.Large),
            StringComparison.Ordinal
        );
        Assert.Equal(Inserted.Rights.Admin, Receive<Inserted.Rights>("2"));

        static string Misread<TOld, TNew>(TOld value) =>
            Assert.Throws<FormatException>(() => Replica.Dequeue<TNew>(Replica.Enqueue(value))).Message;
    }

    [Fact]
    public void A_request_that_is_no_object_has_the_names_of_its_client()
    {
        var request = Replica.Write(new[] { First.Size.Large });
        var replica = Replica.Start(static () => new Echo<Inserted.Size[], string>(static all => $"{all[0]}"));

        Assert.Equal("#Size:Small,Large\n[1]"u8, request);
        Assert.Equal("\"Large\""u8, replica.Execute(request));
        Assert.Equal("\"Large\""u8, replica.Core.Query(request).AsSpan(1));
        Assert.Equal([First.Size.Large], Replica.Read<First.Size[]>(request, new(JsonSerializerOptions.Web)));
    }

    [Fact]
    public void Flags_have_no_names_in_what_level_10_stores()
    {
        var replica = Replica.Start(static () => new Echo<Box<First.Rights>, Box<First.Rights>>(static one => one), ClusterLevel.Tenth);
        var command = Replica.Write(new Box<First.Rights> { Value = First.Rights.Write });

        Assert.Equal("""{"Value":2}"""u8, replica.Codec.ToWholeFormat(command, ClusterLevel.Tenth, isTyped: true));
        Assert.Equal("""{"Value":2}"""u8, replica.Execute(command));
        Assert.True(replica.Core.Unpublished.Single().Options.IsEmpty);
        using var saved = new MemoryStream();
        replica.Core.Machine.Save(saved, 1);
        Assert.DoesNotContain("Rights", Encoding.UTF8.GetString(saved.ToArray()), StringComparison.Ordinal);
    }

    [Fact]
    public void Data_that_release_0_9_has_stored_under_a_getter_is_never_dropped()
    {
        const string Stored = """{"Items":[1,2]}""";
        const string Advice =
            "would leave Included._list empty; mark _list with [JsonPropertyName(\"Items\")], and Items with [JsonIgnore]";
        Assert.Contains(Advice, Unreadable<Included>(Stored), StringComparison.Ordinal);
        Assert.Contains(Advice, Assert.Throws<JsonException>(static () => Load<Included>(Stored)).Message, StringComparison.Ordinal);
        Assert.All([ClusterLevel.Ninth, ClusterLevel.Tenth], static level =>
        {
            var replica = Replica.Start(static () => new Echo<Moved, int>(static one => one.Items.Sum()), level);
            Assert.Equal("3"u8, replica.Execute(Encoding.UTF8.GetBytes(Stored)));
            var stop = Assert.Throws<MachineStoppedException>(() => replica.Replay(static () => new Echo<Included, int>(static _ => 0)));
            Assert.Contains(Advice, stop.Message, StringComparison.Ordinal);
        });

        Assert.All(
            [Receive<Moved>(Stored).Items, Load<Moved>(Stored).Items, Receive<Ignored>(Stored).Items, Load<Ignored>(Stored).Items],
            static items => Assert.Equal([1, 2], items)
        );
        Assert.Contains("give Items a private setter", Unreadable<Wrapped>(Stored), StringComparison.Ordinal);
        Assert.Equal([1, 2], Receive<WrappedWithSetter>(Stored).Items);
    }

    [Fact]
    public void A_retry_after_a_changed_initializer_is_no_conflict()
    {
        Assert.True(RequestSummary.IsRepeat(SummaryOf(new Net30.Bill("a")), SummaryOf(new Net60.Bill("a"))));
        Assert.False(RequestSummary.IsRepeat(SummaryOf(new Net30.Bill("a")), SummaryOf(new Net60.Bill("b"))));
        Assert.False(RequestSummary.IsRepeat(SummaryOf(new Net30.Bill("a")), SummaryOf(new Net30.Bill("a") { Days = 60 })));

        var first = Replica.Start(static () => new Echo<Net30.Bill, int>(static bill => bill.Days));
        first.Execute(Replica.Write(new Net30.Bill("a")), key: 1);
        Assert.Throws<InvalidOperationException>(() => first.Execute(Replica.Write(new Net30.Bill("a") { Days = 60 }), key: 1));
        var second = first.Reload(static () => new Echo<Net60.Bill, int>(static bill => bill.Days));
        Assert.Equal("30"u8, second.Execute(Replica.Write(new Net60.Bill("a")), key: 1));

        static byte[] SummaryOf<T>(T value)
        {
            var digest = PayloadJson.Default.MessagesOf(typeof(T))!.Digest;
            var summary = new RequestSummary();
            digest.AddTo(ref summary, Replica.Enqueue(value).Payload, "q", place: 0);
            return summary.Finish(envelope: 0, (uint)digest.Format).ToArray();
        }
    }

    [Fact]
    public void A_new_member_refers_to_a_shared_object_that_is_not_copied_for_each_owner()
    {
        const int Count = 2_000;
        var catalog = new Box<List<int>> { Value = [.. Enumerable.Range(0, Count)] };
        var first = Replica.Start(static () => new Echo<int, List<Sale>>(static _ => []));
        ((Echo<int, List<Sale>>)first.Core.Machine).State.Value = [.. Enumerable.Range(0, Count).Select(_ => new Sale(catalog))];
        using var saved = new MemoryStream();
        first.Codec.Save(saved);
        saved.Position = 0;

        var second = Replica.Start(static () => new Echo<int, List<DatedSale>>(static _ => []));
        var before = GC.GetAllocatedBytesForCurrentThread();
        second.Codec.Load(saved, digest: null);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 8L * Count * Count);
        var sales = ((Echo<int, List<DatedSale>>)second.Core.Machine).State.Value!;
        Assert.All(sales, sale => Assert.True(sale.Source == sales[0].Catalog && sale.Catalog == sale.Source));
    }

    /// <summary>The class had no attribute in release 0.9, so its command was <c>{}</c>, with a schema that counted the field.</summary>
    [Fact]
    public void A_retry_that_has_a_field_since_it_was_included_is_no_conflict()
    {
        var earlier = PayloadJson.Default.MessagesOf(typeof(First.Price), isLevel10: true)!.Digest.Schema;
        var stored = CommandFingerprint.Of(Client.Serialization.JsonDigest.Mix(earlier), Client.Serialization.JsonDigest.OfCommand("{}"u8));
        var codec = Replica.Start(static () => new Echo<Inserted.Price, int>(static _ => 0)).Codec;
        var retry = codec.FingerprintOf(Replica.Write(new Inserted.Price(595)), ClusterLevel.Eleventh);

        Assert.True(CommandFingerprint.CanBeRepeat(stored, retry));
        Assert.False(
            CommandFingerprint.CanBeRepeat(codec.FingerprintOf(Replica.Write(new Inserted.Price(1)), ClusterLevel.Eleventh), retry)
        );
    }

    private static T Receive<T>(string json) => Replica.Dequeue<T>((Encoding.UTF8.GetBytes(json), default));

    private static string Unreadable<T>(string json) => Assert.Throws<FormatException>(() => Receive<T>(json)).Message;

    /// <summary>Loads a value from the snapshot of another build.</summary>
    private static T Load<T>(string stored)
    {
        var machine = new Echo<int, T>(static _ => default!);
        ((IReplicatedMachine)machine).Load(new MemoryStream(Encoding.UTF8.GetBytes($"#tree 0 \n{{\"Value\":{stored}}}")), 1);
        return machine.State.Value!;
    }

    public static class Net30
    {
        public sealed record Bill(string Id)
        {
            public int Days { get; init; } = 30;
        }
    }

    public static class Net60
    {
        public sealed record Bill(string Id)
        {
            public int Days { get; init; } = 60;
        }
    }

    public sealed record Sale(Box<List<int>> Catalog);

    public sealed record DatedSale(Box<List<int>> Catalog)
    {
        public Box<List<int>> Source { get; } = Catalog;
    }

    public sealed record Payment(string Id, decimal Total);

    public sealed record KeepsAmount(string Id, [property: JsonPropertyName("Amount")] decimal Total);

    public sealed record DropsAmount(string Id, decimal Total)
    {
        [JsonIgnore]
        public decimal Amount { get; init; }
    }

    public sealed record Defaults(string? Note, int Count = 0)
    {
        public string Currency { get; init; } = "EUR";
    }

    public sealed class Named
    {
        public string Name { get; set; } = "";
    }

    public sealed class Listed
    {
        public List<int> Lines { get; } = [];
    }

    public sealed class Included
    {
        [JsonInclude]
        private readonly List<int> _list = [];

        public IReadOnlyList<int> Items => _list;
    }

    public sealed class Moved
    {
        [JsonInclude, JsonPropertyName("Items")]
        private readonly List<int> _list = [];

        [JsonIgnore]
        public IReadOnlyList<int> Items => _list;
    }

    public sealed class Ignored
    {
        [JsonIgnore]
        private readonly List<int> _list = [];

        public IReadOnlyList<int> Items => _list;
    }

    public sealed class Wrapped
    {
        [JsonInclude]
        private readonly Listed _inner = new();

        public List<int> Items => _inner.Lines;
    }

    public sealed class WrappedWithSetter
    {
        [JsonInclude]
        private readonly Listed _inner = new();

        public List<int> Items
        {
            get => _inner.Lines;
            private set => _inner.Lines.AddRange(value);
        }

        public void Add(int item) => Items = [item];
    }

    public static class First
    {
        [Flags]
        public enum Rights
        {
            None = 0,
            Read = 1,
            Write = 2,
            All = Read | Write,
        }

        public enum Size
        {
            Small,
            Large,
        }

        public sealed class Price(long cents)
        {
            private readonly long _cents = cents;

            public long Times(int count) => _cents * count;
        }
    }

    public static class Inserted
    {
        [Flags]
        public enum Rights
        {
            None = 0,
            Read = 1,
            Admin = 2,
            Write = 4,
            All = Read | Admin | Write,
        }

        public enum Size
        {
            Small,
            Medium,
            Large,
        }

        public sealed class Price(long cents)
        {
            [JsonInclude]
            private readonly long _cents = cents;

            public long Times(int count) => _cents * count;
        }
    }

    public static class Renamed
    {
        [Flags]
        public enum Rights
        {
            None = 0,
            Read = 1,
            Edit = 2,
        }

        public enum Size
        {
            Small,
            Medium,
        }
    }

    public static class Aliased
    {
        [Flags]
        public enum Rights
        {
            None = 0,
            Read = 1,
            Edit = 2,
            Write = Edit,
        }
    }
}
