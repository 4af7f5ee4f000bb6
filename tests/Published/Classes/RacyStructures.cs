using System.Collections.Concurrent;
using Wetware.Linearizability;

/// <summary>Data structures with one race each.</summary>
public static class RacyStructures
{
    public static FuzzSummary ReusedNode() =>
        Linearizable
            .Of(() => new PooledStack())
            .Operation((PooledStack stack, int item) => stack.Push(item))
            .Operation(stack => stack.Pop())
            .Explore();

    public static FuzzSummary RemovedGroup() =>
        Linearizable
            .Of(() => new Groups())
            .Operation((Groups groups, int group, int user) => groups.Join(group, user))
            .Operation((Groups groups, int group, int user) => groups.Leave(group, user))
            .Operation((Groups groups, int group) => groups.Count(group))
            .Explore();

    public static FuzzSummary WrapAtHundred() => Linearizable.Of(() => new Tickets(100)).Operation(tickets => tickets.Next()).Explore();

    public static FuzzSummary LimitOfFiftyKeys() =>
        Linearizable
            .Of(() => new BoundedSet(50))
            .Operation((BoundedSet set, string key) => set.Add(key))
            .Operation((BoundedSet set, string key) => set.Remove(key))
            .Explore();

    public static FuzzSummary QuotaOfOneKey() =>
        Linearizable
            .Of(() => new Quotas(20))
            .Operation((Quotas quotas, string user) => quotas.Take(user))
            .Operation((Quotas quotas, string user) => quotas.Reset(user))
            .Explore();

    public static FuzzSummary SequenceLock() =>
        Linearizable.Of(() => new Pair()).Operation((Pair pair, int value) => pair.Write(value)).Operation(pair => pair.Read()).Explore();

    public static FuzzSummary RemovedKeyLock() =>
        Linearizable.Of(() => new KeyedCounters()).Operation((KeyedCounters counters, Guid key) => counters.NextAsync(key)).Explore();

    public static FuzzSummary WriteDuringGrowth() =>
        Linearizable
            .Of(() => new Slots())
            .Operation(slots => slots.Add())
            .Operation((Slots slots, int at) => slots.Increment(at))
            .Explore();

    public static FuzzSummary LateEviction() =>
        Linearizable
            .Of(() => new RecentKeys())
            .Operation((RecentKeys keys, int key) => keys.Put(key))
            .Operation((RecentKeys keys, int key) => keys.Has(key))
            .Explore();

    public static FuzzSummary UnsafePartOfSafeObject() =>
        Linearizable.Of(() => new Notes()).Operation((Notes notes, string key) => notes.Put(key)).Explore();
}

public sealed class PooledStack
{
    private readonly ConcurrentQueue<Node> _free = [];
    private Node? _top;

    public void Push(int item)
    {
        var node = !Fix.IsOn && _free.TryDequeue(out var used) ? used : new();
        node.Item = item;
        do
        {
            node.Next = _top;
        } while (!Swap(node.Next, node));
    }

    public int? Pop()
    {
        while (_top is { } top)
        {
            if (Swap(top, top.Next))
            {
                var item = top.Item;
                _free.Enqueue(top);
                return item;
            }
        }

        return null;
    }

    private bool Swap(Node? old, Node? top) => Interlocked.CompareExchange(ref _top, top, old) == old;

    private sealed class Node
    {
        public int Item { get; set; }
        public Node? Next { get; set; }
    }
}

public sealed class Groups
{
    private readonly ConcurrentDictionary<int, ConcurrentDictionary<int, bool>> _groups = [];

    public bool Join(int group, int user)
    {
        using var held = Fix.Lock(_groups);
        return _groups.GetOrAdd(group, _ => []).TryAdd(user, true);
    }

    public void Leave(int group, int user)
    {
        using var held = Fix.Lock(_groups);
        if (_groups.TryGetValue(group, out var users) && users.TryRemove(user, out _) && users.IsEmpty)
        {
            _groups.TryRemove(group, out _);
        }
    }

