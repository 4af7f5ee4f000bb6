using Wetware.Core;
using Wetware.Wasm.Runtime;

namespace Wetware.Wasm;

/// <summary>
/// The stack that some guests of the managed engine share. Every garbage collection visits all their frames, and stops the process
/// meanwhile. When they have too many, the deepest guest ends, so it cannot take what modest ones need. Safe for concurrent use.
/// </summary>
public sealed class GuestStacks
{
    private readonly Lock _lock = new();

    // Invariant: the sum of the values is _total.
    private readonly Dictionary<StackShare, long> _held = [];
    private long _total;

    /// <summary>For the stores whose options name no other.</summary>
    internal static GuestStacks Common { get; } = new();

    /// <summary>Records the new size of a share. This may evict stores, also its own.</summary>
    internal void Resize(StackShare share)
    {
        lock (_lock)
        {
            Release(share);
            if (share.Bytes == 0)
            {
                return;
            }

            _total += _held[share] = share.Bytes;
            while (
                _total > share.TotalBytesMax && _held.MaxBy(static held => held.Value).Key is { } deepest && _total > deepest.TotalBytesMax
            )
            {
                // Its guest needs the lock to leave, so the store is not disposed meanwhile.
                Release(deepest);
                deepest.Evict();
            }
        }
    }

    private void Release(StackShare share)
    {
        _total -= _held.Remove(share, out var bytes) ? bytes : 0;
        Invariant.Check(_total >= _held.Count * (long)StackShare.StepBytes);
    }
}
