using System.Text.RegularExpressions;
using Wetware.Types.Driver;

namespace Wetware.Types.Tests;

/// <summary>A type that is written by hand, because the grammar lacks its form.</summary>
/// <param name="Case">Its name.</param>
/// <param name="Declarations">Its C#, with a type <c>M</c>. In <c>‹old¦new›</c>, a later build has the second text.</param>
/// <param name="Make">An expression of the type <c>M</c>.</param>
internal sealed partial record Example(string Case, string Declarations, string Make)
{
    /// <summary>Types that one build sends and receives.</summary>
    public static Example[] Unchanged { get; } =
    [
        new(
            "Inherited",
            "public abstract class B(int id) { protected int _count; public int Count => _count; public int Id { get; private set; } = id; }"
                + "public sealed class M(int id, string name) : B(id + 1) { public string Name => name; public M Up() { _count++; return this; } }",
            "new M(3, \"a\").Up()"
        ),
        new(
            "TotalByEvent",
            "public sealed class M { public M() { Prices.CollectionChanged += (_, e) => Total += (int?)e.NewItems?[0] ?? 0; } public int Total { get; private set; } public System.Collections.ObjectModel.ObservableCollection<int> Prices { get; } = []; public M Add() { Prices.Add(250); return this; } }",
            "new M().Add()"
        ),
        new(
            "ListByEvent",
            "public sealed class M { public M() { Prices.CollectionChanged += (_, _) => Log.Add(1); } public List<int> Log { get; } = []; public System.Collections.ObjectModel.ObservableCollection<int> Prices { get; } = []; public M Add() { Prices.Add(250); return this; } }",
            "new M().Add()"
        )
        {
            Refusal = ".Log would come back with another value",
        },
        new(
            "EqualItemsByReference",
            "public sealed record P(int X); public sealed class M { public HashSet<P> All { get; init; } = new(ReferenceEqualityComparer.Instance); public int N { get; } public M(int n) => N = n; }",
            "new M(1) { All = { new(1), new(1) } }"
        )
        {
            Refusal = ".All",
        },
        new(
            "DifferInIgnored",
            "public sealed record P(int X) { [JsonIgnore] public int? Y { get; init; } } public sealed record M(HashSet<P> All);",
            "new M([new(1) { Y = 1 }, new(1) { Y = 2 }])"
        )
        {
            Refusal = ".All",
        },
        new("InfiniteKey", "public sealed record M(Dictionary<double, int> All);", "new M(new() { [double.PositiveInfinity] = 1 })")
        {
            Refusal = ".All[] has a key",
        },
        new(
            "OtherItemsByReference",
            "public sealed record P(int X); public sealed class M { public HashSet<P> All { get; init; } = new(ReferenceEqualityComparer.Instance); }",
            "new M { All = { new(1), new(2) } }"
        ),
        new(
            "SetterThatCounts",
            "public sealed class M { private Dictionary<int, int> _all = []; public List<int> All { get { List<int> all = []; foreach (var (k, n) in _all) { for (var i = 0; i < n; i++) { all.Add(k); } } return all; } set { _all = []; value.ForEach(k => _all[k] = _all.GetValueOrDefault(k) + 1); } } }",
            "new M { All = [1, 1, 2] }"
        ),
        new("Null", "public sealed record M;", "null!") { Refusal = "M is null" },
        new("NegatedForTheBase", "public record B(int X); public sealed record M(int X) : B(-X);", "new M(3)"),
        new(
            "OverrideOverBase",
            "public class B { public virtual int X { get; set; } } public sealed class M : B { public override int X { get => base.X; set => base.X = value; } }",
            "new M { X = 3 }"
        ),
        new(
            "OverrideThatAdds",
            "public class B { public virtual int X { get; set; } } public sealed class M : B { public override int X { get => base.X; set => base.X += value + 1; } }",
            "new M { X = 3 }"
        )
        {
            Refusal = "M.X",
        },
        new(
            "GenericClosed",
            "public closed record R<T>; public sealed record Ok<T>(T Value) : R<T>; public sealed record No<T>(string Why) : R<T>; public sealed record M(R<int> A, R<string> B);",
            "new M(new Ok<int>(3), new No<string>(\"a\"))"
        ),
        new(
            "StructBehindInterface",
            "public interface I; public readonly record struct P(int X) : I; public sealed record M(I Shape, List<I> All);",
            "new M(new P(3), [new P(4)])"
        ),
        new(
            "StructWithConstructor",
            "public readonly struct M { [JsonConstructor] public M(int a, int b) { A = b; B = a; } public int A { get; } public int B { get; } }",
            "new M(3, 4)"
        ),
        new(
            "StructWithDefaults",
            "public readonly record struct P(int X, int Y = 5, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] int Z = 6)"
                + "{ public HashSet<string> Tags { get; init; } = new(StringComparer.OrdinalIgnoreCase); public List<int> All { get; } = Helper.None; }"
                + "public sealed record M(P A, int Shared);",
            "new M(new P(1, 0, 0) { Tags = [\"a\"] }, 0)"
        ),
        new(
            "FieldKeyword",
            "public sealed class M { public string A { get; init => field = value.Trim(); } = \"\"; public string B => field ??= A + \"!\"; }",
            "new M { A = \" a \" }"
        ),
        new("FieldThatDoubles", "public sealed class M { public int A { get; init => field = 2 * value; } }", "new M { A = 3 }")
        {
            Refusal = "M.A",
        },
        new(
            "ConstructorThatAdds",
            "public sealed class M { public M(List<int> lines) { lines.Add(9); Lines = lines; } public List<int> Lines { get; set; } }",
            "new M([1])"
        ),
        new(
            "ConstructorThatChecks",
            "public sealed class M { public M(int count) { ArgumentOutOfRangeException.ThrowIfZero(count); Count = count; } public int Count { get; set; } }",
            "new M(1) { Count = 0 }"
        )
        {
            Refusal = "count",
        },
        new(
            "RecordThatChecks",
            "public sealed record M(int Count) { public int Count { get; init; } = Count > 0 ? Count : throw new ArgumentException(nameof(Count)); }",
            "new M(1) with { Count = 0 }"
        )
        {
            Refusal = "Count",
        },
        new(
            "RecordThatAdds",
            "public sealed record M(List<int> All) { public List<int> All { get; init; } = Add(All); private static List<int> Add(List<int> all) { all.Add(9); return all; } }",
            "new M([1])"
        ),
        new(
            "ChargesForIgnoredField",
            "public sealed class W { public int Cents { get; set; } = 100; public int Charge() => Cents -= 10; } public sealed record M(W Wallet) { [JsonIgnore] public int[] Left { get; } = [Wallet.Charge()]; }",
            "new M(new())"
        )
        {
            Refusal = ".Wallet.Cents",
        },
        new(
            "ConstructorThatReverses",
            "public sealed class M { public M(int[] all, byte[] raw) { Array.Reverse(all); Array.Reverse(raw); (All, Raw) = (all, raw); } public int[] All { get; } public byte[] Raw { get; } }",
            "new M([1, 2], [3, 4])"
        ),
        new(
            "ChecksBesideList",
            "public sealed record M(int Count, List<int> All) { public int Count { get; init; } = Count > 0 ? Count : throw new ArgumentException(nameof(Count)); public int More { get; init; } }",
            "new M(1, [2]) with { Count = 0 }"
        )
        {
            Refusal = "Count",
        },
        new(
            "ChecksBesideMember",
            "public sealed record M(int Count) { public int Count { get; init; } = Count > 0 ? Count : throw new ArgumentException(nameof(Count)); public int More { get; init; } = 7; }",
            "new M(1) with { Count = 0 }"
        )
        {
            Refusal = "Count",
        },
        new(
            "ChecksItsList",
            "public sealed class M { public M(List<int> all) => All = all is [] ? throw new ArgumentException(\"no items\") : all; public List<int> All { get; } public M Empty() { All.Clear(); return this; } }",
            "new M([1]).Empty()"
        )
        {
            Refusal = "no items",
        },
        new(
            "ChecksAReference",
            "public sealed class W { public int N { get; set; } } public sealed class M { public M(List<W> all, W main) { All = all; Main = all.Contains(main) ? main : throw new ArgumentException(\"no item\"); }"
                + "public List<W> All { get; } public W Main { get; } public static M Of(W one) => new([one], one); }",
            "M.Of(new())"
        )
        {
            Refusal = "no item",
        },
        new(
            "RecordThatCharges",
            "public sealed class W { public int Cents { get; set; } = 100; public int Charge() => Cents -= 10; } public sealed record M(W Wallet) { public int Fee { get; } = Wallet.Charge(); }",
            "new M(new())"
        ),
        new(
            "CountsItsList",
            "public readonly struct P { [JsonConstructor] public P(int a) { A = a; Twice = 2 * a; } public int A { get; } [JsonIgnore] public int Twice { get; } }"
                + "public sealed record M(List<int> All, P One) { [JsonIgnore] public int Count { get; } = All.Count + 1; public override string ToString() => $\"{Count} {One.Twice}\"; }",
            "new M([1], new(3))"
        )
        {
            Shown = "2 6",
        },
        new(
            "OmittedAndReplaced",
            "public sealed record M(string? Note) { [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] public string? Note { get; init; } = Note ?? \"none\"; }",
            "new M(\"a\") with { Note = null }"
        ),
        new(
            "ChecksAndRemedy",
            "public sealed class M { [JsonConstructor] private M() { } public M(int count) { ArgumentOutOfRangeException.ThrowIfZero(count); Count = count; } public int Count { get; set; } }",
            "new M(1) { Count = 0 }"
        ),
        new(
            "QuotedNumbers",
            "[JsonNumberHandling(JsonNumberHandling.WriteAsString)] public sealed record P(List<int> All); public sealed record M([property: JsonNumberHandling(JsonNumberHandling.WriteAsString)] long A, P B);",
            "new M(5, new([6]))"
        ),
        new(
            "OverrideBesideBase",
            "public class B { public virtual int X { get; set; } = 1; } public sealed class M : B { public override int X { get; set; } public M Up() { base.X = 4; return this; } }",
            "new M { X = 2 }.Up()"
        )
        {
            Refusal = ".X has a second value in B",
        },
        new(
            "OverrideOfUnusedBase",
            "public class B { public virtual int X { get; set; } = 1; } public sealed class M : B { public override int X { get; set; } }",
            "new M { X = 2 }"
        ),
        new(
            "GetterThatFilters",
            "public sealed class M { private readonly List<int> _all = []; public IEnumerable<int> All => _all.Where(one => one > 0); public M Add() { _all.AddRange([3, -1]); return this; } }",
            "new M().Add()"
        )
        {
            Refusal = "mark _all with [JsonInclude, JsonPropertyName(\"All\")] and All with [JsonIgnore]",
        },
        new(
            "FilterAndRemedy",
            "public sealed class M { [JsonInclude, JsonPropertyName(\"All\")] private readonly List<int> _all = []; [JsonIgnore] public IEnumerable<int> All => _all.Where(one => one > 0); public M Add() { _all.AddRange([3, -1]); return this; } }",
            "new M().Add()"
        ),
        new(
            "ConstructorThatScales",
            "public sealed class M(int size) { private readonly int _size = 2 * size; public int Size => _size; }",
            "new M(3)"
        )
        {
            Refusal = "M.Size",
        },
        new(
            "LambdaInTwoConstructors",
            "public sealed class M { public M() { } internal M(int n) => All.UnionWith([n, n + 1]);"
                + "public SortedSet<int> All { get; } = new(Comparer<int>.Create((a, b) => b.CompareTo(a))); }",
            "new M(1)"
        ),
        new(
            "OtherLambdaInEachConstructor",
            "public sealed class M { public M() => All = new(Comparer<int>.Create((a, b) => a.CompareTo(b)));"
                + "internal M(int n) => All = new(Comparer<int>.Create((a, b) => b.CompareTo(a))) { n }; public SortedSet<int> All { get; } }",
            "new M(1)"
        )
        {
            Refusal = "comparer",
        },
        new(
            "WithoutConstructor",
            "public sealed class M(decimal euros) { [JsonInclude] private readonly long _cents = (long)(100 * euros); [JsonIgnore] private string? _text; public List<int> All { get; } = [1]; }",
            "new M(5.95m)"
        ),
        new(
            "LockWithoutConstructor",
            "public sealed class M(int seed) { [NoData] private readonly object _gate = new(); public int N { get; } = seed; }",
            "new M(3)"
        )
        {
            Refusal = "M._gate needs its initial value",
        },
        new(
            "ViewWithoutConstructor",
            "public sealed class M { private readonly List<int> _all = []; public M(int seed) { All = _all.AsReadOnly(); _all.Add(seed); } public IReadOnlyList<int> All { get; } }",
            "new M(3)"
        )
        {
            Refusal = "M.All needs its initial value",
        },
        new(
            "ComparerBesideArgument",
            "public sealed record P(int N) { public HashSet<string> Tags { get; init; } = new(StringComparer.OrdinalIgnoreCase); } public sealed record M(P A, P B);",
            "new M(new(1) { Tags = new(StringComparer.OrdinalIgnoreCase) { \"a\" } }, new(2) { Tags = [\"b\"] })"
        ),
        new(
            "OwnComparerBesideList",
            "public sealed class M(List<int> all) { public List<int> All { get; } = all; public Dictionary<string, int> Tags { get; } = new(new AnyCase()); }",
            "new M([1]) { Tags = { [\"a\"] = 1 } }"
        ),
        new(
            "ComparerFromArgument",
            "public sealed class P(bool any) { public bool Any { get; } = any; public HashSet<string> Tags { get; } = new(any ? StringComparer.OrdinalIgnoreCase : null); } public sealed record M(P A, P B);",
            "new M(new(true) { Tags = { \"a\" } }, new(false) { Tags = { \"b\" } })"
        ),
        new(
            "CopyOfIgnoredList",
            "public sealed class M { [NoData] private readonly List<Action> _events = []; public int N { get; set; } public IReadOnlyList<int> Ids => [.. _events.Select(_ => 1)]; public M Raise() { _events.Add(() => { }); return this; } }",
            "new M { N = 3 }.Raise()"
        ),
        new(
            "CopyingGetter",
            "public sealed class M(string id) { private readonly string _id = id; private readonly List<int> _all = []; public string Id => _id; public IEnumerable<int> All => _all.ToArray(); public M Add() { _all.Add(3); return this; } }",
            "new M(\"a\").Add()"
        ),
        new(
            "OwnerFromConstructor",
            "public sealed class L { [JsonIgnore] [field: NoData] public M? Owner { get; set; } } public sealed class M { public M(List<L> all) { All = all; all.ForEach(one => one.Owner = this); } public List<L> All { get; } public HashSet<int> Ids { get; } = []; public override string ToString() => $\"{All[0].Owner == this}\"; }",
            "new M([new()])"
        )
        {
            Shown = "True",
        },
        new(
            "OmittedBesideArgument",
            "public sealed record P(int A) { [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public int B { get; init; } = A; } public sealed record M(P One, P Two);",
            "new M(new(0), new(5) { B = 0 })"
        ),
        new(
            "ManyArguments",
            "public sealed record M(int A, long? B, decimal C, Guid D, string? E, bool F, double G, DateOnly H, int[] I, (int, string) J, int K = 4) { [JsonIgnore] public int Sum { get; } = A + K; }",
            "new M(1, null, 2.50m, Guid.Empty, null, true, 0.5, default, [1], (1, \"a\"), 0)"
        ),
        new(
            "OneWayArguments",
            "public sealed record M(int A, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWriting)] [field: NoData] string? Secret = null, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenReading)] [field: NoData] bool IsAdmin = false);",
            "new M(1, \"a\", true)"
        ),
        new(
            "ExtensionDataBesideArgument",
            "public sealed record M(int A) { [JsonExtensionData] [field: NoData] public Dictionary<string, System.Text.Json.JsonElement> More { get; init; } = []; public override string ToString() => $\"{More.Count}\"; }",
            "new M(1) { More = { [\"B\"] = System.Text.Json.JsonElement.Parse(\"2\") } }"
        )
        {
            Shown = "1",
        },
        new(
            "OverriddenByGetter",
            "public class B { public virtual string Kind { get; } = \"a\"; } public sealed class M : B { public int N { get; set; } public override string Kind => \"b\"; }",
            "new M { N = 3 }"
        ),
        new(
            "CheckedSince",
            "public sealed class M { private M(int balance) => Balance = balance > 0 ? balance : throw new ArgumentException(\"empty\"); public int Balance { get; private set; } public List<int> Paid { get; } = []; public static M Emptied() => new(1) { Balance = 0, Paid = { 1 } }; }",
            "M.Emptied()"
        ),
        new(
            "SetterThatCopies",
            "public sealed class M { private List<int> _all = [9]; public List<int> All { get => _all; set => _all = [.. value]; } }",
            "new M { All = [1] }"
        ),
        new(
            "RequiredAndOmitted",
            "public sealed class M { [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] public required string? Note { get; init; } }",
            "new M { Note = null }"
        ),
        new(
            "OmittedBehindGetter",
            "public sealed class M { [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] private string? _text = null; public string? Note => _text; }",
            "new M()"
        ),
        new(
            "OmittedByTheClass",
            "[JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public sealed class M { public int A { get; set; } = 3; public string? B { get; set; } = \"b\"; }",
            "new M { A = 0, B = null }"
        ),
        new(
            "SkippedByTheClass",
            "[JsonIgnore(Condition = JsonIgnoreCondition.WhenWriting)] public sealed class M { [field: NoData] public string Secret { get; set; } = \"a\";"
                + "[JsonIgnore(Condition = JsonIgnoreCondition.Never)] public int N { get; set; } }",
            "new M { Secret = \"b\", N = 3 }"
        ),
        new(
            "UnreadByTheClass",
            "[JsonIgnore(Condition = JsonIgnoreCondition.WhenReading)] public sealed class M { [field: NoData] public bool IsAdmin { get; set; }"
                + "[JsonIgnore(Condition = JsonIgnoreCondition.Never)] public int N { get; set; } }",
            "new M { IsAdmin = true, N = 3 }"
        ),
        new(
            "WithAlias",
            "public sealed record M(string Id, int Total) { public string Key => Id; public int Amount => Total; }",
            "new M(\"a\", 3)"
        ),
        new(
            "NestedComparers",
            "public sealed record M(Dictionary<string, List<HashSet<string>>> All, SortedDictionary<string, int> Sorted, ImmutableDictionary<string, int> Fixed);",
            "new M(new(StringComparer.OrdinalIgnoreCase) { [\"a\"] = [[\"b\"]] }, new(StringComparer.Ordinal) { [\"a\"] = 1, [\"B\"] = 2 }, ImmutableDictionary.Create<string, int>(StringComparer.OrdinalIgnoreCase).Add(\"a\", 1))"
        ),
        new(
            "DeepComparer",
            "public sealed record M(List<List<HashSet<string>>> All);",
            "new M([[new(StringComparer.OrdinalIgnoreCase) { \"b\" }]])"
        )
        {
            Refusal = ".All",
        },
        new(
            "MixedComparers",
            "public sealed record M(List<HashSet<string>> All);",
            "new M([[\"a\"], new(StringComparer.OrdinalIgnoreCase) { \"b\" }])"
        )
        {
            Refusal = ".All",
        },
        new(
            "ComparerInQueue",
            "public sealed record M(Queue<(int, HashSet<string>)> All);",
            "new M(new([(1, new(StringComparer.OrdinalIgnoreCase) { \"b\" })]))"
        )
        {
            Refusal = "comparer",
        },
        new(
            "NestedStacks",
            "public sealed record M(Dictionary<int, Stack<int>> All, Stack<Stack<int>> Deep, IEnumerable<int> Shown);",
            "new M(new() { [1] = new([1, 2]) }, new([new([1, 2]), new([3])]), new Stack<int>([1, 2]))"
        ),
        new(
            "InlineArray",
            "[System.Runtime.CompilerServices.InlineArray(2)] public struct B { public int Item; } public sealed record M(B Buffer);",
            "new M(default)"
        )
        {
            Refusal = "B is a buffer",
        },
        new(
            "HashWithoutConstructor",
            "public sealed class M(string raw, int cut) { [JsonIgnore] private readonly int _hash = 1 + raw.Length - cut; public string Text { get; } = raw[cut..];"
                + "public override bool Equals(object? other) => other is M same && same.Text == Text; public override int GetHashCode() => _hash; }",
            "new M(\"abc\", 1)"
        )
        {
            Refusal = "._hash may be its hash code",
        },
        new("UnionOfNumbers", "public union U(int, long); public sealed record M(U One);", "new M(new(5))")
        {
            Refusal = "wrap Int32 in a record",
        },
        new("UnionOfTexts", "public union U(Guid, string); public sealed record M(U One);", "new M(new(\"a\"))")
        {
            Refusal = "wrap Guid in a record",
        },
        new("UnionWithNaN", "public union U(string, double); public sealed record M(U One);", "new M(new(double.NaN))")
        {
            Refusal = "wrap the case Double in a record",
        },
        new(
            "UnionWithComparer",
            "public union U(HashSet<string>, int); public sealed record M(U One);",
            "new M(new(new HashSet<string>(StringComparer.OrdinalIgnoreCase)))"
        )
        {
            Refusal = "wrap the case HashSet<String> in a record",
        },
        new(
            "UnionWithRemedies",
            "public sealed record W(int N, Guid G, double D, HashSet<string> Tags); public union U(W, long, string); public sealed record M(U A, U B, U C);",
            "new M(new(new W(5, Guid.Empty, double.NaN, new(StringComparer.OrdinalIgnoreCase))), new(5L), new(\"a\"))"
        ),
        new(
            "UnionOfHierarchy",
            "public closed record B; public sealed record A(int X) : B; public union U(B, string, List<int>); public sealed record M(U One, U Two, U? Three);",
            "new M(new(new A(3)), new(new List<int> { 1 }), null)"
        ),
    ];

