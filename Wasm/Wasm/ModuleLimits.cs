using Wetware.Core;

namespace Wetware.Wasm;

/// <summary>
/// The limits for compiling a module. A module that exceeds one is rejected with <see cref="ModuleFault.LimitExceeded"/> and the name of
/// the limit.
/// </summary>
public sealed record ModuleLimits
{
    /// <summary>Pages of 64 KiB in the 32-bit address space, which is the maximum of the format.</summary>
    public const uint MemoryPagesCeiling = 65_536;

    /// <summary>The maximum number of memories of a module. Each reserves up to 4 GiB of addresses.</summary>
    internal const int MemoriesMax = 8;

    /// <summary>
    /// The maximum number of values in an exception in the managed engine, which compiles to IL. They are on the heap, and each local can
    /// keep an exception alive.
    /// </summary>
    internal const int TagParametersMax = 16;

    /// <summary>
    /// The maximum number of locals in all functions together. It is needed because four bytes of a module can declare 50,000 locals. Large
    /// real programs have less than a million.
    /// </summary>
    internal const int ModuleLocalsMax = 16_000_000;

    /// <summary>
    /// The maximum number of blocks and handlers in a function with legacy exceptions (try and catch, which are translated to try_table).
    /// Each takes about 100 bytes during its translation.
    /// </summary>
    internal const int LegacyBlocksMax = 200_000;

    /// <summary>The maximum number of bytes that the translation of legacy exceptions may add. Each try adds about 40 bytes.</summary>
    internal const int LegacyGrowthBytesMax = 32 << 20;

    /// <summary>
    /// The maximum size in bytes of the types that the translation of legacy exceptions adds. A two-byte catch can need thousands of bytes;
    /// a module from clang needs about 20 bytes in all.
    /// </summary>
    internal const int LegacyTypeBytesMax = 256 << 10;

    /// <summary>
    /// The deepest nesting of components whose legacy exceptions are translated. The translation recurses for each level.
    /// </summary>
    internal const int LegacyComponentDepthMax = 32;

    /// <summary>The default limits.</summary>
    public static ModuleLimits Default { get; } = new();

    /// <summary>The maximum size in bytes of a module. 64 MiB is enough for all tested programs from Go and C++.</summary>
    public int ModuleBytesMax { get; init; } = 64 << 20;

    /// <summary>The maximum number of function types of a module.</summary>
    public int TypesMax { get; init; } = 100_000;

    /// <summary>The maximum number of functions of a module, including imports. Each takes about 1 KB of compiler memory.</summary>
    public int FunctionsMax { get; init; } = 100_000;

    /// <summary>The maximum number of imports of a module, of all kinds.</summary>
    public int ImportsMax { get; init; } = 10_000;

    /// <summary>The maximum number of exports of a module, of all kinds.</summary>
    public int ExportsMax { get; init; } = 100_000;

    /// <summary>
    /// The maximum number of globals of a module, including imports. The same limit applies to exception tags. Each global takes 16 bytes
    /// per instance.
    /// </summary>
    public int GlobalsMax { get; init; } = 100_000;

    /// <summary>The maximum number of tables of a module, including imports.</summary>
    public int TablesMax { get; init; } = 100;

    /// <summary>The maximum number of element segments of a module, and separately of its data segments.</summary>
    public int SegmentsMax { get; init; } = 100_000;

    /// <summary>The maximum number of elements of all element segments together. Each instance may allocate memory for them.</summary>
    public int SegmentElementsMax { get; init; } = 10_000_000;

    /// <summary>
    /// The maximum number of locals of a function, including parameters. They take stack space, so the spare stack below a guest's limit
    /// depends on this value.
    /// </summary>
    public int LocalsMax { get; init; } = 50_000;

    /// <summary>The maximum number of parameters of a function type, and separately of its results.</summary>
    public int ParametersMax { get; init; } = 1_000;

    /// <summary>The maximum size in bytes of one function's body. The JIT's time for a function depends on it.</summary>
    public int BodyBytesMax { get; init; } = 8 << 20;

    /// <summary>The deepest nesting of blocks.</summary>
    public int NestingMax { get; init; } = 10_000;

    /// <summary>
    /// The maximum height of a function's operand stack. Each operand may need stack space and an IL local for each of the seven types, and
    /// IL allows 65,535 locals. A call of two bytes can push a thousand operands.
    /// </summary>
    public int OperandsMax { get; init; } = 2_000;

    /// <summary>The maximum number of targets of one br_table.</summary>
    public int BranchTargetsMax { get; init; } = 65_536;

    /// <summary>
    /// The maximum processor time to compile one module. The managed engine compiles small functions later, at their first calls.
    /// </summary>
    public TimeSpan CompileTimeMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The maximum memory in bytes to compile one module. Wasmtime's compiler process is killed at this limit. The managed engine applies
    /// it to an estimate.
    /// </summary>
    public long CompileBytesMax { get; init; } = 2L << 30;

    /// <summary>Passes <see cref="CompileOptions.Version3"/> on to the decoder.</summary>
    internal bool Version3 { get; init; } = true;

    internal void Validate()
    {
        Invariant.Check(ModuleBytesMax > 0 && BodyBytesMax > 0 && CompileTimeMax > TimeSpan.Zero);
        Invariant.Check(TypesMax >= 0 && FunctionsMax >= 0 && ImportsMax >= 0 && ExportsMax >= 0 && GlobalsMax >= 0);
        Invariant.Check(TablesMax >= 0 && SegmentsMax >= 0 && SegmentElementsMax >= 0 && BranchTargetsMax >= 0 && NestingMax > 0);
        // A method that is emitted with System.Reflection.Emit has at most 65,535 locals.
        Invariant.Check(OperandsMax is > 0 and <= 2_000);
        Invariant.Check(LocalsMax is >= 0 and <= 50_000 && ParametersMax is >= 0 and <= 1_000);
    }
}
