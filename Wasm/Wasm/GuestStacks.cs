using Wetware.Core;
using Wetware.Wasm.Runtime;

namespace Wetware.Wasm;

/// <summary>
/// A stack budget that is shared by guests (running WebAssembly programs) of the managed engine, which compiles to IL. Their stacks need a
/// limit, because every garbage collection pauses the process while it walks all their frames. When the budget is exceeded, the guest with
/// the deepest stack is stopped, so that it cannot starve the others. Safe for concurrent use.
/// </summary>
internal sealed class GuestStacks
{
    private readonly Lock _lock = new();

    // Invariant: the sum of the values is _total.
    private readonly Dictionary<StackShare, long> _held = [];
    private long _total;

    /// <summary>The default budget, for stores whose options do not set one.</summary>
    internal static GuestStacks Common { get; } = new();

    /// <summary>
    /// Records the new size of a store's share. This may stop (evict) the stores with the deepest stacks, including that store itself.
    /// </summary>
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
                // Evicting under the lock is safe: the evicted guest needs this lock to return its share, so its store cannot be disposed
                // meanwhile.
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
