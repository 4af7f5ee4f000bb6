namespace Wetware.Wasm.Runtime;

/// <summary>A store's share of the stack budget that it has in common with other guests.</summary>
/// <param name="stacks">The shared budget.</param>
/// <param name="stackBytes">The store's own limit.</param>
/// <param name="evict">Stops the store. Called on the thread of another guest.</param>
internal sealed class StackShare(GuestStacks stacks, int stackBytes, Action evict)
{
    /// <summary>
    /// The bytes of stack that each guest may use without charging the shared budget. Most programs use less while they wait.
    /// </summary>
    public const int FreeBytes = 8 << 10;

    /// <summary>A share grows and shrinks in steps of this many bytes, so that few guest calls need the budget's lock.</summary>
    public const int StepBytes = 4 << 10;

    // The budget of all guests together, as a number of full stacks. By default, that is 130,000 of the smallest frames.
    private const long Stacks = 4;

    /// <summary>The bytes of stack that all guests together may use before this one can be stopped (evicted).</summary>
    public long TotalBytesMax { get; } = Stacks * Math.Max(stackBytes, StoreOptions.Default.StackBytes);

    /// <summary>The bytes of stack that the store may use besides <see cref="FreeBytes"/>.</summary>
    public long Bytes { get; private set; }

    /// <summary>Resizes the share to just fit the used stack. This may evict stores, including this one.</summary>
    public void Fit(long usedBytes)
    {
        Bytes = Math.Max(0, usedBytes - FreeBytes + StepBytes) / StepBytes * StepBytes;
        stacks.Resize(this);
    }

    public void Evict() => evict();
}
