using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Frontier;

/// <summary>
/// The keys by which a queue detects duplicates. If the queue remembers them only for a limited time (the window), they are in two sets:
/// after each window, the older set is forgotten, and the newer one takes its place. So each key is known for at least one window, and at
/// most for twice as long.
/// </summary>
/// <param name="milliseconds">How long a key is remembered; 0 for no limit.</param>
/// <param name="store">Stores the keys.</param>
internal sealed class DedupeWindow(ulong milliseconds, IBlockStore store)
{
    /// <summary>The keys that were added since <see cref="Since"/>.</summary>
    public KeySet New { get; private set; } = new(store, Limits.RecentDedupeKeysMax);

    /// <summary>The older keys that are not forgotten yet.</summary>
    public KeySet Old { get; private set; } = new(store, Limits.RecentDedupeKeysMax);

    /// <summary>When the newer set began, on the replicated clock. Zero if there is no limit.</summary>
    public ulong Since { get; private set; }

    /// <summary>How long a key is remembered; 0 for no limit.</summary>
    public ulong Milliseconds { get; set; } = milliseconds;

    public int Count => New.Count + Old.Count;

    /// <summary>This object's contribution to the digest (the hash of the replicated state).</summary>
    public ulong Hash => Milliseconds == 0 ? New.HashSum : StateHash.Mix(New.HashSum, Old.HashSum ^ Since);

    public bool Contains(UInt128 key) => New.Contains(key) || Old.Contains(key);

    /// <summary>Adds a key that is not known.</summary>
    public void Add(UInt128 key) => New.Add(key);

    /// <summary>Forgets the keys whose time has passed.</summary>
    /// <returns>Whether a window had passed, so that the sets were rotated.</returns>
    public bool Forget(ulong clock, KeySetReclaimer reclaimer)
    {
        if (Milliseconds == 0 || clock - Since < Milliseconds)
        {
            return false;
        }

        Invariant.Check(clock > Since);
        for (var rotations = clock - Since < 2 * Milliseconds ? 1 : 2; rotations > 0; rotations--)
        {
            reclaimer.Add(Old);
            (Old, New) = (New, new(store, Limits.RecentDedupeKeysMax));
        }

        Since = clock;
        return true;
    }

    /// <summary>Frees the keys of a queue that is deleted.</summary>
    public void Free(KeySetReclaimer reclaimer)
    {
        reclaimer.Add(New);
        reclaimer.Add(Old);
    }

    /// <summary>
    /// Sets the beginning of the newer set, while a snapshot is loaded or when the clock or the length of the window changes.
    /// </summary>
    public void RestoreSince(ulong clock) => Since = clock;
}
