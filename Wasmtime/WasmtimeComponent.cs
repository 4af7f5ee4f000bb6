using Wetware.Wasm;
using Wetware.Wasm.Wasi;
using Wetware.Wasmtime.Interop;

namespace Wetware.Wasmtime;

/// <summary>
/// Runs a component of the world <c>wasi:cli/command</c> as the program of this process, with Wasmtime's WASI preview 2. It uses the
/// standard streams of the process and has no network. Only the end of the process stops it, so nodes do not run components.
/// </summary>
public static class WasmtimeComponent
{
    // Wasmtime finds every version 0.2.x by this name.
    private const string RunInterface = "wasi:cli/run@0.2.0";
    private const string RunFunction = "run";
    private const byte ResultKind = 19;

    /// <summary>Whether the bytes start like a component, and not like a module.</summary>
    public static bool IsComponent(ReadOnlySpan<byte> bytes) => bytes is [0, (byte)'a', (byte)'s', (byte)'m', _, _, 1, 0, ..];

    /// <summary>Compiles a component and runs it to its end.</summary>
    /// <param name="bytes">The component.</param>
    /// <param name="wasi">Its arguments, environment and folders. The other options do not apply.</param>
    /// <param name="limits">The limits of its stack, its fuel, and each of its memories and tables.</param>
    /// <param name="options">How to compile.</param>
    /// <returns>The exit code.</returns>
    /// <exception cref="ModuleException">The component is refused.</exception>
    /// <exception cref="LinkException">It is not a command, it imports more than WASI, or a folder cannot be opened.</exception>
    /// <exception cref="TrapException">It trapped.</exception>
    public static Task<uint> RunAsync(ReadOnlyMemory<byte> bytes, WasiOptions wasi, StoreOptions limits, CompileOptions options)
    {
        var run = new Task<uint>(() => Run(bytes.Span, wasi, limits, options), TaskCreationOptions.RunContinuationsAsynchronously);
        GuestThread.Create(run.RunSynchronously, limits).Start();
        return run;
    }

    private static uint Run(ReadOnlySpan<byte> bytes, WasiOptions wasi, StoreOptions limits, CompileOptions options)
    {
        var settings = new EngineSettings(limits.Fuel is not null, options.Version3, limits.StackBytes);
        using var component = new Owned(Compiler.Components.Compile(bytes, settings, options, isInProcess: true), ComponentApi.Delete);
        using var world = Export(component, 0, RunInterface);
        using var export = Export(component, world.Pointer, RunFunction);
        using var linker = new Owned(ComponentApi.NewLinker(settings.Engine), ComponentApi.DeleteLinker);
        using var store = new Owned(StoreApi.New(settings.Engine, 0, 0), StoreApi.Delete);
        var context = StoreApi.Context(store.Pointer);
        StoreApi.Limit(store.Pointer, (long)limits.MemoryPagesMax * Memory.PageBytes, limits.TableElementsMax, limits.InstancesMax, -1, -1);
        StoreApi.SetDeadline(context, long.MaxValue);
        Faults.ThrowIfUnlinked(limits.Fuel is { } fuel ? StoreApi.SetFuel(context, fuel) : 0);
        Grant(context, wasi);
        Faults.ThrowIfUnlinked(ComponentApi.AddWasi(linker.Pointer));
        Faults.ThrowIfUnlinked(ComponentApi.Instantiate(linker.Pointer, context, component.Pointer, out var instance));
        if (!ComponentApi.Function(instance, context, export.Pointer, out var function))
        {
            throw new LinkException($"the component is not a command: its {RunFunction} is not a function");
        }

        var result = default(Tagged);
        var error = ComponentApi.Call(function, context, 0, 0, ref result, 1);
        if (error == 0)
        {
            return result.Kind == ResultKind && (byte)result.Item.Head != 0 ? 0u : 1u;
        }

        var hasExited = FaultApi.ExitStatus(error, out var code);
        var message = Faults.Message(error);
        return hasExited ? code : throw new TrapException(TrapKind.Other, -1, "the component", 0, what: message);
    }

    private static Owned Export(Owned component, nint parent, string name) =>
        ComponentApi.Export(component.Pointer, parent, name, name.Length) is var export and not 0
            ? new Owned(export, ComponentApi.DeleteExport)
            : throw new LinkException($"the component is not a command: it does not export {name}");

    private static void Grant(nint context, WasiOptions options)
    {
        var wasi = ComponentApi.NewWasi();
        ComponentApi.SetArguments(wasi, options.Arguments.Count, [.. options.Arguments]);
        ComponentApi.SetEnvironment(wasi, options.Environment.Count, [.. options.Environment.Keys], [.. options.Environment.Values]);
        ComponentApi.InheritInput(wasi);
        ComponentApi.InheritOutput(wasi);
        ComponentApi.InheritError(wasi);
        var closed = options.Preopens.FirstOrDefault(folder =>
            !ComponentApi.Preopen(wasi, folder.HostPath, folder.GuestPath, folder.Writable)
        );
        Faults.ThrowIfUnlinked(ComponentApi.SetWasi(context, wasi));
        if (closed is not null)
        {
            throw new LinkException($"the folder {closed.HostPath} cannot be opened");
        }
    }
}
