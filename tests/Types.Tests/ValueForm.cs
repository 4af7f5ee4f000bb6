namespace Wetware.Types.Tests;

/// <summary>A type that a generated member can have.</summary>
/// <param name="Type">Its name. <c>#</c> stands for the member's id.</param>
/// <param name="Make">An expression of the int <c>n</c> and the string <c>s</c>.</param>
/// <param name="IsSupported">Whether the manual promises that it arrives.</param>
internal sealed record ValueForm(string Type, string Make, bool IsSupported = true)
{
    public static ValueForm Number { get; } = new("int", "n + 1");

    public static ValueForm Text { get; } = new("string", "\"x\" + s");

    public static ValueForm Enum { get; } = new("Enum#", "Enum#.B");

    public static ValueForm[] All { get; } =
    [
        Number,
        Text,
        Enum,
        new("int", "n % 2"),
        new("long", "(long)n << 33"),
        new("decimal", "n / 8m"),
        new("double", "(n % 3 == 0 ? double.NaN : n / 3.0)"),
        new("bool", "n % 2 == 0"),
        new("int?", "(n % 2 == 0 ? null : n)"),
        new("string?", "(n % 2 == 0 ? null : s)"),
        new("string", "(s + \"\\U0001F600\")[..^1]", IsSupported: false),
        new("Guid", "new Guid(n, 1, 2, new byte[8])"),
        new("DateTime", "DateTime.UnixEpoch.AddSeconds(n)"),
        new("DateTimeOffset", "DateTimeOffset.UnixEpoch.AddHours(n).ToOffset(TimeSpan.FromHours(2))"),
        new("TimeSpan", "TimeSpan.FromTicks(n)"),
        new("byte[]", "Encoding.UTF8.GetBytes(s)"),
        new("int[]", "new[] { n, 2 }"),
        new("List<int>", "new List<int> { n, 2 }"),
        new("List<Enum#>", "new List<Enum#> { Enum#.B, Enum#.A }"),
        new("IReadOnlyList<string>", "new List<string> { s }.AsReadOnly()"),
        new("ImmutableArray<int>", "ImmutableArray.Create(n, 3)"),
        new("ImmutableList<string>", "ImmutableList.Create(s)"),
        new("ImmutableStack<int>", "ImmutableStack.Create(n, n + 1)", IsSupported: false),
        new("Stack<int>", "new Stack<int>([n, n + 1])"),
        new("Queue<string>", "new Queue<string>([s, \"b\"])"),
        new("SortedSet<int>", "new SortedSet<int> { n, 5 }"),
        new("SortedSet<int>", "new SortedSet<int>(Comparer<int>.Create((a, b) => b.CompareTo(a))) { n, n + 1 }", IsSupported: false),
        new("HashSet<string>", "new HashSet<string>(StringComparer.OrdinalIgnoreCase) { \"a\" + s }"),
        new("IReadOnlySet<int>", "new HashSet<int> { n }"),
        new("Dictionary<string, int>", "new Dictionary<string, int> { [\"k\" + s] = n }"),
        new("Dictionary<string, int>", "new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase) { [\"k\" + s] = n }"),
        new("Dictionary<string, int>", "new Dictionary<string, int>(new AnyCase()) { [\"k\" + s] = n }", IsSupported: false),
        new("ConcurrentDictionary<string, int>", "new ConcurrentDictionary<string, int> { [\"k\" + s] = n, [\"b\"] = 1 }"),
        new("Dictionary<(int, int), string>", "new Dictionary<(int, int), string> { [(n, 1)] = s }", IsSupported: false),
        new("(int, string)", "(n, s)"),
        new("KeyValuePair<string, int>", "KeyValuePair.Create(s, n)"),
        new("ReadOnlyMemory<Enum#>", "new ReadOnlyMemory<Enum#>([Enum#.B])"),
        new("Uri", "new Uri($\"urn:{n}\")"),
        new("BigInteger", "new BigInteger(n | 1)", IsSupported: false),
        new("StringBuilder", "new StringBuilder(\"b\" + s)", IsSupported: false),
    ];
}
