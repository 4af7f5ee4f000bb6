using Wetware.Core;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// A value for each host. When their sizes exceed the limit, the hosts that were written longest ago are forgotten. Safe for concurrent
/// use.
/// Invariant: <c>_size</c> is the sum of the sizes in <c>_byAge</c>, which lists each host once.
/// </summary>
internal sealed class HostCache<T>(int sizeMax, Func<T, int> sizeOf)
    where T : class
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, LinkedListNode<(string Host, T Value)>> _hosts = [];
    private readonly LinkedList<(string Host, T Value)> _byAge = new();
    private int _size;

    public T? Find(string host)
    {
        lock (_lock)
        {
            return _hosts.GetValueOrDefault(host)?.Value.Value;
        }
    }

    public T Update(string host, Func<T?, T> change)
    {
        lock (_lock)
        {
            var value = change(Remove(host));
            _hosts.Add(host, _byAge.AddLast((host, value)));
            _size += sizeOf(value);
            while (_size > sizeMax)
            {
                Remove(_byAge.First!.Value.Host);
            }

            Invariant.Check(_hosts.Count == _byAge.Count && _size >= _hosts.Count);
            return value;
        }
    }

    private T? Remove(string host)
    {
        if (!_hosts.Remove(host, out var entry))
        {
            return null;
        }

        _byAge.Remove(entry);
        _size -= sizeOf(entry.Value.Value);
        return entry.Value.Value;
    }
}