    /// <summary>Types that a later build has changed.</summary>
    public static Example[] Changed { get; } =
    [
        new("StructGainsDefault", "public readonly record struct M(int A‹¦, string B = \"EUR\"›);", "new M(3)")
        {
            Shown = "M { A = 3, B = EUR }",
        },
        new(
            "StructGainsInitializer",
            "public record struct M(int A) { ‹¦public int B { get; init; } = 7; public IReadOnlyList<int> C { get; init; } = new[] { 1 };› }",
            "new M(3)"
        )
        {
            Shown = "M { A = 3, B = 7, C = System.Int32[] }",
        },
        new(
            "GainsArgumentWithFallback",
            "public sealed record M(int A‹¦, string? B = null›) { ‹¦public string B { get; } = B ?? \"none\";› }",
            "new M(3)"
        )
        {
            Shown = "M { A = 3, B = none }",
        },
        new(
            "StructGainsArgumentWithFallback",
            "public readonly record struct M(int A‹¦, string? B = null›) { ‹¦public string B { get; } = B ?? \"none\";› }",
            "new M(3)"
        )
        {
            Shown = "M { A = 3, B = none }",
        },
        new("GainsArgumentWithoutDefault", "public sealed record M(int A‹¦, string Note›);", "new M(3‹¦, \"\"›)") { Refusal = "Note" },
        new(
            "GainsRequiredMember",
            "public sealed class M { public int A { get; init; } ‹¦public required string Note { get; init; }› }",
            "new M { A = 3 ‹¦, Note = \"\"› }"
        )
        {
            Refusal = "Note",
        },
        new(
            "GainsMemberBesideLargeCharge",
            "public sealed class W { public int Cents { get; set; } = 100; } public sealed record M(List<W> All) { public int Left { get; } = All[^1].Cents -= 10; ‹¦public int B { get; } = 7; public override string ToString() => $\"{All[^1].Cents} {Left} {B}\";› }",
            "new M([.. Enumerable.Range(0, 1_001).Select(_ => new W())])"
        )
        {
            Shown = "90 90 7",
        },
        new(
            "RecordGainsInitializer",
            "public sealed record M(int A) { ‹public string Old { get; init; } = \"a\";¦public int B { get; init; } = 7;› }",
            "new M(3)"
        )
        {
            Shown = "M { A = 3, B = 7 }",
        },
        new(
            "GainsMemberWithoutConstructor",
            "public sealed class M(int seed) { public int A { get; } = seed; ‹¦public int B { get; } = 7;› }",
            "new M(3)"
        )
        {
            Refusal = "give M one without parameters",
        },
        new(
            "ConstructorLosesView",
            "public sealed class M { private readonly List<int> _all = []; public M() { ‹All = _all.AsReadOnly();¦› } public IReadOnlyList<int> All { get; } = []; public M Add() { _all.Add(3); return this; } }",
            "new M().Add()"
        )
        {
            Refusal = "make that view in each constructor, or write All => _all",
        },
        new(
            "ConstructorKeepsView",
            "public sealed class M { private readonly List<int> _all = []; public M() { All = _all.AsReadOnly(); } public IReadOnlyList<int> All { get; } public M Add() { _all.Add(3); return this; } ‹¦public override string ToString() => $\"{All[0]}\";› }",
            "new M().Add()"
        )
        {
            Shown = "3",
        },
        new(
            "ViewBecomesGetter",
            "public sealed class M { private readonly List<int> _all = []; ‹public M() { All = _all.AsReadOnly(); } public IReadOnlyList<int> All { get; }¦public IReadOnlyList<int> All => _all; public override string ToString() => $\"{All[0]}\";› public M Add() { _all.Add(3); return this; } }",
            "new M().Add()"
        )
        {
            Shown = "3",
        },
        new(
            "GainsMemberAndConstructor",
            "public sealed class M(int seed) { public int A { get; } = seed; ‹¦public int B { get; } = 7; private M() : this(0) { } public override string ToString() => $\"{A} {B}\";› }",
            "new M(3)"
        )
        {
            Shown = "3 7",
        },
        new("GainsMemberBesideGetter", "public sealed record M(int A‹¦, int B = 0›) { public int Twice => 2 * A; }", "new M(3)")
        {
            Shown = "M { A = 3, B = 0, Twice = 6 }",
        },
        new(
            "GainsSetBesideArgument",
            "public sealed class M(int a) { public int A { get; } = a; ‹¦public HashSet<string> Tags { get; } = new(StringComparer.OrdinalIgnoreCase) { \"a\" }; public override string ToString() => $\"{A} {Tags.Contains(\"A\")}\";› }",
            "new M(3)"
        )
        {
            Shown = "3 True",
        },
        new(
            "GainsTextBesideCharge",
            "public sealed class W { public int Cents { get; set; } = 100; public int Charge() => Cents -= 10; } public sealed record M(W Wallet) { public int Left { get; } = Wallet.Charge(); ‹¦public override string ToString() => $\"{Wallet.Cents} {Left}\";› }",
            "new M(new())"
        )
        {
            Shown = "90 90",
        },
        new(
            "GainsMemberBesideCharge",
            "public sealed class W { public int Cents { get; set; } = 100; public int Charge() => Cents -= 10; } public sealed record M(W Wallet) { public int Left { get; } = Wallet.Charge(); ‹¦public int B { get; } = 7; public override string ToString() => $\"{Wallet.Cents} {Left} {B}\";› }",
            "new M(new())"
        )
        {
            Shown = "90 90 7",
        },
        new(
            "OmittedEnumMoved",
            "public enum S { ‹¦Draft,› New, Paid } public sealed record M([property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] S A, int N) { [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public S B { get; init; } ‹¦public S C { get; init; }› }",
            "new M(S.New, 1)"
        )
        {
            Shown = "M { A = New, N = 1, B = New, C = Draft }",
        },
        new("RenamedBesideArgument", "public sealed record M(int A) { public Guid ‹Old¦New› { get; init; } = Guid.NewGuid(); }", "new M(3)")
        {
            Refusal = "M.Old",
        },
        new(
            "RenamedInStruct",
            "public readonly record struct P(int ‹Old¦New›); public sealed record M(Dictionary<int, P?[]> All);",
            "new M(new() { [1] = [new P(3)] })"
        )
        {
            Refusal = "P.Old",
        },
        new("RenamedWithAlias", "public sealed record M(int ‹Amount¦Total›) { ‹¦public int Amount => Total;› }", "new M(250)")
        {
            Refusal = "mark Total with [JsonPropertyName(\"Amount\")], and Amount with [JsonIgnore]",
        },
        new(
            "RenamedWithAliasAndRemedy",
            "public sealed record M(‹int Amount¦[property: JsonPropertyName(\"Amount\")] int Total›) { ‹¦[JsonIgnore] public int Amount => Total;› }",
            "new M(250)"
        )
        {
            Shown = "M { Total = 250, Amount = 250 }",
        },
        new(
            "RenamedInGeneric",
            "public sealed record P(int X); public sealed record E<T>(T ‹Body¦Content›); public sealed record M(E<P> One);",
            "new M(new(new(3)))"
        )
        {
            Refusal = "E.Body",
        },
        new(
            "RenamedInBase",
            "public abstract class B { public int ‹Old¦New› { get; protected set; } = 0; } public sealed class A : B { public A Up() { ‹Old¦New›++; return this; } } public sealed record M(B One);",
            "new M(new A().Up())"
        )
        {
            Refusal = "A.Old",
        },
        new(
            "RenamedField",
            "public sealed class M(int ‹cents¦balance›) { [JsonInclude] private readonly int ‹_cents = cents¦_balance = balance›; }",
            "new M(595)"
        )
        {
            Refusal = "M._cents",
        },
        new(
            "IncludedBesideSum",
            "public sealed record M(int A) { ‹public int Next => 1;¦[JsonInclude] private int _edits = 0; public int Next => _edits + 1;› }",
            "new M(3)"
        )
        {
            Shown = "M { A = 3, Next = 1 }",
        },
        new(
            "FlagsMoved",
            "[Flags] public enum F : byte { None, ‹Read = 1, Write = 2¦Admin = 1, Read = 2, Write = 128› } public closed record B; public sealed record A((F, int) Pair, F? One) : B; public sealed record M(B Case);",
            "new M(new A((F.Read | F.Write, 1), F.Write))"
        )
        {
            Shown = "M { Case = A { Pair = (Read, Write, 1), One = Write } }",
        },
        new("ListToSet", "public sealed record M(‹List¦HashSet›<int> All);", "new M([1, 2, 1])") { Refusal = "M.All has items" },
        new(
            "DistinctListToSet",
            "public sealed record M(‹List¦HashSet›<int> All, List<int> Twice) { ‹¦public override string ToString() => $\"{All.Count}\";› }",
            "new M([1, 2], [3, 3])"
        )
        {
            Shown = "2",
        },
        new("ListToReadOnlySet", "public sealed record M(‹List¦IReadOnlySet›<int> All);", "new M(new ‹List¦HashSet›<int> { 1, 1 })")
        {
            Refusal = "M.All has items",
        },
        new(
            "ListToImmutableSet",
            "public sealed class M { public System.Collections.Immutable.Immutable‹List¦SortedSet›<int> All { get; init; } = []; }",
            "new M { All = [1, 1] }"
        )
        {
            Refusal = "M.All has items",
        },
        new("FilledListToSet", "public sealed class M { public ‹List¦HashSet›<int> All { get; } = []; }", "new M { All = { 1, 1 } }")
        {
            Refusal = "M.All has items",
        },
        new(
            "InnerListToSet",
            "public sealed record P(int X); public sealed record M(Dictionary<string, ‹List¦HashSet›<P>> All);",
            "new M(new() { [\"a\"] = [new(1), new(2)], [\"b\"] = [new(1), new(1)] })"
        )
        {
            Refusal = "M.All has items",
        },
        new(
            "SharedItemsToSet",
            "public sealed record P(int X); public sealed record M(‹List¦HashSet›<P> All);",
            "new M([.. System.Linq.Enumerable.Repeat(new P(1), 2)])"
        )
        {
            Refusal = "M.All has items",
        },
        new(
            "ItemsGainEquality",
            "public sealed ‹class¦record› P { public int X { get; init; } } public sealed record M(HashSet<P> All);",
            "new M([new() { X = 1 }, new() { X = 1 }])"
        )
        {
            Refusal = "M.All has items",
        },
        new(
            "FilledKeysIgnoreCase",
            "public sealed class M { public Dictionary<string, int> All { get; } = new(‹¦StringComparer.OrdinalIgnoreCase›); ‹¦public override string ToString() => $\"{All.Count}\";› }",
            "new M { All = { [\"a\"] = 1, [\"A\"] = 2 } }"
        )
        {
            Refusal = "M.All has items",
            Shown = "2",
        },
        new(
            "FilledDistinctKeysIgnoreCase",
            "public sealed class M { public Dictionary<string, int> All { get; } = new(‹¦StringComparer.OrdinalIgnoreCase›); ‹¦public override string ToString() => $\"{All.Count}\";› }",
            "new M { All = { [\"a\"] = 1, [\"B\"] = 2 } }"
        )
        {
            Shown = "2",
        },
        new(
            "PrivateKeysIgnoreCase",
            "public sealed class M(int id) { private readonly Dictionary<string, int> _all = new(‹¦StringComparer.OrdinalIgnoreCase›); [JsonIgnore] private int? _n; public int Id { get; } = id; public IReadOnlyDictionary<string, int> All => _all; public M Add(string key) { _all[key] = _n ??= 1; return this; } }",
            "new M(1).Add(\"a\").Add(\"A\")"
        )
        {
            Refusal = "has items",
        },
        new(
            "SettableKeysIgnoreCase",
            "public sealed class M { public Dictionary<string, int> All { get; set; } = new(‹¦StringComparer.OrdinalIgnoreCase›); ‹¦public override string ToString() => $\"{All.Count}\";› }",
            "new M { All = { [\"a\"] = 1, [\"A\"] = 2 } }"
        )
        {
            Shown = "2",
        },
        new("KeysToNumbers", "public sealed record M(Dictionary<‹string¦int›, int> All);", "new M(new() { ‹[\"1\"] = 1, [\"01\"] = 2¦› })")
        {
            Refusal = "M.All has items",
        },
        new("LongToDouble", "public sealed record M(‹long¦double›?[] Ids);", "new M([1, 9007199254740993])")
        {
            Refusal = "M.Ids has a number",
        },
        new(
            "QuotedLongToDouble",
            "public sealed record M([property: JsonNumberHandling(JsonNumberHandling.WriteAsString)] ‹long¦double› Id);",
            "new M(-9007199254740993)"
        )
        {
            Refusal = "M.Id has a number",
        },
        new("LongKeyToDouble", "public sealed record M(Dictionary<‹long¦double›, int> All);", "new M(new() { [9007199254740993] = 1 })")
        {
            Refusal = "M.All has a number",
        },
        new("IntToFloat", "public sealed record M(‹int¦float› Id);", "new M(16777217)") { Refusal = "M.Id has a number" },
        new("LargeDoubleToFloat", "public sealed record M(‹double¦float› Size);", "new M(‹1e300¦0›)") { Refusal = "M.Size has a number" },
        new(
            "HeldNumbers",
            "public sealed record M(‹long¦double› A, ‹decimal¦double› B, double C, float D, double E) { ‹¦public override string ToString() => FormattableString.Invariant($\"{A:F0} {B} {C} {D:F0} {E}\");› }",
            "new M(1L << 62, 19.90‹m¦›, 0.1 + 0.2, 123456792f, double.NaN)"
        )
        {
            Shown = "4611686018427387904 19.9 0.30000000000000004 123456792 NaN",
        },
        new("CaseToDouble", "public union U(‹long¦double›, string); public sealed record M(U Id);", "new M(9007199254740993)")
        {
            Refusal = "M.Id has a number",
        },
        new(
            "TextBesideDouble",
            "public union U(double, string); public sealed record M(U Id‹¦, int N = 0›) { ‹¦public override string ToString() => $\"{Id.Value}\";› }",
            "new M(\"9007199254740993\")"
        )
        {
            Shown = "9007199254740993",
        },
        new("ArrayToMemory", "public sealed record M(‹int[]¦Memory<float>› All);", "new M(‹[16777217]¦default›)")
        {
            Refusal = "M.All has a number",
        },
        new(
            "ConstructorMakesSet",
            "‹public sealed record M(List<string> All);¦public sealed class M(IEnumerable<string> all) { private readonly HashSet<string> _all = new(all); public IEnumerable<string> All => _all; }›",
            "new M([\"a\", \"a\"])"
        )
        {
            Refusal = "has items",
        },
        new(
            "SetterMakesSet",
            "public sealed class M { ‹public List<string> All { get; set; } = [];¦private HashSet<string> _all = []; public HashSet<string> All { get => _all; set => _all = new(value, StringComparer.OrdinalIgnoreCase); } public override string ToString() => $\"{All.Count}\";› }",
            "new M { All = [\"a\", \"A\"] }"
        )
        {
            Refusal = "has items",
            Shown = "2",
        },
        new(
            "ExtensionDataIgnoresCase",
            "public sealed class M { [JsonExtensionData] public Dictionary<string, System.Text.Json.JsonElement> All { get; set; } = new(‹¦StringComparer.OrdinalIgnoreCase›); }",
            "new M { All = { [\"a\"] = System.Text.Json.JsonElement.Parse(\"1\"), [\"A\"] = System.Text.Json.JsonElement.Parse(\"2\") } }"
        )
        {
            Refusal = "M.All has items",
        },
        new("FlagDropped", "[Flags] public enum F { Read = 1, ‹Write¦Admin› = 2 } public sealed record M(F Rights);", "new M((F)3)")
        {
            Refusal = "F.Write",
        },
    ];

    /// <summary>A part of each refusal; null if it must arrive.</summary>
    public string? Refusal { get; init; }

    /// <summary>Its text in the later build. With a <see cref="Refusal"/>, each entrance may have either result.</summary>
    public string? Shown { get; init; }

    public IEnumerable<Passage> Passages => Enum.GetValues<Entrance>().Select(entrance => new Passage(Case, 0, "", entrance));

    public string Write(bool isLater = false) =>
        $$"""
            namespace Generated.Of{{Case}};
            {{Edit().Replace(Declarations, isLater ? "${new}" : "${old}")}}
            public static class {{Case}}
            {
                public static M Make(int n, string s) => {{Edit().Replace(Make, isLater ? "${new}" : "${old}")}};
                public static (string, Func<object?>)[] Probe(M v, int n, string s) => [{{(
                Shown is null ? "" : "(\"text\", () => v.ToString())"
            )}}];
            }
            """;

    [GeneratedRegex("‹(?<old>.*?)¦(?<new>.*?)›", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Edit();
}
