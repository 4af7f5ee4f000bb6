using Wetware.Core;

namespace Wetware.Capnp;

/// <summary>
/// Limits the total memory of several messages under construction. The first segment of each message does not count. Safe for concurrent
/// use.
/// </summary>
/// <param name="bytesMax">The limit. An allocation that would exceed it throws <c>BuildBudgetException</c>.</param>
public sealed class BuildBudget(long bytesMax)
{
    private long _bytes;

    /// <summary>The bytes in use.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Takes bytes from the budget.</summary>
    /// <exception cref="BuildBudgetException">The budget does not have enough bytes left.</exception>
    internal void Take(long bytes)
    {
        if (Interlocked.Add(ref _bytes, bytes) > bytesMax)
        {
            Give(bytes);
            throw new BuildBudgetException($"the messages under construction would take more than {bytesMax} bytes");
        }
    }

    /// <summary>Returns bytes to the budget.</summary>
    internal void Give(long bytes)
    {
        var left = Interlocked.Add(ref _bytes, -bytes);
        Invariant.Check(left >= 0);
    }
}
