namespace Wetware.Wasm;

/// <summary>How a module is compiled.</summary>
public sealed record CompileOptions
{
    /// <summary>The default options.</summary>
    public static CompileOptions Default { get; } = new();

    /// <summary>The limits for the module.</summary>
    public ModuleLimits Limits { get; init; } = ModuleLimits.Default;

    /// <summary>
    /// Whether the code counts its executed instructions against <see cref="StoreOptions.Fuel"/>. The count is the same on every machine.
    /// </summary>
    public bool Fuel { get; init; }

    /// <summary>Whether modules may use the features of WebAssembly 3.0 that the engine has. Tail calls are always allowed.</summary>
    public bool Version3 { get; init; } = true;

    /// <summary>Where an engine keeps machine code for later processes; null for nowhere. The managed engine keeps none.</summary>
    public CodeCache? Cache { get; init; }

    /// <summary>Ends a compilation with an <see cref="OperationCanceledException"/>.</summary>
    public CancellationToken Cancellation { get; init; }
}
