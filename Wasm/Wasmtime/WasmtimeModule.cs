using Wetware.Core;
using Wetware.Wasm;
using Wetware.Wasm.Legacy;
using Wetware.Wasm.Runtime;
using Wetware.Wasmtime.Interop;

namespace Wetware.Wasmtime;

/// <summary>A module that Wasmtime has compiled. Its code is released some time after the last reference and instance are gone.</summary>
internal sealed unsafe class WasmtimeModule : IModule
{
    // Added to each module's size. Even the smallest module takes memory mappings and a file descriptor, so a cache's size limit must also
    // bound the number of modules.
    private const int OverheadBytes = 512 << 10;

    private readonly Lazy<Func<int, int>> _origins;
    private readonly Outline _outline;
    private readonly Signatures _signatures;
    private readonly EngineSettings _settings;

    // The linked module for each stack size. The stack size is a setting of the native engine, so each size needs its own copy.
    private readonly Dictionary<int, Linked> _linked = [];

    public WasmtimeModule(ReadOnlyMemory<byte> bytes, CompileOptions options, bool isInProcess, int pooledInstances)
    {
        _origins = new(() => Origins(bytes));
        _outline = Outline.Of(bytes.Span, options.Limits);
        _settings = EngineSettings.Of(options, pooledInstances);
        var module = Compiler.Modules.Compile(bytes.Span, _settings, options, isInProcess);
        ModuleApi.ImageRange(module, out var start, out var end);
        Invariant.Check(start <= end);
        SizeBytes = end - start + bytes.Length + OverheadBytes;
        _signatures = new Signatures(module);
        _linked[_settings.StackBytes] = Link(module, _settings, SizeBytes);
    }

    public IEnumerable<(string Module, string Name, ExternKind Kind)> Imports =>
        _signatures.Imports.Select(static import => (import.Module, import.Name, import.Kind));

    public long SizeBytes { get; }

    public FunctionType? TypeOf(string export) => _signatures.Functions.GetValueOrDefault(export);

    public IInstance Instantiate(Store store, Imports imports)
    {
        var functions = _signatures.Imports.ConvertAll(import => Resolve(import, imports));
        var wanted = store.Options.StackBytes;
        var linked = WithStack(GuestThread.Room() >= wanted ? wanted : Math.Min(wanted, StoreOptions.ForeignStackBytesMax));
        if (linked.Prepared.IsInvalid)
        {
            throw new LinkException("incompatible import type: one name is imported with two types");
        }

        store.CountInstance();
        var instance = new WasmtimeInstance(store, linked.Settings, _outline, _signatures, functions) { Origins = _origins };
        store.Own(instance);
        instance.Start(linked.Prepared.Pointer);
        GC.KeepAlive(linked);
        return instance;
    }

    /// <summary>Repeats the edits that were made before compilation, so that a trap can report an offset in the original module.</summary>
    private static Func<int, int> Origins(ReadOnlyMemory<byte> bytes)
    {
        if (!LegacyExceptions.AreIn(bytes.Span))
        {
            return StopChecks.Add(bytes).Origins();
        }

        var final = LegacyExceptions.Translate(bytes);
        var (first, second) = (final.Origins(), StopChecks.Add(final.ToArray()).Origins());
        return offset => first(second(offset));
    }

    private static HostFunction Resolve(Signatures.Import import, Imports imports) =>
        imports.Find(import.Module, import.Name) switch
        {
            null => throw new LinkException($"unknown import: {import.Kind} {import.Module}.{import.Name}"),
            Delegate function
                when DelegateShape.Of(function.GetType()) is { NeedsManagedEngine: false } shape && shape.Type.Equals(import.Type) =>
                new HostFunction(function),
            _ => throw new LinkException($"incompatible import type: {import.Kind} {import.Module}.{import.Name}"),
        };

    /// <summary>
    /// Defines each imported function once for all instances. At a call, the import's number selects the delegate of the running instance.
    /// </summary>
    private static Linked Link(nint module, EngineSettings settings, long bytes)
    {
        GC.AddMemoryPressure(bytes);
        var linker = ModuleApi.NewLinker(settings.Engine);
        ModuleApi.AllowShadowing(linker, true);
        ModuleApi.Imports(module, out var imports);
        for (var i = 0; i < imports.Count; i++)
        {
            var import = imports.Items[i];
            if (ModuleApi.AsFunction(ModuleApi.ImportType(import)) is var type and not 0)
            {
                var (space, name) = (*ModuleApi.ImportModule(import), *ModuleApi.ImportName(import));
                var error = ModuleApi.Define(
                    linker,
                    space.Data,
                    space.Count,
                    name.Data,
                    name.Count,
                    type,
                    &WasmtimeInstance.OnImport,
                    i,
                    0
                );
                Invariant.Check(error == 0);
            }
        }

        ModuleApi.DeleteImports(ref imports);

        // Preparing fails if the module has imports that the host cannot offer. The error is ignored here, because instantiation reports
        // it.
        nint prepared = 0;
        _ = Faults.Message(ModuleApi.Prepare(linker, module, ref prepared));
        ModuleApi.DeleteLinker(linker);
        return new Linked(settings, new Owned(module, Delete), new Owned(prepared, ModuleApi.DeletePrepared));

        void Delete(nint unused)
        {
            ModuleApi.Delete(unused);
            GC.RemoveMemoryPressure(bytes);
        }
    }

    private Linked WithStack(int bytes)
    {
        lock (_linked)
        {
            if (!_linked.TryGetValue(bytes, out var linked))
            {
                var settings = _settings with { StackBytes = bytes };
                _linked[bytes] = linked = Link(
                    Compiler.Modules.Copy(_linked[_settings.StackBytes].Module.Pointer, settings),
                    settings,
                    SizeBytes
                );
            }

            return linked;
        }
    }

    private sealed record Linked(EngineSettings Settings, Owned Module, Owned Prepared);
}
