using Wetware.Wasm;

namespace Wetware.Rom.Linker;

/// <summary>The runtime's module, and what the linker adds to it.</summary>
internal sealed class LinkedModule(RuntimePack runtime)
{
    public RuntimePack Runtime => runtime;

    /// <summary>The added functions. One that has the name of a runtime's import replaces that import.</summary>
    public OrderedDictionary<string, Code> Functions { get; } = [with(StringComparer.Ordinal)];

    /// <summary>The added passive data segments.</summary>
    public List<byte[]> Data { get; } = [];

    /// <summary>The index of the added global, which holds the address of the shared block.</summary>
    public int SharedGlobal => runtime.Module.Globals.Count;

    /// <summary>The index of the added table entry, which is the function pointer of the gate.</summary>
    public int GatePointer => (int)runtime.Module.Tables[0].Size.Minimum;

    public Code Add(string name, string signature) => Add(name, Signatures.Parse(signature));

    public Code Add(string name, FunctionType type)
    {
        var code = new Code(this, type);
        Functions.Add(name, code);
        return code;
    }

    /// <summary>Starts the function that replaces an import of the runtime.</summary>
    /// <exception cref="LinkException">The runtime has no such import.</exception>
    public Code Supply(string import, string signature)
    {
        if (!TypeOfImport(import).Equals(Signatures.Parse(signature)))
        {
            throw Mismatch($"its import {import} has the type {TypeOfImport(import)}");
        }

        return Add(import, signature);
    }

    /// <exception cref="LinkException">The runtime has no such import.</exception>
    public FunctionType TypeOfImport(string name)
    {
        var import = runtime.Module.Imports.Find(import => import.Name == name) ?? throw Mismatch($"it does not import {name}");
        return runtime.Module.Types[(int)import.TypeIndex];
    }

    /// <summary>Returns the index that an exported function has in the runtime's own module.</summary>
    /// <exception cref="LinkException">The runtime has no such export, or it has an unexpected type.</exception>
    public uint FindExport(string name)
    {
        var export = runtime.Module.Exports.Find(export => export.Name == name && export.Kind == ExternKind.Function);
        var expected = Signatures.Parse(Signatures.RuntimeExports[name]);
        if (export is null || !runtime.Module.TypeOf(export.Index).Equals(expected))
        {
            throw Mismatch($"it does not export {name} with the type {expected}");
        }

        return export.Index;
    }

    /// <summary>Adds a passive data segment, and returns its index.</summary>
    public int AddData(byte[] bytes)
    {
        Data.Add(bytes);
        return runtime.Module.Data.Count + Data.Count - 1;
    }

    public static LinkException Mismatch(string difference) =>
        new($"the WebAssembly runtime is not the one of .NET {RuntimePack.Version}: {difference}");
}
