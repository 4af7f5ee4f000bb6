using System.Text.Json;
using Wetware.Rom.Host;
using Wetware.Wasm;
using Wetware.Wasm.Binary;

namespace Wetware.Rom.Linker;

/// <summary>Makes a WASI module from the runtime and a program's assemblies. The runtime's own code stays as it is.</summary>
internal static class RomLinker
{
    public const string Start = "_start";
    public const string Gate = "rom_gate";

    /// <exception cref="LinkException">The runtime's imports or exports are not the expected ones.</exception>
    public static byte[] Link(RuntimePack runtime, ProgramAssemblies assemblies, SortedDictionary<string, string> properties)
    {
        var module = new LinkedModule(runtime);
        RuntimeImports.Supply(module);
        AddGate(module, assemblies.UsesSocket);
        AddStart(module, assemblies, properties);
        return new ModuleWriter(module).Write();
    }

    /// <summary>
    /// Adds the function through which C# calls each <see cref="NativeFunction"/>. It takes the arguments from memory, because the
    /// runtime's interpreter can call only functions with a few signatures.
    /// </summary>
    private static void AddGate(LinkedModule module, bool usesSocket)
    {
        var gate = module.Add(Gate, "ii:i");
        foreach (var function in Enum.GetValues<NativeFunction>())
        {
            var name = JsonNamingPolicy.SnakeCaseLower.ConvertName(function.ToString());
            if (!usesSocket && Signatures.ModuleOf(name) == Signatures.SocketModule)
            {
                continue;
            }

            var type = Signatures.Parse(Signatures.Host.GetValueOrDefault(name) ?? Signatures.RuntimeExports[name]);
            gate.Get(0).Int((int)function).Emit(Code.I32Eq).Begin(Op.If);
            for (var i = 0; i < type.Parameters.Length; i++)
            {
                gate.Get(1).Access(type.Parameters[i] == ValType.I64 ? Code.I64Load : Op.I32Load, i * sizeof(long));
            }

            gate.Call(name);
            if (type.Results.IsEmpty)
            {
                gate.Int(0);
            }

            gate.Emit(Op.Return).End();
        }

        gate.Emit(Op.Unreachable);
    }

    private static void AddStart(LinkedModule module, ProgramAssemblies assemblies, SortedDictionary<string, string> properties)
    {
        var start = module.Add(Start, ":");

        // The shared block is the first thing on the C stack, which is still zero.
        var shared = start.NewLocal();
        start.Int(SharedBlock.Bytes).Call("_emscripten_stack_alloc").Emit(Op.LocalTee, shared).Emit(Op.GlobalSet, module.SharedGlobal);
        start.Call("__wasm_call_ctors");
        StartRuntime(start, assemblies, properties);

        var startup = start.NewLocal();
        start.Text("Wetware.Rom").Call("mono_wasm_assembly_load").Text("Wetware.Rom").Text("Startup");
        start.Call("mono_wasm_assembly_find_class").Set(startup);
        start.Get(shared).Int(module.GatePointer).Access(Op.I32Store, SharedBlock.GateOffset);
        start.Get(shared).Text(assemblies.Program).Access(Op.I32Store, SharedBlock.ProgramOffset);
        start.Get(shared).Get(startup).Text("Answer").Int(1).Call("mono_wasm_assembly_find_method");
        start.Access(Op.I32Store, SharedBlock.SyscallsOffset);
        start.Get(startup).Text("Run").Int(1).Call("mono_wasm_assembly_find_method").Get(shared).Call("mono_wasm_invoke_jsexport");
    }

    private static void StartRuntime(Code start, ProgramAssemblies assemblies, SortedDictionary<string, string> properties)
    {
        // These features compile hot code to new WebAssembly modules, which only JavaScript can load.
        foreach (var feature in new[] { "traces", "interp-entry", "jit-call" })
        {
            start.Text($"--no-jiterpreter-{feature}-enabled").Call("mono_jiterp_parse_option").Drop();
        }

        foreach (var (name, bytes) in assemblies.Files)
        {
            start.Text(name).Bytes(bytes).Int(bytes.Length).Call("mono_wasm_add_assembly").Drop();
        }

        // The arguments are the debug level, and the runtime's properties: their count, names and values.
        start.Int(0).Int(properties.Count);
        PushTexts(start, [.. properties.Keys]);
        PushTexts(start, [.. properties.Values]);
        start.Call("mono_wasm_load_runtime");
    }

    /// <summary>Pushes the address of an array of C strings.</summary>
    private static void PushTexts(Code code, string[] texts)
    {
        var array = code.NewLocal();
        code.Int(texts.Length * sizeof(int)).Call(RuntimeImports.Allocate).Set(array);
        for (var i = 0; i < texts.Length; i++)
        {
            code.Get(array).Text(texts[i]).Access(Op.I32Store, i * sizeof(int));
        }

        code.Get(array);
    }
}
