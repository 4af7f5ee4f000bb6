using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>
/// The watches that wait for their turn at a semaphore, in the order of their ticket numbers (tokens). A change of keys needs to check only
/// the first watch of each semaphore. Safe for concurrent use.
/// </summary>
internal sealed class QueuedTickets
{
    private readonly Lock _gate = new();

    /// <summary>
    /// The waiting watches, grouped by the hash of their key prefix, and then by semaphore. Invariant: no collection is empty.
    /// </summary>
    private readonly Dictionary<ulong, List<Line>> _lines = [];

    /// <param name="hash">The hash of the watched key prefix.</param>
    /// <param name="watch">The query of the watch.</param>
    /// <param name="key">What <see cref="TakeDue"/> returns for this watch.</param>
    public void Add(ulong hash, QueueQuery watch, ulong key)
    {
        lock (_gate)
        {
            var line = Find(hash, watch);
            if (line is null)
            {
                _lines.TryAdd(hash, []);
                _lines[hash].Add(line = new(watch.Key, watch.Window.Ahead));
            }

            line.Watches.Add((watch.Window.Token, key));
        }
    }

    public void Remove(ulong hash, QueueQuery watch, ulong key)
    {
        lock (_gate)
        {
            if (Find(hash, watch) is { } line)
            {
                Remove(hash, line, (watch.Window.Token, key));
            }
        }
    }

    /// <summary>Removes a watch whose turn has come, and returns its key; null if there is none. Must be called on the Raft loop.</summary>
    public ulong? TakeDue(ulong hash, QueueMachine machine)
    {
        lock (_gate)
        {
            var lines = _lines.GetValueOrDefault(hash);
            for (var i = 0; i < lines?.Count; i++)
            {
                var (line, first) = (lines[i], lines[i].Watches.Min);
                if (machine.IsQueued(line.Prefix.Span, first.Token, line.Permits) != true)
                {
                    Remove(hash, line, first);
                    return first.Key;
                }
            }

            return null;
        }
    }

    private Line? Find(ulong hash, QueueQuery watch) =>
        _lines.GetValueOrDefault(hash)?.Find(line => line.Permits == watch.Window.Ahead && line.Prefix.Span.SequenceEqual(watch.Key.Span));

    private void Remove(ulong hash, Line line, (ulong, ulong) watch)
    {
        line.Watches.Remove(watch);
        if (line.Watches.Count == 0 && _lines[hash].Remove(line) && _lines[hash].Count == 0)
        {
            _lines.Remove(hash);
        }
    }

    private sealed record Line(ReadOnlyMemory<byte> Prefix, int Permits)
    {
        public SortedSet<(ulong Token, ulong Key)> Watches { get; } = [];
    }
}
