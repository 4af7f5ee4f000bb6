using System.Runtime.InteropServices;
using Wetware.Wasm;
using Wetware.Wasmtime.Interop;

namespace Wetware.Wasmtime;

/// <summary>
/// Compiles WebAssembly 3.0 to machine code with Wasmtime. The native library is loaded at the first use. A compilation cannot be
/// cancelled, so <see cref="ModuleLimits.CompileTimeMax"/> does not apply.
/// </summary>
public sealed class WasmtimeEngine : IEngine
{
    /// <inheritdoc/>
    public string Name => "wasmtime";

    /// <inheritdoc/>
    public string? Load() => Library.IsLoaded.Value ? null : $"its native library does not load on {RuntimeInformation.RuntimeIdentifier}";

    /// <inheritdoc/>
    public IModule Compile(ReadOnlyMemory<byte> bytes, CompileOptions? options = null) =>
        new WasmtimeModule(bytes.Span, options ?? CompileOptions.Default);
}
