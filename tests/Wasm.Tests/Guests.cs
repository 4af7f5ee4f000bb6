using System.Collections.Concurrent;
using System.IO.Compression;
using Wetware.Fuzz.Wasm;
using Wetware.Wasmtime;

namespace Wetware.Wasm.Tests;

/// <summary>The modules for tests: small ones built byte by byte, and programs compiled by clang.</summary>
internal static class Guests
{
    private static readonly ConcurrentDictionary<(string, string), Lazy<IModule>> s_programs = new();

    public static TheoryData<string> Engines() => ["managed", "wasmtime"];

    public static IEngine Engine(string name) => name == "managed" ? new ManagedEngine() : new WasmtimeEngine { CompilesInProcess = true };

    /// <summary>An instance of a program, which is compiled once for all tests.</summary>
    public static IInstance Start(string engine, string name, Imports imports) =>
        s_programs.GetOrAdd((engine, name), _ => new(() => Engine(engine).Compile(Program(name)))).Value.Instantiate(new Store(), imports);

    public static byte[] Program(string name)
    {
        var assembly = typeof(Guests).Assembly;
        using var stream = assembly.GetManifestResourceStream(name + ".wasm")
            ?? new BrotliStream(assembly.GetManifestResourceStream(name + ".wasm.br")!, CompressionMode.Decompress);
        using var bytes = new MemoryStream();
        stream.CopyTo(bytes);
        return bytes.ToArray();
    }

    /// <summary>Writes a large program in the form that <see cref="Program"/> reads.</summary>
    public static void Compress(byte[] program, string path)
    {
        var bytes = new byte[BrotliEncoder.GetMaxCompressedLength(program.Length)];
        Assert.True(BrotliEncoder.TryCompress(program, bytes, out var length, quality: 11, window: 24));
        File.WriteAllBytes(path, bytes[..length]);
    }

    /// <summary>
    /// Exports: spin() loops forever; recurse(n) calls itself n deep; oob(a) loads at a; trap() is unreachable; div(a, b).
    /// </summary>
    public static byte[] Misbehaving()
    {
        var module = new ModuleWriter();
        var unit = module.Type([], []);
        var unary = module.Type([ModuleWriter.I32], [ModuleWriter.I32]);
        var binary = module.Type([ModuleWriter.I32, ModuleWriter.I32], [ModuleWriter.I32]);
        module.Memory(1, 4);
        module.Table(2);
        module.Function(unit, [], [0x03, 0x40, 0x0c, 0, 0x0b], "spin");
        // local.get 0; if (result i32) local.get 0; 1; sub; call self; 1; add else 0 end
        module.Function(unary, [], [0x20, 0, 0x04, 0x7f, 0x20, 0, 0x41, 1, 0x6b, 0x10, 1, 0x41, 1, 0x6a, 0x05, 0x41, 0, 0x0b], "recurse");
        module.Function(unary, [], [0x20, 0, 0x28, 2, 0], "oob");
        module.Function(unit, [], [0x00], "trap");
        module.Function(binary, [], [0x20, 0, 0x20, 1, 0x6d], "div");
        module.Function(unary, [], [0x20, 0, 0x40, 0], "grow");
        module.Function(unary, [], [0x20, 0, 0x20, 0, 0x11, 1, 0], "indirect");
        module.Elements(0, 2);
        return module.ToArray();
    }

    /// <summary>
    /// The text of a module whose go(n) runs some code n calls deep. On the way back, each call sets the first byte of the memory to 1.
    /// </summary>
    public static string Descent(string bottom) =>
        $"""
            (import "h" "f" (func $host)) (memory (export "memory") 1) (tag $t) (table funcref (elem $host))
            (func $go (export "go") (param i32)
              (if (local.get 0) (then (call $go (i32.sub (local.get 0) (i32.const 1)))) (else {bottom}))
              (i32.store8 (i32.const 0) (i32.const 1)))
            """;

    public static Instance Instantiate(
        byte[] bytes,
        StoreOptions? options = null,
        Imports? imports = null,
        CompileOptions? compile = null
    ) => Instance.Create(new Store(options), CompiledModule.Compile(bytes, compile), imports ?? new Imports());

    public static TrapKind TrapOf(Action run) => Assert.Throws<TrapException>(run).Kind;
}
