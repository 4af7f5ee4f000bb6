using Wetware.Core;

namespace Wetware.Wasm;

/// <summary>The limits that all WebAssembly instances (guests) in one store share.</summary>
internal sealed record StoreOptions
{
    /// <summary>The default options.</summary>
    public static StoreOptions Default { get; } = new();

    /// <summary>
    /// The maximum number of 64 KiB pages of an instance, divided equally among its memories. Beyond it, memory.grow fails.
    /// </summary>
    public uint MemoryPagesMax { get; init; } = 16_384;

    /// <summary>
    /// The maximum number of table elements of an instance, divided equally among its tables. 10 million references take 80 MB.
    /// </summary>
    public uint TableElementsMax { get; init; } = 10_000_000;

    /// <summary>The maximum number of instances in the store.</summary>
    public int InstancesMax { get; init; } = 100;

    /// <summary>
    /// Bytes of thread stack for the guests' nested calls. A thread from <see cref="GuestThread"/> has all of them. A call from any other
    /// thread has at most <see cref="ForeignStackBytesMax"/>.
    /// </summary>
    public int StackBytes { get; init; } = 1 << 20;

    /// <summary>
    /// Bytes of guest stack on a thread that <see cref="GuestThread"/> did not create. It is small, because the size of such a thread's
    /// stack is unknown.
    /// </summary>
    public const int ForeignStackBytesMax = 256 << 10;

    /// <summary>
    /// The number of instructions that guests can execute; null for no limit. Counted only in modules compiled with <see
    /// cref="CompileOptions.Fuel"/>.
    /// </summary>
    public long? Fuel { get; init; }

    /// <summary>The time from the store's creation until its guests are stopped; null for no limit.</summary>
    public TimeSpan? WallTimeMax { get; init; }

    /// <summary>The clock for <see cref="WallTimeMax"/>.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>The scheduler whose time slices the store shares with others; null to run without one.</summary>
    public GuestTurns? Turns { get; init; }

    /// <summary>The stack budget that a store of the managed (IL) engine shares with others; null for the process's default.</summary>
    public GuestStacks? Stacks { get; init; }

    internal void Validate()
    {
        Invariant.Check(MemoryPagesMax <= ModuleLimits.MemoryPagesCeiling && InstancesMax > 0);
        Invariant.Check(TableElementsMax <= int.MaxValue / sizeof(long));
        Invariant.Check(StackBytes is >= 64 << 10 and <= 64 << 20);
        Invariant.Check(Fuel is null or >= 0);
        Invariant.Check(WallTimeMax is null || WallTimeMax > TimeSpan.Zero);
    }
}
