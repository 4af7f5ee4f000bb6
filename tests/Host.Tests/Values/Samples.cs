using System.Collections.ObjectModel;
using System.Diagnostics;
using System.Text.Json.Serialization;

namespace Wetware.Host.Tests.Values;

// Ways in which people write C#. They are public, because this build emits nullability annotations only for public types.
public sealed class Box<T>
{
    public T? Value { get; set; }

    /// <summary>Setting it gives a state a shared reference, so that all its objects get ids.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Box<T>? Self { get; set; }
}

public sealed record Plain(int N, string S);

public record Unsealed(int N);

public sealed record Inits
{
    public required string S { get; init; }

    public int N { get; init; } = 5;
}

public sealed class Fields(int start)
{
    public readonly int N = start;

    public string S = "";
}

public sealed record PrivateSet
{
    public decimal Amount { get; private set; }

    public static PrivateSet Of(int n) => new() { Amount = n };
}

public sealed record InternalInit(string S)
{
    public int N { get; internal init; }
}

public abstract class Entity(int id)
{
    public int Id { get; private set; } = id;
}

public sealed class Inherits(int seed) : Entity(seed);

public readonly struct Money(decimal amount)
{
    public decimal Amount { get; } = amount;
}

public readonly record struct Key(int N);

public readonly struct Captures(int n)
{
    public int N => n;
}

public sealed record Basket(string S)
{
    public List<int> Lines { get; } = [];
}

public sealed class OverField
{
    private readonly List<int> _lines = [];

    public IReadOnlyList<int> Lines => _lines;

    public OverField Add(int n)
    {
        _lines.Add(n);
        return this;
    }
}

public sealed class OtherName
{
    [JsonInclude, JsonPropertyName("Lines")]
    private readonly List<int> _all = [];

    public IEnumerable<int> Even => _all.Where(int.IsEvenInteger);

    [JsonIgnore]
    public IReadOnlyCollection<int> Lines => _all.AsReadOnly();

    public OtherName Add(int n)
    {
        _all.Add(n);
        return this;
    }
}

public sealed class KeptView
{
    private readonly List<int> _lines = [];

    public KeptView() => Lines = _lines.AsReadOnly();

    public ReadOnlyCollection<int> Lines { get; }

    public KeptView Add(int n)
    {
        _lines.Add(n);
        return this;
    }
}

public sealed class OverSet
{
    private readonly HashSet<string> _tags = [with(StringComparer.OrdinalIgnoreCase)];

    public IReadOnlyCollection<string> Tags => _tags;

    public OverSet Add(string tag)
    {
        _tags.Add(tag);
        return this;
    }
}

public sealed record FreshId
{
    public Guid Id { get; } = Guid.NewGuid();
}

public sealed class Channels
{
    public List<string> All { get; } = ["mail"];
}

public sealed class GetOnly
{
    public Box<int> Inner { get; } = new();

    public int[] Slots { get; } = new int[2];

    public IList<int> More { get; } = [];
}

[JsonDerivedType(typeof(Text), "Text")]
public record Notice(string To);

public sealed record Text(string To, int Size) : Notice(To);

public abstract record Figure;

public record Circle(int Radius) : Figure;

public sealed record Ring(int Radius, int Hole) : Circle(Radius);

public interface IEvent;

public sealed record Opened(int N) : IEvent;

[JsonDerivedType(typeof(Listed), "l")]
public abstract record Declared;

public sealed record Listed(int N) : Declared;

[JsonDerivedType(typeof(Unnamed))]
public record Nameless;

public sealed record Unnamed(int N) : Nameless;

public sealed record Generic<T>(T Extra) : Notice("");

public sealed class Factory
{
    private Factory(string name) => Name = name.Length > 0 ? name : throw new ArgumentException("empty", nameof(name));

    public string Name { get; }

    public static Factory Of(string s) => new($"<{s}>");
}

public sealed class TwoConstructors(int n)
{
    public TwoConstructors(string s)
        : this(s.Length) { }

    public int N { get; } = n;
}

public sealed class Adds(int n)
{
    public int N { get; } = n + 1;
}

public sealed record Refund(decimal Amount)
{
    public decimal Amount { get; init; } = -Amount;
}

public sealed record Trims(string Name)
{
    public string Name { get; init; } = Name.Trim();
}

public abstract record Attempt<T>;

public sealed record Succeeded<T>(T Value) : Attempt<T>;

public sealed class Accessors
{
    [JsonInclude]
    private int _size;

    public int Half
    {
        get => _size / 2;
        set => _size = 2 * value;
    }
}

public sealed class Cached(int n)
{
    [JsonIgnore]
    private string? _text;

    public int N { get; } = n;

    public override string ToString() => _text ??= $"{N}";
}

public sealed class Lazily
{
    [JsonIgnore]
    private int? _twice;

    public int N { get; init; }

    public int Twice => _twice ??= 2 * N;
}

public sealed record Ignores(int N)
{
    [JsonIgnore]
    public int Twice { get; } = 2 * N;

    public long Now => Stopwatch.GetTimestamp();
}

public sealed class Tools
{
    [JsonIgnore]
    public object Gate { get; } = new();

    public int N { get; set; }
}

public sealed class Secret(int seed)
{
    [JsonInclude]
    private readonly int _code = seed;

    public int Reveal() => _code;
}

public sealed class Cents
{
    private int _cents;

    public decimal Euros => _cents / 100m;

    public static Cents Of(int n) => new() { _cents = n };
}

public sealed record Omits
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int N { get; set; } = 3;
}

public sealed class Smart
{
    private Smart(int n) => N = n;

    public static Smart One { get; } = new(1);

    public int N { get; }
}

public sealed class Named : List<int>
{
    public string? Name { get; set; }
}

public enum Color
{
    Red,
    Green,
    Blue,
}

public sealed record Colored(Color One, Color? Other);

public sealed class Undo
{
    public Stack<int> Steps { get; } = [];

    public Undo Push(int n)
    {
        Steps.Push(n);
        return this;
    }
}

public sealed record ReadOnly(IReadOnlySet<int> Set, ReadOnlyDictionary<int, int> Map);

public sealed class Credit
{
    public Dictionary<string, int> ByName { get; set; } = [with(StringComparer.OrdinalIgnoreCase)];
}

public sealed record Headers(IReadOnlyDictionary<string, int> All);

public sealed class Ranked
{
    public SortedSet<Plain> Best { get; } = [with(Comparer<Plain>.Create(static (a, b) => b.N.CompareTo(a.N)))];
}

public sealed record Counts(List<int> Lines)
{
    [JsonIgnore]
    public int Count { get; } = Lines.Count;
}

public sealed record Lies(string Name);

public sealed record Times(DateTimeOffset At, TimeSpan Span, DateOnly Day, Uri Link);

public sealed record Tree(int N, Tree? Next);

public sealed record Child(Parent Owner);

public sealed class Parent(int n)
{
    public int N { get; } = n;

    public List<Child> Children { get; } = [];

    public Parent Grow()
    {
        Children.Add(new(this));
        return this;
    }
}
