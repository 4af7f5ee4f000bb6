using System.Collections;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Platform.Loops;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>
/// The requests that wait for a change of keys. Each watches a key prefix. For a changed key, only the prefixes of that key are looked up,
/// so the cost does not depend on the number of other watchers. Safe for concurrent use.
/// </summary>
internal sealed class KeyWatchers(RaftLoop loop, GroupId group, ReplicatedQueues state, TimeProvider time)
{
    /// <summary>The waiters, by the hashes of their prefixes. A hash collision only causes a needless check of the change log.</summary>
    private readonly WaiterTable<ulong> _waiters = new(time);

    private readonly QueuedTickets _queued = new();

    /// <summary>Which prefix lengths have been watched since the last time that there was no waiter.</summary>
    private readonly BitArray _lengths = new(QueueLimits.KeyNameBytesMax + 1);

    /// <summary>Invariant: each waiter has been checked for the changes up to this revision.</summary>
    private ulong _observed;

    /// <summary>
    /// The last id that was given to a waiter in <c>_queued</c>, which holds those that wait for their turn at a semaphore. Each has a
    /// unique id, so that it can be woken alone.
    /// </summary>
    private ulong _lastKey;

    /// <summary>Waits until a key with a prefix has changed at a revision or later, or the time is over.</summary>
    /// <returns>The lowest revision at which there can be such a change.</returns>
    public async Task<ulong> WaitAsync(QueueQuery changes, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var prefix = changes.Key;
        var from = changes.From;
        var isNew = true;
        var (hash, key) = (0UL, 0UL);
        try
        {
            await _waiters.WaitAsync(loop.CallAsync(group, Add), timeout, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _queued.Remove(hash, changes, key);
        }

        return Volatile.Read(ref from);

        LinkedListNode<WaiterTable<ulong>.Waiter>? Add()
        {
            hash = Register(prefix.Span);
            if (!IsQueued())
            {
                return _waiters.Add(hash, HasChanged);
            }

            key = ++_lastKey;
            _queued.Add(hash, changes, key);
            return _waiters.Add(key, () => !IsQueued());
        }

        bool IsQueued() => state.Current.IsQueued(prefix.Span, changes.Window.Token, changes.Window.Ahead) == true;

        bool HasChanged()
        {
            Volatile.Write(ref from, isNew ? from : Math.Max(from, _observed + 1));
            isNew = false;
            return state.Current.HasChanges(prefix.Span, from);
        }
    }

    /// <summary>Wakes requests after a command or a snapshot. Must be called on the Raft loop.</summary>
    public void Observe(QueueMachine machine, bool isReplaced)
    {
        var log = machine.KeyChanges;
        if (isReplaced || log.Forgotten > _observed)
        {
            _waiters.WakeAll();
        }
        else if (_waiters.HasWaiters && machine.Revision > _observed)
        {
            for (var index = log.Find(_observed + 1); log.At(index) is { } change; index++)
            {
                Wake(log.Read(change.Key));
            }
        }

        _observed = machine.Revision;
    }

    /// <summary>A step of FNV-1a, which yields the hashes of all prefixes in one pass.</summary>
    private static ulong Extend(ulong hash, byte next) => unchecked((hash ^ next) * 0x100000001b3);

    private ulong Register(ReadOnlySpan<byte> prefix)
    {
        if (!_waiters.HasWaiters)
        {
            _lengths.SetAll(false);
        }

        _lengths[Math.Min(prefix.Length, QueueLimits.KeyNameBytesMax)] = true;
        var hash = 0UL;
        foreach (var next in prefix)
        {
            hash = Extend(hash, next);
        }

        return hash;
    }

    private void Wake(ReadOnlySpan<byte> key)
    {
        if (key.StartsWith(QueueLimits.ReservedNames))
        {
            return;
        }

        var hash = 0UL;
        for (var length = 0; length <= key.Length; length++)
        {
            hash = length == 0 ? hash : Extend(hash, key[length - 1]);
            if (_lengths[length])
            {
                _waiters.Wake(hash);
                while (_queued.TakeDue(hash, state.Current) is { } due)
                {
                    _waiters.Wake(due);
                }
            }
        }
    }
}
