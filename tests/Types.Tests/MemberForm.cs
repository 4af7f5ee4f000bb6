namespace Wetware.Types.Tests;

/// <summary>A way to declare a member.</summary>
/// <remarks>
/// In the templates, <c>@</c> is its type, and <c>$</c> its value. <c>P#</c> is its property, and <c>_p#</c> a field named after that.
/// <c>_other#</c> is a field with another name. The id <c>#</c> is in each of these names, so a message that has it names the member.
/// Text between guillemets is the remedy that a refusal asks for. So is <c>[JsonIgnore]</c> beside each <c>[NoData]</c>.
/// </remarks>
/// <param name="Name">What it is.</param>
/// <param name="Declaration">Its C#.</param>
/// <param name="Assignment">The statement that gives it its value.</param>
/// <param name="Probe">What code outside the class can learn about it, from the object <c>v</c>.</param>
internal sealed record MemberForm(string Name, string Declaration, string Assignment, string Probe = "v.P#")
{
    private const string Ignore = "[JsonIgnore] ";
    private const string Ignored = "«[JsonIgnore] »";
    private const string Included = "«[JsonInclude] »";
    private const string Moved = "«[JsonInclude, JsonPropertyName(\"P#\")] »";

    public static MemberForm Automatic { get; } = new("auto", "public @ P# { get; set; } = default!;", "P# = $;");

    public static MemberForm OverField { get; } = new("over a field", "private @ _p# = default!; public @ P# => _p#;", "_p# = $;");

    public static MemberForm OverOtherField { get; } =
        new("over another field", $"{Moved}private @ _other# = default!; {Ignored}public @ P# => _other#;", "_other# = $;");

