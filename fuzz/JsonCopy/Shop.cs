using System.Globalization;
using System.Text.Json.Serialization;

namespace Wetware.Fuzz.JsonCopy;

internal enum Tier
{
    Basic,
    Silver,
    Gold,
}

/// <summary>A command. Its number decides all its members, so a list of numbers is a whole history.</summary>
internal abstract record Change(int Number)
{
    public static Change Of(int number)
    {
        var name = $"{(number / 4 % 2 == 0 ? "ann" : "ANN")}{number / 8 % 8}";
        return (number % 4) switch
        {
            0 => new Orders.Created(number, name, Money.Of(number % 1_000)),
            1 => new Bills.Created(number, name, Money.Of(number % 100)),
            2 => new Promoted(number, name, (Tier)(number % 3)),
            _ => new Tagged(number, name, [with(StringComparer.OrdinalIgnoreCase), $"tag{number % 5}"]),
        };
    }
}

internal static class Orders
{
    internal sealed record Created(int Number, string Name, Money Price) : Change(Number);
}

internal static class Bills
{
    internal sealed record Created(int Number, string Name, Money Price) : Change(Number);
}

internal sealed record Promoted(int Number, string Name, Tier Tier) : Change(Number);

internal sealed record Tagged(int Number, string Name, HashSet<string> Tags) : Change(Number);

internal abstract record Answer;

internal sealed record View(int[] History, string Text) : Answer;

/// <summary>A reply, and a message.</summary>
internal sealed record Receipt(int Place, Change Change, Money Balance, Tier Tier, string Note) : Answer;

internal sealed class Money
{
    private Money() { }

    public int Cents { get; private set; }

    public static Money Of(int cents) => new() { Cents = cents };

    public override string ToString() => Cents.ToString(CultureInfo.InvariantCulture);
}

internal sealed class Account(string name)
{
    private readonly List<Money> _prices = [];

    [JsonIgnore]
    private readonly Dictionary<int, object> _cache = [];

    [JsonInclude]
    private int _balance;

    private Tier _tier;

    public string Name { get; } = name;

    public IReadOnlyList<Money> Prices => _prices.AsReadOnly();

    public HashSet<string> Tags { get; } = [with(StringComparer.OrdinalIgnoreCase)];

    public Stack<Tier> Former { get; } = [];

    public Tier Tier
    {
        get => _tier;
        set => _tier = Enum.IsDefined(value) ? value : throw new ArgumentOutOfRangeException(nameof(value));
    }

    public Money Book(int cents)
    {
        _prices.Add(Money.Of(cents));
        _balance += cents;
        return Money.Of(_balance);
    }

    public string Label(int width)
    {
        _cache.TryAdd(width, Name.PadRight(width));
        return (string)_cache[width];
    }

    public override string ToString() =>
        $"{Name} {_balance} {Tier} [{string.Join(',', Former)}] [{string.Join(',', _prices)}] [{string.Join(',', Tags.Order(StringComparer.Ordinal))}]";
}

/// <summary>A state with much that plain JSON would lose: private fields, comparers, a stack, subclasses and shared objects.</summary>
internal sealed class Shop
{
    public List<int> History { get; } = [];

    public Dictionary<string, Account> Accounts { get; } = [with(StringComparer.OrdinalIgnoreCase)];

    public Account? Latest { get; private set; }

    public Change? Last { get; private set; }

    public Receipt Apply(Change change)
    {
        var (name, cents) = change switch
        {
            Orders.Created order => (order.Name, order.Price.Cents),
            Bills.Created bill => (bill.Name, -bill.Price.Cents),
            Promoted promoted => (promoted.Name, 0),
            _ => (((Tagged)change).Name, 0),
        };

        // This reaches the account only if a snapshot has kept the two references as one object.
        Latest?.Book(Process.IsCanary ? 2 : 1);
        Accounts.TryAdd(name, new(name));
        var account = Accounts[name];
        if (change is Promoted { Tier: var tier })
        {
            account.Former.Push(account.Tier);
            account.Tier = tier;
        }
        else if (change is Tagged { Tags: var tags })
        {
            account.Tags.UnionWith(tags.Append(tags.Contains("TAG1") ? "first" : "FIRST"));
        }

        (Latest, Last) = (account, change);
        History.Add(change.Number);
        return new(History.Count - 1, change, account.Book(cents), account.Tier, account.Label(8));
    }

    public override string ToString() =>
        $"{Last?.GetType()} {Last} {Latest?.Name}\n{string.Join('\n', Accounts.Values.OrderBy(static one => one.Name, StringComparer.Ordinal))}";
}
