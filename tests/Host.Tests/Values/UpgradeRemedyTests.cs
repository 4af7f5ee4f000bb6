using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Applications;

namespace Wetware.Host.Tests.Values;

/// <summary>Types that release 0.9 has accepted, with the first advice that they get now, and what following it gives.</summary>
public sealed class UpgradeRemedyTests
{
    [Fact]
    public void A_retry_that_now_names_its_subclass_or_its_comparer_is_no_conflict()
    {
        Assert.True(RequestSummary.IsRepeat(Summary<Unnamed>("""{"A":1}"""), Summary<Named>("""{"$type":"One","A":1}""")));
        var listed = Summary<Holder<IReadOnlyCollection<string>>>("""{"Value":["a"]}""");
        Assert.True(RequestSummary.IsRepeat(listed, Set("a")));
        Assert.False(RequestSummary.IsRepeat(listed, Set("b")));

        static byte[] Set(string item) =>
            Summary<Holder<IReadOnlySet<string>>>($$"""{"Value":["{{item}}"],"Value:comparer":"OrdinalIgnoreCase"}""");

        static byte[] Summary<T>(string json)
        {
            var digest = PayloadJson.Default.MessagesOf(typeof(T))!.Digest;
            var summary = new RequestSummary();
            digest.AddTo(ref summary, Encoding.UTF8.GetBytes(json), "q", 0);
            return summary.Finish(0, (uint)digest.Format).ToArray();
        }
    }

    [Fact]
    public void Extension_data_does_not_hide_a_rename()
    {
        const string Advice = "Renamed.Old is gone and Renamed.New is new";
        Assert.Contains(
            Advice,
            Assert.Throws<FormatException>(static () => Receive<Renamed>("""{"Old":250}""")).Message,
            StringComparison.Ordinal
        );
        Assert.Equal(1, Receive<Renamed>("""{"New":1,"Old":250}""").New);
        Assert.Equal(0, Receive<Renamed>("{}").New);
        Assert.Equal(250, Receive<Optional>("""{"Old":250}""").More["Old"].GetInt32());
        Assert.Single(Copy(new Omitting { More = { ["Old"] = JsonElement.Parse("1") } }).More);

        var replica = Replica.Start(static () => new Echo<int, Original>(static one => new() { Old = one }));
        replica.Execute("250"u8.ToArray());
        Assert.Contains(Advice, Assert.Throws<MachineStoppedException>(Reload<Renamed>).Message, StringComparison.Ordinal);
        Assert.Equal(250, Reload<Optional>().More["Old"].GetInt32());

        T Reload<T>() => ((Keeper<T>)replica.Reload(static () => new Keeper<T>()).Core.Machine).State.Value!;
    }

    [Fact]
    public void An_answer_that_level_11_accepts_is_given_at_level_10()
    {
        var replica = Replica.Start(static () => new Echo<int, List<Reversing>>(static _ => [new([3, 1, 2])]), FeatureLevel.JudgedFields);
        Assert.Equal("""[{"Items":[2,1,3]}]""", Encoding.UTF8.GetString(replica.Core.Query("0"u8.ToArray()).AsSpan(1)));
    }

    [Fact]
    public void An_immutable_set_behind_its_interface_keeps_its_comparer() =>
        Assert.True(
            Copy(new Holder<IImmutableSet<string>>(ImmutableHashSet.Create(StringComparer.OrdinalIgnoreCase, "a"))).Value.Contains("A")
        );

    [Fact]
    public void A_parameter_gets_the_type_of_its_member()
    {
        Assert.Contains(
            "declare the parameter prices as IReadOnlyDictionary<String, Int32>, or give",
            Complaint(new Narrow([])),
            StringComparison.Ordinal
        );
        Assert.Equal(1, Copy(new Wide(new Dictionary<string, int> { ["a"] = 1 })).Prices["a"]);
    }

    [Fact]
    public void A_default_element_is_invalid()
    {
        var refusal = Assert.Throws<WetwareException>(static () => Copy(new Holder<JsonElement>(default)));
        Assert.Equal(FailureReason.Invalid, refusal.Reason);
        Assert.StartsWith("Holder.Value is a default JsonElement", refusal.Message, StringComparison.Ordinal);
        Assert.Null(Copy(new Holder<JsonElement?>(null)).Value);
    }

    [Fact]
    public void The_advice_for_a_field_names_the_constructor_that_older_messages_need()
    {
        Assert.Contains("also give Secret a constructor without parameters", Complaint(new Secret("ab")), StringComparison.Ordinal);
        Assert.True(Receive<StoredSecret>("{}").Fits(""));
        Assert.True(Copy(new StoredSecret("ab")).Fits("cd"));
    }

    [Fact]
    public void The_advice_for_a_member_that_its_reader_changes_names_the_cause()
    {
        Assert.Contains("remove JsonObjectCreationHandling.Populate", Complaint(new Populated()), StringComparison.Ordinal);
        Assert.Equal([1, 9], Copy(new Replaced { All = { 9 } }).All);
        Assert.Contains("let OnDeserialized change only members with [JsonIgnore]", Complaint(new Counting()), StringComparison.Ordinal);
        Assert.Equal(1, Copy(new Ignoring()).Reads);
    }

    private static T Copy<T>(T value) => Replica.Dequeue<T>(Replica.Enqueue(value));

    private static T Receive<T>(string json) => Replica.Dequeue<T>((Encoding.UTF8.GetBytes(json), default));

    private static string Complaint<T>(T value) => Assert.ThrowsAny<Exception>(() => Replica.Enqueue(value)).Message;

    private sealed record Holder<T>(T Value);

    [JsonDerivedType(typeof(UnnamedOne))]
    public record Unnamed;

    public sealed record UnnamedOne(int A) : Unnamed;

    [JsonDerivedType(typeof(NamedOne), "One")]
    public record Named;

    public sealed record NamedOne(int A) : Named;

    public class Extensible
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement> More { get; set; } = [];
    }

    public sealed class Original : Extensible
    {
        public int Old { get; set; }
    }

    public sealed class Renamed : Extensible
    {
        public int New { get; set; }
    }

    public sealed class Optional : Extensible
    {
        public int? New { get; set; }

        public int Days { get; set; } = 7;
    }

    public sealed class Omitting : Extensible
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int New { get; set; }
    }

    private sealed class Reversing
    {
        public Reversing(List<int> items)
        {
            items.Reverse();
            Items = items;
        }

        public List<int> Items { get; }
    }

    private sealed class Narrow(Dictionary<string, int> prices)
    {
        public IReadOnlyDictionary<string, int> Prices { get; } = prices;
    }

    private sealed class Wide(IReadOnlyDictionary<string, int> prices)
    {
        public IReadOnlyDictionary<string, int> Prices { get; } = prices;
    }

    private sealed class Secret(string word)
    {
        private readonly int _hash = word.Length;

        public bool Fits(string other) => other.Length == _hash;
    }

    private sealed class StoredSecret(string word)
    {
        [JsonInclude]
        private readonly int _hash = word.Length;

        private StoredSecret()
            : this("") { }

        public bool Fits(string other) => other.Length == _hash;
    }

    [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
    private sealed class Populated
    {
        public List<int> All { get; } = [1];
    }

    private sealed class Replaced
    {
        public List<int> All { get; } = [1];
    }

    private sealed class Counting : IJsonOnDeserialized
    {
        public int Reads { get; set; }

        public void OnDeserialized() => Reads++;
    }

    private sealed class Ignoring : IJsonOnDeserialized
    {
        [JsonIgnore]
        public int Reads { get; set; }

        public void OnDeserialized() => Reads++;
    }
}
