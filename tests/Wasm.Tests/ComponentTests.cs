using System.IO.Pipelines;
using Wetware.Wasm.Wasi;
using Wetware.Wasmtime;

namespace Wetware.Wasm.Tests;

public sealed class ComponentTests
{
    private static readonly Lazy<IModule> s_copy = new(static () =>
        new WasmtimeEngine().Compile(
            File.ReadAllBytes(Path.Combine(Testing.Conformance.Root, "tests/Wasm.Tests/Guests/Component/copy.wasm"))
        )
    );

    [Fact]
    public void A_component_has_its_arguments_environment_and_streams()
    {
        var bytes = Enumerable.Range(0, 300_000).Select(static i => (byte)(i % 251)).ToArray();
        using MemoryStream input = new(bytes),
            output = new(),
            error = new();
        using var store = new Store();
        var wasi = new WasiOptions
        {
            Arguments = ["copy", "one"],
            Environment = new Dictionary<string, string> { ["A"] = "other", ["B"] = "two" },
            Input = input,
            Output = output,
            Error = error,
        };
        Assert.Equal(0u, Run(s_copy.Value, store, wasi));
        Assert.Equal(bytes, output.ToArray());
        Assert.Equal("onetwo"u8, error.ToArray());
    }

    [Fact]
    public async Task A_component_that_waits_is_stopped_with_its_process()
    {
        var (input, output) = (new Pipe(), new Pipe());
        using var store = new Store();
        var run = Task.Run(() => Run(s_copy.Value, store, new() { Input = input.Reader.AsStream(), Output = output.Writer.AsStream() }));
        await input.Writer.WriteAsync(new byte[1]);
        await Task.WhenAny(run, output.Reader.ReadAsync().AsTask());
        using var child = System.Diagnostics.Process.GetProcessById(store.ChildProcessId);
        store.Interrupt();
        Assert.Equal(TrapKind.Interrupted, (await Assert.ThrowsAsync<TrapException>(() => run)).Kind);
        Assert.True(child.HasExited);
    }

    [Theory]
    [InlineData("unreachable", 1, "unreachable")]
    [InlineData("(loop br 0)", 1, "fuel")]
    [InlineData("(loop br 0)", 8, "memory")]
    public void A_trap_or_a_limit_ends_a_component(string code, int instances, string reason)
    {
        using var store = new Store(new StoreOptions { MemoryPagesMax = 256, Fuel = instances == 1 ? 20_000_000 : null });
        var trap = Assert.Throws<TrapException>(() => Run(Command(code, instances), store, new()));
        Assert.Contains(reason, trap.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_component_may_have_legacy_exceptions()
    {
        using var store = new Store();
        Assert.Equal(1u, Run(Command("try catch_all unreachable end", 1), store, new()));
    }

    [Fact]
    public void Only_a_command_is_accepted_and_its_failure_is_exit_code_1()
    {
        using var store = new Store();
        Assert.Equal(1u, Run(Command("", 1), store, new()));
        Assert.Throws<ModuleException>(() => new WasmtimeEngine().Compile(Wat.Bytes("(component)")));
    }

    private static uint Run(IModule module, Store store, WasiOptions options)
    {
        using var wasi = new WasiProcess(options);
        return WasiProcess.Run(module.Instantiate(store, wasi.Define(new Imports())));
    }

    /// <summary>Each instance fills a memory of 16 MB.</summary>
    private static IModule Command(string code, int instances)
    {
        var text = $"""
            (component
              (core module $m (memory 256) (start 0)
                (func (memory.fill (i32.const 0) (i32.const 1) (i32.const 16000000)))
                (func (export "run") (result i32) {code} i32.const 1))
              {string.Concat(Enumerable.Repeat("(core instance (instantiate $m))", instances))}
              (func $run (result (result)) (canon lift (core func 0 "run")))
              (instance $cli (export "run" (func $run)))
              (export "wasi:cli/run@0.2.3" (instance $cli)))
            """;
        return new WasmtimeEngine().Compile(Wat.Bytes(text), new CompileOptions { Fuel = true });
    }
}
