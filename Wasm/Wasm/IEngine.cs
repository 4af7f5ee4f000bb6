namespace Wetware.Wasm;

/// <summary>
/// Compiles WebAssembly: <see cref="ManagedEngine"/>, or the engine of <c>Wetware.Wasmtime</c>. Safe for concurrent use.
/// </summary>
public interface IEngine
{
    /// <summary>The name by which users choose it, in lower case.</summary>
    string Name { get; }

    /// <summary>Loads the libraries that the engine needs. An engine loads nothing before its first use.</summary>
    /// <returns>Null on success; otherwise the reason why the engine cannot run on this computer.</returns>
    string? Load();

    /// <summary>Validates and compiles a module.</summary>
    /// <param name="bytes">The module. The bytes must not change as long as the result exists.</param>
    /// <param name="options">How to compile.</param>
    /// <exception cref="ModuleException">The module is refused.</exception>
    internal IModule Compile(ReadOnlyMemory<byte> bytes, CompileOptions? options = null);
}
