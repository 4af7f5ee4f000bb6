using System.Collections.Concurrent;

namespace Wetware.Linearizability.Tests.Races;

/// <summary>A read-through cache with a lock for each stripe of keys. The broken one fills an entry without that lock.</summary>
internal sealed class Cache(bool isBroken)
{
    private readonly ConcurrentDictionary<Key, Page> _store = [];
    private readonly ConcurrentDictionary<Key, Page?> _cached = [];
    private readonly Lock[] _stripes = [new(), new()];

    public object? Execute(MapCall<Key, Page> call)
    {
        lock (isBroken && call.Verb == Verb.Read ? new() : _stripes[HashCode.Combine(call.Key) & 1])
        {
            if (call.Verb == Verb.Read)
            {
                return _cached.GetOrAdd(call.Key, key => _store.GetValueOrDefault(key));
            }

            _store[call.Key] = call.Value!;
            return _cached.TryRemove(call.Key, out _);
        }
    }

    public sealed record Key(string Name);

    public sealed record Page(List<Key> Links);
}
