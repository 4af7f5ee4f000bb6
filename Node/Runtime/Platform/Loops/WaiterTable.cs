namespace Wetware.Host.Platform.Loops;

/// <summary>
/// Holds the callers that wait for an event, by key, and wakes them in the order of their arrival. Safe for concurrent use. To miss no
/// event, add and wake on the thread that changes the state.
/// </summary>
/// <param name="time">The clock for timeouts.</param>
internal sealed class WaiterTable<TKey>(TimeProvider time)
    where TKey : notnull
{
    private readonly Lock _gate = new();

    /// <summary>The waiters of each key. Invariant: no list is empty.</summary>
    private readonly Dictionary<TKey, Waiters> _keys = [];
    private volatile bool _hasWaiters;

    /// <summary>Whether any caller is waiting. Takes no lock, so that a hot path can check it before calling <c>Wake</c>.</summary>
    public bool HasWaiters => _hasWaiters;

    /// <summary>Adds a waiter, which must be passed to <see cref="WaitAsync"/>.</summary>
    /// <param name="key">What it waits for.</param>
    /// <param name="condition">Must return true for the waiter to wake; null if every <c>Wake</c> of the key may wake it.</param>
    /// <returns>Null if the condition holds already.</returns>
    public LinkedListNode<Waiter>? Add(TKey key, Func<bool>? condition = null)
    {
        if (condition?.Invoke() == true)
        {
            return null;
        }

        lock (_gate)
        {
            var waiters = _keys.GetValueOrDefault(key) ?? [];
            _keys[key] = waiters;
            waiters.Available = 0;
            _hasWaiters = true;
            return waiters.AddLast(new Waiter(key, condition));
        }
    }

    /// <summary>Waits for a result of <see cref="Add"/> to be woken. Returns false after the timeout.</summary>
    public async Task<bool> WaitAsync(Task<LinkedListNode<Waiter>?> adding, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (await adding.ConfigureAwait(false) is not { } node)
        {
            return true;
        }

        try
        {
            await node.Value.Task.WaitAsync(timeout, time, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
        finally
        {
            Remove(node);
        }
    }

    /// <summary>Wakes the waiters of a key whose conditions hold.</summary>
    /// <param name="key">The key.</param>
    /// <param name="available">
    /// The number of available items, if each waiter takes one. Only one waiter then wakes for each new item. Null for no limit.
    /// </param>
    public void Wake(TKey key, ulong? available = null)
    {
        lock (_gate)
        {
            if (!_keys.TryGetValue(key, out var entry))
            {
                return;
            }

            var left = available is { } count ? count - Math.Min(count, entry.Available) : ulong.MaxValue;
            entry.Available = available ?? 0;
            Wake(entry, left);
        }
    }

    /// <summary>Wakes up to <c>count</c> waiters of a key, although no item is new.</summary>
    public void WakeMore(TKey key, ulong count)
    {
        lock (_gate)
        {
            if (_keys.TryGetValue(key, out var entry))
            {
                Wake(entry, count);
            }
        }
    }

    public bool IsAwaited(TKey key)
    {
        lock (_gate)
        {
            return _keys.ContainsKey(key);
        }
    }

    /// <summary>Wakes the waiters of all keys whose conditions hold.</summary>
    public void WakeAll()
    {
        lock (_gate)
        {
            foreach (var key in _keys.Keys.ToArray())
            {
                Wake(key);
            }
        }
    }

    private void Wake(Waiters waiters, ulong most)
    {
        for (var next = waiters.First; most > 0 && next is { } node; )
        {
            next = node.Next;
            if (node.Value.Condition?.Invoke() != false)
            {
                Remove(node);
                node.Value.SetResult();
                most--;
            }
        }
    }

    private void Remove(LinkedListNode<Waiter> node)
    {
        lock (_gate)
        {
            var waiters = node.List;
            waiters?.Remove(node);
            if (waiters is { Count: 0 })
            {
                _keys.Remove(node.Value.Key);
                _hasWaiters = _keys.Count > 0;
            }
        }
    }

    private sealed class Waiters : LinkedList<Waiter>
    {
        /// <summary>The number of available items at the last wake. It is reset to zero when a waiter is added.</summary>
        public ulong Available { get; set; }
    }

    internal sealed class Waiter(TKey key, Func<bool>? condition) : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public TKey Key => key;

        public Func<bool>? Condition => condition;
    }
}
