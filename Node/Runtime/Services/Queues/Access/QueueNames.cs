using Wetware.Host.Platform.Loops;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues.Access;

/// <summary>
/// The names of the replicated queues by their numbers. Invariant: a number never gets another name. Safe for concurrent use.
/// </summary>
internal sealed class QueueNames
{
    // Each call that names an unknown queue needs the list of all queues, so concurrent calls share one read.
    private readonly ReadCoalescer<IReadOnlyList<QueueInfo>> _queues;
    private readonly ReadCoalescer<Dictionary<QueueId, string>> _learnt;
    private volatile Dictionary<QueueId, string> _names = [];

    /// <param name="read">Returns all queues, after a linearizable read.</param>
    /// <param name="moves">
    /// Returns the moves of queues to other Raft groups, because clients can still use a moved queue's former id.
    /// </param>
    public QueueNames(Func<Task<IReadOnlyList<QueueInfo>>> read, Func<Task<List<QueueMove>>> moves)
    {
        _queues = new(read);
        _learnt = new(() => LearnAsync(read, moves));
    }

    /// <summary>Returns the name of a queue; null if there is no such queue.</summary>
    public async ValueTask<string?> FindAsync(QueueId queue)
    {
        if (!_names.TryGetValue(queue, out var name))
        {
            name = (await _learnt.ReadAsync().ConfigureAwait(false)).GetValueOrDefault(queue);
        }

        return name;
    }

    /// <summary>Caches the name of a queue. A concurrent update may lose the entry, which only causes another read later.</summary>
    public void Add(QueueId queue, string name)
    {
        if (!_names.ContainsKey(queue))
        {
            _names = new Dictionary<QueueId, string>(_names) { [queue] = name };
        }
    }

    /// <summary>Whether there is a queue with a name.</summary>
    public async ValueTask<bool> ExistsAsync(string name) =>
        (await _queues.ReadAsync().ConfigureAwait(false)).Any(queue => queue.Name == name);

    /// <summary>Reads the names of all queues. Those of deleted queues are forgotten.</summary>
    private async Task<Dictionary<QueueId, string>> LearnAsync(Func<Task<IReadOnlyList<QueueInfo>>> read, Func<Task<List<QueueMove>>> moves)
    {
        var names = (await read().ConfigureAwait(false)).ToDictionary(static known => known.Id, static known => known.Name);
        (await moves().ConfigureAwait(false)).ForEach(move => names[move.From] = move.Name);
        return _names = names;
    }
}