    public int Count(int group) => _groups.GetValueOrDefault(group)?.Count ?? 0;
}

public sealed class Tickets(int count)
{
    private int _last;

    public int Next()
    {
        using var held = Fix.Lock(this);
        var next = Interlocked.Increment(ref _last);
        if (next == count)
        {
            _last = 0;
        }

        return next;
    }
}

public sealed class BoundedSet(int capacity)
{
    private readonly ConcurrentDictionary<string, bool> _keys = [];

    public bool Add(string key)
    {
        using var held = Fix.Lock(_keys);
        return _keys.Count < capacity && _keys.TryAdd(key, true);
    }

    public bool Remove(string key) => _keys.TryRemove(key, out _);
}

public sealed class Quotas(int limit)
{
    private readonly ConcurrentDictionary<string, int> _used = [];

    public bool Take(string user)
    {
        using var held = Fix.Lock(_used);
        return _used.GetValueOrDefault(user) < limit && _used.AddOrUpdate(user, 1, (_, used) => used + 1) > 0;
    }

    public void Reset(string user) => _used.TryRemove(user, out _);
}

public sealed class Pair
{
    private volatile int _version;
    private volatile int _left;
    private volatile int _right;

    public void Write(int value)
    {
        lock (this)
        {
            _version++;
            _left = value;
            _right = value;
            _version = Fix.IsOn ? _version + 1 : (_version + 1) % 4;
        }
    }

    public (int, int) Read()
    {
        while (true)
        {
            var (version, both) = (_version, (_left, _right));
            if (version % 2 == 0 && version == _version)
            {
                return both;
            }
        }
    }
}

public sealed class KeyedCounters
{
    private readonly ConcurrentDictionary<Guid, SemaphoreSlim> _gates = [];
    private readonly ConcurrentDictionary<Guid, int> _counts = [];

    public async Task<int> NextAsync(Guid key)
    {
        var gate = _gates.GetOrAdd(key, _ => new(1));
        await gate.WaitAsync();
        var next = _counts[key] = _counts.GetValueOrDefault(key) + 1;
        gate.Release();
        if (!Fix.IsOn && gate.CurrentCount == 1)
        {
            _gates.TryRemove(key, out _);
        }

        return next;
    }
}

public sealed class Slots
{
    private int[] _slots = new int[32];
    private int _count;

    public int Add()
    {
        lock (this)
        {
            if (_count == _slots.Length)
            {
                _slots = [.. _slots.Select(slot => slot), .. new int[_count]];
            }

            return _count++;
        }
    }

    public int Increment(int at)
    {
        using var held = Fix.Lock(this);
        return at >= 0 && at < _count ? Interlocked.Increment(ref _slots[at]) : 0;
    }
}

public sealed class Notes
{
    private readonly HttpClient _http = new(new Echo());

    public bool Put(string key)
    {
        using var held = Fix.Lock(this);
        lock (_http)
        {
            _http.DefaultRequestHeaders.Remove("Note");
            _http.DefaultRequestHeaders.Add("Note", key);
        }

        return _http.GetAsync("http://localhost/").Result.IsSuccessStatusCode;
    }

    private sealed class Echo : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage());
    }
}

public sealed class RecentKeys
{
    private readonly HashSet<int> _keys = [];
    private readonly List<int> _order = [];

    public void Put(int key)
    {
        using var held = Fix.Lock(this);
        int oldest;
        lock (this)
        {
            _order.Remove(key);
            _order.Add(key);
            _keys.Add(key);
            if (_order.Count <= 8)
            {
                return;
            }

            oldest = _order[0];
            _order.RemoveAt(0);
        }

        lock (this)
        {
            _keys.Remove(oldest);
        }
    }

    public bool Has(int key)
    {
        lock (this)
        {
            return _keys.Contains(key);
        }
    }
}
