using Wetware.Wasm;
using Wetware.Wasm.Wasi;
using Wetware.Wasmtime.Interop;

namespace Wetware.Wasmtime;

/// <summary>
/// A compiled component of the world <c>wasi:cli/command</c>. Its caller runs it like a WASI preview 1 module, through <c>_start</c>.
/// </summary>
internal sealed class ComponentModule : IModule
{
    public const string Entry = "_start";

    // The name of the interface that a command exports. Wasmtime matches this name to every version 0.2.x.
    private const string RunInterface = "wasi:cli/run@0.2.0";

    private readonly EngineSettings _settings;
    private readonly byte[] _code;

    public ComponentModule(ReadOnlySpan<byte> bytes, CompileOptions options, bool isInProcess)
    {
        if (bytes.Length > options.Limits.ModuleBytesMax)
        {
            throw new ModuleException(ModuleFault.LimitExceeded, $"a component has at most {options.Limits.ModuleBytesMax} bytes");
        }

        _settings = EngineSettings.Of(options);
        using var component = new Owned(Compiler.Components.Compile(bytes, _settings, options, isInProcess), ComponentApi.Delete);
        FindRun(component.Pointer).Dispose();
        _code = Compiler.Components.Serialize(component.Pointer);
    }

    public IEnumerable<(string Module, string Name, ExternKind Kind)> Imports => [];

    public long SizeBytes => _code.Length;

    /// <exception cref="ModuleException">The component is not a command.</exception>
    public static Owned FindRun(nint component)
    {
        using var world = Export(component, 0, RunInterface);
        return Export(component, world.Pointer, "run");
    }

    public FunctionType? TypeOf(string export) => export == Entry ? new FunctionType([], []) : null;

    public IInstance Instantiate(Store store, Imports imports)
    {
        store.CountInstance();
        var settings = _settings with { StackBytes = store.Options.StackBytes };
        return new ComponentInstance(store, new ComponentJob(_code, settings, store.Options, imports.WasiOptions as WasiOptions ?? new()));
    }

    private static Owned Export(nint component, nint parent, string name) =>
        ComponentApi.Export(component, parent, name, name.Length) is var export and not 0
            ? new Owned(export, ComponentApi.DeleteExport)
            : throw new ModuleException(ModuleFault.Invalid, $"the component is not a command: it does not export {name}");
}
