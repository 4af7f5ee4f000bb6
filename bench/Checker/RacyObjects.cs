using System.Collections.Concurrent;

namespace Wetware.Bench.Checker;

/// <summary>Small objects with one race each. An object is one function, whose argument from 0 to 3 selects a call.</summary>
internal static class RacyObjects
{
    public static (string Name, Func<Func<int, int>> Create)[] All =>
        [
            ("lost update", LostUpdate),
            ("check, then act", CheckThenAct),
            ("transfer under two locks in turn", Transfer),
            ("flag before its value", EarlyFlag),
            ("stale cache after an invalidation", StaleCache),
            ("read of a dictionary without its lock", UnlockedRead),
            ("write during a resize", Resize),
            ("refresh of an expired table", Refresh),
        ];

    /// <summary>The correct twin of an object.</summary>
    public static Func<int, int> Locked(Func<int, int> racy) =>
        call =>
        {
            lock (racy)
            {
                return racy(call);
            }
        };

    private static Func<int, int> LostUpdate()
    {
        var count = 0;
        return call => call == 0 ? count : ++count;
    }

    private static Func<int, int> CheckThenAct()
    {
        var seats = new ConcurrentDictionary<int, int>();
        return seat => seats.ContainsKey(seat) ? 0 : seats[seat] = 1;
    }

    private static Func<int, int> Transfer()
    {
        int[] balances = [5, 5];
        return call => call == 0 ? Add(0, 0) : 0 * (Add(0, -call) + Add(1, call));

        int Add(int account, int amount)
        {
            lock (balances)
            {
                balances[account] += amount;
                return balances[0] + balances[1];
            }
        }
    }

    private static Func<int, int> EarlyFlag()
    {
        var (isSet, value) = (0, 0);
        return _ => Interlocked.Exchange(ref isSet, 1) == 0 ? value = 7 : value;
    }

    private static Func<int, int> StaleCache()
    {
        var (stored, cache) = (0, new ConcurrentDictionary<int, int>());
        return call =>
        {
            if (call < 2)
            {
                return cache.GetOrAdd(0, _ => Volatile.Read(ref stored));
            }

            Volatile.Write(ref stored, call);
            cache.Clear();
            return 0;
        };
    }

    private static Func<int, int> UnlockedRead()
    {
        var counts = new Dictionary<int, int>();
        return key =>
        {
            if (key == 0)
            {
                return counts.Values.Sum();
            }

            lock (counts)
            {
                return counts[key] = counts.GetValueOrDefault(key) + 1;
            }
        };
    }

    private static Func<int, int> Resize()
    {
        var (items, count, gate) = (new int[16], 1, new Lock());
        return call =>
        {
            if (call == 0)
            {
                return Interlocked.Increment(ref items[0]);
            }

            lock (gate)
            {
                items = count == items.Length ? [.. items, .. new int[count]] : items;
                return count++;
            }
        };
    }

    private static Func<int, int> Refresh()
    {
        var (rates, loaded) = (new Dictionary<int, int> { [0] = 7 }, DateTime.UtcNow);
        return _ =>
        {
            lock (rates)
            {
                if (DateTime.UtcNow > loaded.AddMinutes(5))
                {
                    rates.Clear();
                    rates[0] = 7;
                    loaded = DateTime.UtcNow;
                }
            }

            return rates.GetValueOrDefault(0);
        };
    }
}