    public static MemberForm[] All { get; } =
    [
        Automatic,
        OverField,
        OverOtherField,
        new("private setter", "public @ P# { get; private set; } = default!;", "P# = $;"),
        new("public field", "public @ P# = default!;", "P# = $;"),
        new("renamed", "[JsonPropertyName(\"json#\")] public @ P# { get; set; } = default!;", "P# = $;"),
        new("init", "public @ P# { get; init; } = default!;", "P# = $;") { NeedsConstructor = true },
        new("get-only", "public @ P# { get; }", "P# = $;") { NeedsConstructor = true },
        new("read-only field", "public readonly @ P#;", "P# = $;") { NeedsConstructor = true },
        new("over a read-only field", "private readonly @ _p#; public @ P# => _p#;", "_p# = $;") { NeedsConstructor = true },
        new("negated by the constructor", "public @ P# { get; init; }", "P# = -($);") { NeedsConstructor = true, Only = ValueForm.Number },
        new("trimmed by the constructor", "public @ P# { get; }", "P# = ($).Trim();") { NeedsConstructor = true, Only = ValueForm.Text },
        new(
            "derived by the constructor",
            Included + "private readonly int _other#; public @ P# { get; } public int Size#() => _other#;",
            "P# = $; _other# = P#.Length;",
            "(v.P#, v.Size#())"
        )
        {
            NeedsConstructor = true,
            Only = ValueForm.Text,
        },
        new("accessors", "private @ _p# = default!; public @ P# { get => _p#; set => _p# = value; }", "P# = $;"),
        new(
            "accessors over another field",
            Included + "private @ _other# = default!; public @ P# { get => _other#; set => _other# = value; }",
            "P# = $;"
        ),
        new("field keyword", "public @ P# { get => field; set => field = value; } = default!;", "P# = $;"),
        new(
            "scaled",
            "private int _p#; public int P# { get => _p# / 2; set => _p# = 2 * value; } public int Raw#(int k) => _p# + k;",
            "_p# = $;",
            "v.Raw#(0)"
        )
        {
            Only = ValueForm.Number,
            IsWhole = false,
        },
        new(
            "masked",
            "private string _p# = \"\"; public string P# { get => \"***\"; set => _p# = value; } public bool Is#(string s) => _p# == s;",
            "P# = $;",
            "v.Is#(\"x\" + s)"
        )
        {
            Only = ValueForm.Text,
            IsWhole = false,
        },
        new(
            "masked without a setter",
            "private string _p# = \"\"; public string P# => _p#[..1]; public string Full#() => _p#;",
            "_p# = $;",
            "v.Full#()"
        )
        {
            Only = ValueForm.Text,
            IsWhole = false,
        },
        new(
            "defaulted",
            "private string? _p#; public string P# { get => _p# ?? \"none\"; set => _p# = value; }",
            "_p# = n % 2 == 0 ? null : $;"
        )
        {
            Only = ValueForm.Text,
            IsWhole = false,
        },
        new(
            "throwing",
            "private @ _p# = default!; public bool Has# { get; private set; } public @ P# => Has# ? _p# : throw new InvalidOperationException();",
            "if (n % 2 == 0) { _p# = $; Has# = true; }"
        ),
        new(
            "ignored and throwing",
            $"{Included}private @ _p# = default!; public bool Has# {{ get; private set; }} {Ignore}public @ P# => Has# ? _p# : throw new InvalidOperationException();",
            "_p# = $; Has# = true;"
        ),
        new(
            "counting setter",
            "private @ _p# = default!; public int Changes# { get; set; } public @ P# { get => _p#; set { _p# = value; Changes#++; } }",
            "P# = $;",
            "(v.P#, v.Changes#)"
        )
        {
            IsWhole = false,
        },
        new("private", Included + "private @ _other# = default!; public @ Get#(int k) => _other#;", "_other# = $;", "v.Get#(0)"),
        new(
            "private, named as a cache",
            Included + "private @ _cache# = default!; public @ Get#(int k) => _cache#;",
            "_cache# = $;",
            "v.Get#(0)"
        ),
        new("private object", "private object? _other#; public object? Get#(int k) => _other#;", "_other# = $;", "v.Get#(0)")
        {
            Only = ValueForm.Text,
            IsWhole = false,
        },
        new("private property", Included + "private @ P# { get; set; } = default!; public @ Get#(int k) => P#;", "P# = $;", "v.Get#(0)"),
        new("converted getter", Included + "private int _other#; public decimal P# => _other# / 100m;", "_other# = $;")
        {
            Only = ValueForm.Number,
        },
        new("computed", "public int P# { get; set; } public long Twice# => 2L * P#;", "P# = $;", "v.Twice#") { Only = ValueForm.Number },
        new(
            "cached",
            "[NoData] private long? _other#; public int P# { get; set; } public long Twice# => _other# ??= 2L * P#;",
            "P# = $; if (n % 2 == 0) { _ = Twice#; }",
            "v.Twice#"
        )
        {
            Only = ValueForm.Number,
        },
        new(
            "cached and ignored",
            $"[NoData] private string? _upper#; public string P# {{ get; set; }} = \"\"; {Ignore}public string Upper# => _upper# ??= P#.ToUpperInvariant();",
            "P# = $; _ = Upper#;",
            "v.Upper#"
        )
        {
            Only = ValueForm.Text,
        },
        new(
            "unstorable cache",
            "[NoData] private readonly Dictionary<int, object> _cache# = []; public int P# { get; set; } public long Times#(int k) { _cache#.TryAdd(k, (long)k * P#); return (long)_cache#[k]; }",
            "P# = $; Times#(3);",
            "v.Times#(3)"
        )
        {
            Only = ValueForm.Number,
        },
        new(
            "scratch buffer",
            "[NoData] private readonly System.IO.MemoryStream _other# = new(); public int P# { get; set; } public int Low#(int k) { _other#.SetLength(0); _other#.WriteByte((byte)P#); return _other#.GetBuffer()[0]; }",
            "P# = $; Low#(0);",
            "v.Low#(0)"
        )
        {
            Only = ValueForm.Number,
        },
        new(
            "lazy",
            "[NoData] private readonly Lazy<int> _other# = new(() => 7); public int P# { get; set; } public int Sum# => P# + _other#.Value;",
            "P# = $;",
            "v.Sum#"
        )
        {
            Only = ValueForm.Number,
        },
        new(
            "locked",
            "[NoData] private readonly object _gate# = new(); public int P# { get; set; } public int Locked#(int k) { lock (_gate#) { return P#; } }",
            "P# = $;",
            "v.Locked#(0)"
        )
        {
            Only = ValueForm.Number,
        },
        new(
            "pending events",
            Included + "private readonly List<string> _other# = []; public int Raise#(string e) { _other#.Add(e); return _other#.Count; }",
            "if (n % 2 == 0) { Raise#($); }",
            "v.Raise#(s)"
        )
        {
            Only = ValueForm.Text,
        },
        new("creation time", Included + "private readonly long _other# = Stopwatch.GetTimestamp(); public int P# { get; set; }", "P# = $;")
        {
            Only = ValueForm.Number,
        },
        new("fresh id", "public Guid P# { get; } = Guid.NewGuid();", "") { Only = ValueForm.Number },
        new("constant", "public string P# { get; } = \"kind\";", "") { Only = ValueForm.Number },
        new(
            "omitted zero",
            "[JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public int P# { get; set; } = 3;",
            "P# = ($) % 2;"
        )
        {
            Only = ValueForm.Number,
        },
        new("ignored", $"{Ignore}[field: NoData] public @ Skip# {{ get; set; }} = default!;", "Skip# = $;", "0"),
        new("filled list", "public List<@> P# { get; } = [];", "P#.Add($);") { IsCollection = true },
        new("list with an initial item", "public List<int> P# { get; } = [9];", "P#.Add($);") { Only = ValueForm.Number },
        new("view", "private readonly List<@> _p# = []; public IReadOnlyList<@> P# => _p#.AsReadOnly();", "_p#.Add($);")
        {
            IsCollection = true,
        },
        new(
            "view of another field",
            $"{Moved}private readonly List<@> _other# = []; {Ignored}public IReadOnlyCollection<@> P# => _other#;",
            "_other#.Add($);"
        )
        {
            IsCollection = true,
        },
        new("lazy list", $"{Moved}private List<@>? _other#; {Ignored}public List<@> P# => _other# ??= [];", "P#.Add($);")
        {
            IsCollection = true,
        },
        new("copy", "private readonly List<@> _p# = []; public List<@> P# => [.. _p#];", "_p#.Add($);") { IsCollection = true },
        new(
            "filtered copy",
            "private readonly List<int> _p# = []; public IEnumerable<int> P# => _p#.Where(int.IsEvenInteger); public int Count#() => _p#.Count;",
            "_p#.Add($); _p#.Add(1);",
            "v.Count#()"
        )
        {
            Only = ValueForm.Number,
            IsWhole = false,
        },
        new("list in a helper", Ignored + "private readonly Helper _other# = new(); public List<int> P# => _other#.Items;", "P#.Add($);")
        {
            Only = ValueForm.Number,
        },
        new(
            "list in a Lazy",
            "[NoData] private readonly Lazy<List<int>> _other# = new(() => []); public List<int> P# => _other#.Value;",
            "P#.Add($);"
        )
        {
            Only = ValueForm.Number,
        },
        new(
            "view made by the constructor",
            "private readonly List<int> _p# = []; public IReadOnlyList<int> P# { get; } = [];",
            "P# = _p#.AsReadOnly(); _p#.Add($);"
        )
        {
            NeedsConstructor = true,
            InEachConstructor = "P# = _p#.AsReadOnly();",
            Only = ValueForm.Number,
            IsWhole = false,
        },
        new("explicit implementation", "public Explicit P# { get; set; } = new();", "((ISized)P#).Size = $;", "((ISized)v.P#).Size")
        {
            Only = ValueForm.Number,
        },
        new("observed list", "public Observed P# { get; set; } = new();", "P#.Items.Add($);", "v.P#.Add(1)")
        {
            Only = ValueForm.Number,
            IsWhole = false,
        },
        new(
            "shared initial list",
            "public List<int> P# { get; private set; } = Helper.None; public int Shared#() => Helper.None.Count;",
            "P# = [$];",
            "v.Shared#()"
        )
        {
            Only = ValueForm.Number,
        },
        new(
            "validating setter",
            "private int _p#; public int Max# { get; set; } public int P# { get => _p#; set => _p# = value <= Max# ? value : throw new ArgumentException(); }",
            "Max# = $; P# = $; Max# -= n % 2;"
        )
        {
            Only = ValueForm.Number,
            IsWhole = false,
        },
        new(
            "text of a builder",
            Ignored
                + "private readonly StringBuilder _other# = new(); public string P# { get => _other#.ToString(); set => _other#.Clear().Append(value); }",
            "P# = $;"
        )
        {
            Only = ValueForm.Text,
        },
        new(
            "stale cache",
            Included + "private int? _other#; public int P# { get; set; } public int First# => _other# ??= P#;",
            "_ = First#; P# = $;",
            "v.First#"
        )
        {
            Only = ValueForm.Number,
            IsWhole = false,
        },
        new(
            "random numbers",
            "private readonly Random _other# = new(1); public int Next#(int k) => _other#.Next();",
            "Next#($);",
            "v.Next#(0)"
        )
        {
            Only = ValueForm.Number,
            IsWhole = false,
        },
        new(
            "handler",
            "[field: NoData«, JsonIgnore»] public event Action? Changed#; public int Raise#(int k) { Changed#?.Invoke(); return k; }",
            "Changed# += () => { };",
            "v.Raise#(0)"
        )
        {
            Only = ValueForm.Number,
        },
        new(
            "never sent",
            "[JsonIgnore(Condition = JsonIgnoreCondition.WhenWriting)] [field: NoData] public @ Skip# { get; set; } = default!;",
            "Skip# = $;",
            "0"
        )
        {
            Only = ValueForm.Text,
        },
        new("initial comparer", "public Dictionary<string, int> P# { get; } = new(new AnyCase());", "P#[$] = n;") { Only = ValueForm.Text },
        new("comparer with a setting", "public HashSet<string> P# { get; set; } = new(new Case(true));", "P# = new(new Case(true)) { $ };")
        {
            Only = ValueForm.Text,
        },
        new(
            "comparer with another setting",
            "public HashSet<string> P# { get; set; } = new(new Case(false));",
            "P# = new(new Case(true)) { $ };"
        )
        {
            Only = ValueForm.Text,
            IsWhole = false,
        },
        new(
            "sorted by a lambda",
            "public SortedSet<int> P# { get; } = new(Comparer<int>.Create((a, b) => b.CompareTo(a)));",
            "P#.Add($); P#.Add(n + 2);"
        )
        {
            Only = ValueForm.Number,
        },
        new("collection with a property", "public Named P# { get; set; } = [];", "P#.Add(n); P#.Name = $;")
        {
            Only = ValueForm.Text,
            IsWhole = false,
        },
        new("hidden by new", "public Hides P# { get; set; } = new();", "((Hidden)P#).Size = $; P#.Size = 2;", "((Hidden)v.P#).Size")
        {
            Only = ValueForm.Number,
        },
        new("overridden", "public Overrides P# { get; set; } = new();", "P#.Level = $;", "((Overridden)v.P#).Level")
        {
            Only = ValueForm.Number,
        },
    ];

    /// <summary>Whether only a constructor can assign it.</summary>
    public bool NeedsConstructor { get; init; }

    /// <summary>What its remedy puts into a constructor without parameters.</summary>
    public string InEachConstructor { get; init; } = "";

    /// <summary>Whether it is a collection of its values.</summary>
    public bool IsCollection { get; init; }

    /// <summary>Whether no entrance may refuse it once it has its remedy.</summary>
    public bool IsWhole { get; init; } = true;

    /// <summary>The only type that it can have; null for any.</summary>
    public ValueForm? Only { get; init; }
}
