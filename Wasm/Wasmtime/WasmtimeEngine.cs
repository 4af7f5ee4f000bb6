using System.Runtime.InteropServices;
using Wetware.Wasm;
using Wetware.Wasmtime.Interop;

namespace Wetware.Wasmtime;

/// <summary>
/// Compiles WebAssembly 3.0 to machine code with Wasmtime. The native library is loaded at the first use. The compiler runs in a child
/// process with a low priority, which is killed when it exceeds a limit or the compilation is cancelled. A component of the world
/// <c>wasi:cli/command</c> compiles to a module with <c>_start</c>, which runs it in a child process.
/// </summary>
public sealed class WasmtimeEngine : IEngine
{
    /// <inheritdoc/>
    public string Name => "wasmtime";

    /// <summary>
    /// Whether the compiler runs in this process, for a self-contained application or for trusted modules. Then a compilation cannot be
    /// cancelled, and has no limits of time and memory.
    /// </summary>
    public bool CompilesInProcess { get; init; }

    /// <summary>
    /// The size of Wasmtime's pool of instances, up to 4,096; 0 for none. A pool makes new instances faster. With a pool, instantiation
    /// fails when all slots are in use, and for modules with several memories or tables. Each slot reserves 4 GiB of addresses for the life
    /// of the process.
    /// </summary>
    public int PooledInstances
    {
        get;
        init => field = value is >= 0 and <= 4_096 ? value : throw new ArgumentOutOfRangeException(nameof(value));
    }

    /// <inheritdoc/>
    public string? Load() =>
        !Library.IsLoaded.Value ? $"its native library does not load on {RuntimeInformation.RuntimeIdentifier}"
        : CompilesInProcess || ChildProgram.CanStart ? null
        : ChildProgram.Missing;

    /// <inheritdoc/>
    IModule IEngine.Compile(ReadOnlyMemory<byte> bytes, CompileOptions? options) => Compile(bytes, options);

    internal IModule Compile(ReadOnlyMemory<byte> bytes, CompileOptions? options = null) =>
        Outline.IsComponent(bytes.Span)
            ? new ComponentModule(bytes.Span, options ?? CompileOptions.Default, CompilesInProcess)
            : new WasmtimeModule(bytes, options ?? CompileOptions.Default, CompilesInProcess, PooledInstances);
}
