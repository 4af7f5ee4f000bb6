using Wetware.Wasm.Platform;

namespace Wetware.Wasm;

/// <summary>How a module is compiled.</summary>
internal sealed record CompileOptions
{
    /// <summary>The default options.</summary>
    public static CompileOptions Default { get; } = new();

    /// <summary>The limits for the module.</summary>
    public ModuleLimits Limits { get; init; } = ModuleLimits.Default;

    /// <summary>
    /// Whether the code counts its executed instructions against <see cref="StoreOptions.Fuel"/>. The count is the same on every host.
    /// </summary>
    public bool Fuel { get; init; }

    /// <summary>
    /// Whether modules may use those features of WebAssembly 3.0 that the engine supports. Tail calls are always allowed.
    /// </summary>
    public bool Version3 { get; init; } = true;

    /// <summary>
    /// The number of live instances, of all modules, for which the process must have room. If Linux allows too few memory mappings for
    /// that, instances copy their initial memory instead of mapping it copy-on-write.
    /// </summary>
    public int ExpectedInstances { get; init; }

    /// <summary>
    /// Whether the managed engine (which compiles to IL) first compiles a function without optimisation, and again when it is hot. A
    /// program then starts sooner, but its first calls need more stack, and the code stays until the process ends. Large functions are also
    /// compiled only at their first call, and the guest cannot be stopped meanwhile. So use this only in a process that runs a single
    /// program.
    /// </summary>
    public bool Tiered { get; init; }

    /// <summary>
    /// The cache in which an engine keeps native code for later processes; null for none. The managed engine does not use it.
    /// </summary>
    public CodeCache? Cache { get; init; }

    /// <summary>When cancelled, ends the compilation with an <see cref="OperationCanceledException"/>.</summary>
    public CancellationToken Cancellation { get; init; }

    internal bool UsesImages => ExpectedInstances <= MappingBudget.Process.GuestsWithImages;
}
