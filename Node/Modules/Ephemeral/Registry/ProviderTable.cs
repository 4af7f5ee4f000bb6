using System.Diagnostics.CodeAnalysis;
using Wetware.Core;

namespace Wetware.Host.Services.Registry;

/// <summary>
/// The providers of services, each with an expiry time. Expired entries are removed when their service is next read, or when the table is
/// full. Time is in milliseconds and never goes back. Not safe for concurrent use.
/// </summary>
/// <param name="entriesMax">Largest number of entries. Adding more fails.</param>
internal sealed class ProviderTable<T>(int entriesMax)
{
    /// <summary>The expiry time of entries that never expire.</summary>
    public const long Never = long.MaxValue;

    private readonly Dictionary<string, SortedDictionary<ulong, Entry>> _services = [with(StringComparer.Ordinal)];
    private readonly Dictionary<ulong, string> _names = [];
    private ulong _last;

    /// <summary>The number of entries, including expired ones that have not been removed.</summary>
    public int Count => _names.Count;

    /// <summary>The entries that were removed because they expired. The caller must dequeue them.</summary>
    public Queue<T> Expired { get; } = new();

    /// <summary>Adds an entry that expires at the time <c>until</c>.</summary>
    /// <returns>False if there is no room.</returns>
    public bool TryAdd(string service, T value, long until, long now, out ulong id)
    {
        if (Count >= entriesMax)
        {
            Expire(now);
        }

        id = 0;
        if (Count >= entriesMax)
        {
            return false;
        }

        id = ++_last;
        if (!_services.TryGetValue(service, out var entries))
        {
            _services.Add(service, entries = []);
        }

        entries.Add(id, new Entry(value, until));
        _names.Add(id, service);
        Invariant.Check(Count <= entriesMax && _services.Count <= Count);
        return true;
    }

    /// <summary>Gives an entry a new expiry time.</summary>
    /// <returns>False if the entry has already expired.</returns>
    public bool TryRenew(ulong id, long until, long now)
    {
        if (!_names.TryGetValue(id, out var service))
        {
            return false;
        }

        Expire(service, now);
        if (!_names.ContainsKey(id))
        {
            return false;
        }

        var entries = _services[service];
        entries[id] = entries[id] with { Until = until };
        return true;
    }

    /// <summary>Removes an entry.</summary>
    /// <returns>False if the entry is no longer in the table, as after its expiry was noticed.</returns>
    public bool TryRemove(ulong id, [MaybeNullWhen(false)] out T value)
    {
        if (!_names.Remove(id, out var service))
        {
            value = default;
            return false;
        }

        var entries = _services[service];
        value = entries[id].Value;
        Invariant.Check(entries.Remove(id));
        if (entries.Count == 0)
        {
            _services.Remove(service);
        }

        return true;
    }

    /// <summary>The entries of a service, in the order in which they were added.</summary>
    public T[] List(string service, long now)
    {
        Expire(service, now);
        return _services.TryGetValue(service, out var entries) ? [.. entries.Values.Select(entry => entry.Value)] : [];
    }

    /// <summary>Removes the expired entries of all services.</summary>
    public void Expire(long now)
    {
        foreach (var name in _services.Keys.ToArray())
        {
            Expire(name, now);
        }
    }

    private void Expire(string service, long now)
    {
        if (!_services.TryGetValue(service, out var entries))
        {
            return;
        }

        foreach (var (id, _) in entries.Where(pair => pair.Value.Until <= now).ToArray())
        {
            Invariant.Check(TryRemove(id, out var value));
            Expired.Enqueue(value);
        }
    }

    private readonly record struct Entry(T Value, long Until);
}
