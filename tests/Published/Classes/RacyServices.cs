using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Logging;
using Moq;
using Wetware.Linearizability;

/// <summary>Parts of services with one race each.</summary>
public static class RacyServices
{
    public static FuzzSummary LockOrder() =>
        Linearizable
            .Of(() => new Bank())
            .Operation((Bank bank, int id, decimal amount) => bank.Open(id, amount))
            .Operation((Bank bank, (int From, int To, decimal Amount) order) => bank.Transfer(order.From, order.To, order.Amount))
            .Explore();

    public static FuzzSummary OverdraftOfLargeBalance() =>
        Linearizable.Of(() => new Budget()).Operation((Budget budget, int amount) => budget.Spend(amount)).Explore();

    public static FuzzSummary DoubleBooking() =>
        Linearizable.Of(() => new Rooms()).Operation((Rooms rooms, Booking booking) => rooms.Book(booking)).Explore();

    public static FuzzSummary LateStepOfWorkflow() =>
        Linearizable
            .Of(() => new Orders())
            .Operation((Orders orders, int id) => orders.Create(id))
            .Operation((Orders orders, int id) => orders.Advance(id, "new", "paid"))
            .Operation((Orders orders, int id) => orders.Advance(id, "paid", "packed"))
            .Operation((Orders orders, int id) => orders.Advance(id, "packed", "shipped"))
            .Operation((Orders orders, int id) => orders.Advance(id, "new", "cancelled"))
            .Operation((Orders orders, int id) => orders.Refund(id))
            .Explore();

    public static FuzzSummary EmptyDuringRefresh() => Linearizable.Of(() => new Rates()).Operation(rates => rates.Get()).Explore();

    public static FuzzSummary TwoRefreshes() => Linearizable.Of(() => new Tokens()).Operation(tokens => tokens.GetAsync()).Explore();

    public static FuzzSummary ResetOfWindow() => Linearizable.Of(() => new Window()).Operation(window => window.TryEnter()).Explore();

    public static FuzzSummary TwoProbesOfBreaker() =>
        Linearizable.Of(() => new Breaker()).Operation(breaker => breaker.Fail()).Operation(breaker => breaker.Allows()).Explore();

    public static FuzzSummary FlushByTimer() =>
        Linearizable.Of(() => new Batcher()).Operation(batcher => batcher.Add()).Operation(batcher => batcher.Total()).Explore();

    public static FuzzSummary StaleCache() =>
        Linearizable
            .Of(() => new Profiles())
            .Operation((Profiles profiles, long id) => profiles.GetAsync(id))
            .Operation((Profiles profiles, long id, string name) => profiles.Rename(id, name))
            .Explore();

    public static FuzzSummary BehindMock()
    {
        var prices = new Mock<IPrices>();
        prices.Setup(one => one.Of(It.IsAny<string>())).Returns(2);
        return Linearizable.Of(() => new Till(prices.Object)).Operation((Till till, string item) => till.Sell(item)).Explore();
    }

    public static FuzzSummary BehindLogger() => Linearizable.Of(() => new Stock()).Operation(stock => stock.Take()).Explore();

    public static FuzzSummary DuplicateRow() =>
        Linearizable.Of(() => new Catalog()).Operation((Catalog catalog, string name) => catalog.Add(name)).Explore();

    public static FuzzSummary FirstUseOfStatic() =>
        Linearizable.Of(() => new Formats()).Operation(formats => formats.Separator()).Explore();
}

public sealed class Bank
{
    private readonly ConcurrentDictionary<int, decimal[]> _accounts = [];

    public bool Open(int id, decimal amount) => id > 0 && amount > 0 && _accounts.TryAdd(id, [amount]);

    public bool Transfer(int from, int to, decimal amount)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(amount);
        var (source, target) = (_accounts[from], _accounts[to]);
        var (first, second) = Fix.IsOn && from > to ? (target, source) : (source, target);
        lock (first)
        {
            lock (second)
            {
                var moved = source[0] >= amount ? amount : 0;
                source[0] -= moved;
                target[0] += moved;
                return moved > 0;
            }
        }
    }
}

public sealed class Budget
{
    private int _left = 10_000;

    public bool Spend(int amount)
    {
        using var held = Fix.Lock(this);
        if (amount <= 0 || amount > _left)
        {
            return false;
        }

        Interlocked.Add(ref _left, -amount);
        return true;
    }
}

public sealed record Booking(string Room, DateTime Start, string Guest);

public sealed class Rooms
{
    private readonly ConcurrentDictionary<(string, DateTime), string> _guests = [];

    public bool Book(Booking booking)
    {
        using var held = Fix.Lock(this);
        if (_guests.TryGetValue((booking.Room, booking.Start), out var guest))
        {
            return guest == booking.Guest;
        }

        _guests[(booking.Room, booking.Start)] = booking.Guest;
        return true;
    }
}

public sealed class Orders
{
    private readonly ConcurrentDictionary<int, string> _states = [];

    public bool Create(int id) => _states.TryAdd(id, "new");

    public bool Advance(int id, string from, string to) => _states.TryUpdate(id, to, from);

