namespace Wetware.Wasm;

/// <summary>Compiles WebAssembly 2.0 with tail calls, exceptions, multiple memories and extended constants to IL.</summary>
public sealed class ManagedEngine : IEngine
{
    /// <inheritdoc/>
    public string Name => "managed";

    /// <inheritdoc/>
    public string? Load() =>
        System.Runtime.CompilerServices.RuntimeFeature.IsDynamicCodeSupported ? null : "this process cannot generate code";

    /// <inheritdoc/>
    IModule IEngine.Compile(ReadOnlyMemory<byte> bytes, CompileOptions? options) => CompiledModule.Compile(bytes, options);
}
