using Wetware.Core;

namespace Wetware.Wasm.Runtime;

/// <summary>
/// A store's part of the stack that all guests of the managed engine share. Every garbage collection visits all their frames, and stops the
/// process meanwhile. When they have too many, the deepest guest ends, so it cannot take what modest ones need.
/// </summary>
/// <param name="stackBytes">The store's own limit.</param>
/// <param name="evict">Stops the store. Called on the thread of another guest.</param>
internal sealed class StackShare(int stackBytes, Action evict)
{
    /// <summary>Bytes of stack that a guest has without a share. Most programs wait with less.</summary>
    public const int FreeBytes = 8 << 10;

    /// <summary>Bytes by which a share changes, so that few calls take the lock.</summary>
    public const int StepBytes = 4 << 10;

    // All guests together have as much as so many full stacks: by default, 130,000 of the smallest frames.
    private const long Stacks = 4;

    private static readonly Lock s_lock = new();

    // Invariant: the sum of the values is s_total.
    private static readonly Dictionary<StackShare, long> s_held = [];
    private static long s_total;

    private readonly long _totalBytesMax = Stacks * Math.Max(stackBytes, StoreOptions.Default.StackBytes);
    private readonly Action _evict = evict;

    /// <summary>What the store may use besides <see cref="FreeBytes"/>.</summary>
    public long Bytes { get; private set; }

    /// <summary>Makes the share just large enough for a stack. This may evict stores, also its own.</summary>
    public void Fit(long usedBytes)
    {
        Bytes = Math.Max(0, usedBytes - FreeBytes + StepBytes) / StepBytes * StepBytes;
        lock (s_lock)
        {
            Release();
            if (Bytes == 0)
            {
                return;
            }

            s_total += s_held[this] = Bytes;
            while (
                s_total > _totalBytesMax && s_held.MaxBy(static held => held.Value).Key is { } deepest && s_total > deepest._totalBytesMax
            )
            {
                // Its guest needs the lock to leave, so the store is not disposed meanwhile.
                deepest.Release();
                deepest._evict();
            }
        }
    }

    private void Release()
    {
        s_total -= s_held.Remove(this, out var bytes) ? bytes : 0;
        Invariant.Check(s_total >= s_held.Count * (long)StepBytes);
    }
}