    public bool Refund(int id)
    {
        using var held = Fix.Lock(this);
        if (_states.GetValueOrDefault(id) != "shipped")
        {
            return false;
        }

        _states[id] = "refunded";
        return true;
    }
}

public sealed class Rates
{
    private readonly ConcurrentDictionary<string, int> _rates = new() { ["EUR"] = 7 };
    private DateTime _expiry = DateTime.UtcNow.AddMinutes(5);

    public int Get()
    {
        using var held = Fix.Lock(this);
        if (DateTime.UtcNow > _expiry)
        {
            _expiry = DateTime.UtcNow.AddMinutes(5);
            _rates.Clear();
            _rates["EUR"] = 7;
        }

        return _rates.GetValueOrDefault("EUR");
    }
}

public sealed class Tokens
{
    private readonly SemaphoreSlim _gate = new(1);
    private volatile StrongBox<DateTime> _expiry = new(DateTime.UtcNow.AddHours(1));
    private volatile int _token;

    public async Task<int> GetAsync()
    {
        if (DateTime.UtcNow > _expiry.Value)
        {
            await _gate.WaitAsync();
            if (!Fix.IsOn || DateTime.UtcNow > _expiry.Value)
            {
                await Task.Yield();
                _token++;
                _expiry = new(DateTime.UtcNow.AddHours(1));
            }

            _gate.Release();
        }

        return _token;
    }
}

public sealed class Window
{
    private long _start = Environment.TickCount64;
    private int _count;

    public bool TryEnter()
    {
        using var held = Fix.Lock(this);
        if (Environment.TickCount64 - _start > 60_000)
        {
            _count = 0;
            _start = Environment.TickCount64;
        }

        return Interlocked.Increment(ref _count) <= 3;
    }
}

public sealed class Breaker
{
    private int _failures;
    private DateTime _retryAt;

    public void Fail()
    {
        lock (this)
        {
            if (_failures == 4)
            {
                _retryAt = DateTime.UtcNow.AddSeconds(30);
            }

            _failures++;
        }
    }

    public bool Allows()
    {
        using var held = Fix.Lock(this);
        if (_failures < 5)
        {
            return true;
        }

        if (DateTime.UtcNow < _retryAt)
        {
            return false;
        }

        _retryAt = DateTime.UtcNow.AddSeconds(30);
        return true;
    }
}

public sealed class Batcher : IDisposable
{
    private readonly Timer _timer;
    private int _pending;
    private int _flushed;

    public Batcher() => _timer = new(_ => Flush(), null, 5_000, 5_000);

    public void Add() => Interlocked.Increment(ref _pending);

    public int Total()
    {
        lock (this)
        {
            return _flushed + _pending;
        }
    }

    public void Dispose() => _timer.Dispose();

    private void Flush()
    {
        lock (this)
        {
            var seen = _pending;
            var taken = Interlocked.Exchange(ref _pending, 0);
            _flushed += Fix.IsOn ? taken : seen;
        }
    }
}

public sealed class Profiles
{
    private readonly MemoryCache _cache = new(new MemoryCacheOptions());
    private readonly ConcurrentDictionary<long, string> _names = [];

    public async Task<string?> GetAsync(long id)
    {
        await Task.Yield();
        using var held = Fix.Lock(this);
        return _cache.GetOrCreate(id, _ => _names.GetValueOrDefault(id));
    }

    public void Rename(long id, string name)
    {
        lock (this)
        {
            _names[id] = name;
            _cache.Remove(id);
        }
    }
}

public sealed class Formats
{
    private static readonly System.Globalization.NumberFormatInfo s_numbers = new();

    public string Separator()
    {
        using var held = Fix.Lock(s_numbers);
        if (s_numbers.NumberGroupSeparator != " ")
        {
            s_numbers.NumberGroupSeparator = " ";
            s_numbers.NumberDecimalSeparator = ",";
        }

        return s_numbers.NumberDecimalSeparator;
    }
}

public sealed class Till(IPrices prices)
{
    private int _total;

    public int Sell(string item)
    {
        var price = prices.Of(item);
        using var held = Fix.Lock(this);
        return _total += price;
    }
}

public sealed class Stock : IDisposable
{
    private readonly ILoggerFactory _logs = LoggerFactory.Create(logging => logging.AddConsole());
    private int _left = 20;

    public bool Take()
    {
        _logs.CreateLogger<Stock>().LogDebug("Taking one");
        using var held = Fix.Lock(this);
        if (Volatile.Read(ref _left) == 0)
        {
            return false;
        }

        Interlocked.Decrement(ref _left);
        return true;
    }

    public void Dispose() => _logs.Dispose();
}

public sealed class Catalog
{
    private readonly DbContextOptions _options = new DbContextOptionsBuilder().UseInMemoryDatabase($"{Guid.NewGuid()}").Options;

    public bool Add(string name)
    {
        using var shop = new Services.Shop(_options);
        using var held = Fix.Lock(this);
        if (!shop.Products.Any(one => one.Name == name))
        {
            shop.Add(new Services.Product { Name = name });
        }

        return shop.SaveChanges() > 0;
    }
}
