using Wetware.Testing;
using Wetware.Wasmtime;
using Wetware.Wasmtime.Interop;

namespace Wetware.Wasm.Tests;

public sealed class WasmtimeEngineTests() : EngineContract(new WasmtimeEngine())
{
    [Theory]
    [InlineData("(memory 1) (memory $b 7)", "(memory.size $b)")]
    [InlineData("""(memory (export "memory") i64 7)""", "(i32.wrap_i64 (memory.size))")]
    [InlineData("""(tag $t (export "t") (param i32))""", "(try_table (catch $t 0) (throw $t (i32.const 7))) unreachable")]
    [InlineData(
        """(type $s (struct (field i32))) (func (export "f") (param (ref $s) v128))""",
        "(struct.get $s 0 (struct.new $s (i32.const 7)))"
    )]
    public void Version_3_runs_unless_it_is_turned_off(string declarations, string code)
    {
        var text = $"""{declarations} (func (export "go") (result i32) {code})""";
        Assert.Equal(7, Start(text).Call("go")[0].AsI32());
        Assert.Throws<ModuleException>(() =>
            new WasmtimeEngine().Compile(Wat.Bytes($"(module {text})"), new CompileOptions { Version3 = false })
        );
    }

    [Fact]
    public void Version_3_is_no_way_around_the_limits_or_into_the_host()
    {
        var limits = new StoreOptions { MemoryPagesMax = 16 };
        Assert.Throws<LinkException>(() => Start("(type (struct)) (memory 9)", limits: limits));
        Assert.Throws<LinkException>(() => Start("(tag) (memory 9)", limits: limits));
        Assert.Throws<LinkException>(() => Start("(memory 9) (memory 9)", limits: limits));
        Assert.Throws<LinkException>(() => Start("""(type $s (struct)) (import "h" "f" (func (param (ref $s))))"""));
        Assert.Throws<ModuleException>(() => Start("(memory 1 1 shared)"));
        var hungry = Start(
            """(type $a (array i8)) (func (export "go") (drop (array.new_default $a (i32.const 9000000))))""",
            limits: limits
        );
        Assert.Equal(TrapKind.Other, Guests.TrapOf(() => hungry.Call("go")));
        Assert.Equal(TrapKind.Other, Guests.TrapOf(() => Start("""(tag $t) (func (export "go") (throw $t))""").Call("go")));
    }

    [Fact]
    public void A_hostile_module_ends_at_a_limit_or_a_cancellation_and_the_next_one_is_compiled()
    {
        var hostile = Wat.Bytes($"(module (func {string.Concat(Enumerable.Repeat("loop call 0 end ", 100_000))}))");
        Assert.Contains("MiB of memory", Refusal(new() { CompileBytesMax = 64 << 20 }), StringComparison.Ordinal);
        Assert.Contains("0.1 s", Refusal(new() { CompileTimeMax = TimeSpan.FromSeconds(0.1) }), StringComparison.Ordinal);
        using var soon = new CancellationTokenSource(100);
        Assert.Throws<OperationCanceledException>(() => new WasmtimeEngine().Compile(hostile, new() { Cancellation = soon.Token }));
        Assert.Empty(Start("""(func (export "go"))""").Call("go"));

        string Refusal(ModuleLimits limits) =>
            Assert.Throws<ModuleException>(() => new WasmtimeEngine().Compile(hostile, new() { Limits = limits })).Message;
    }

    [Fact]
    public void A_pooled_instance_starts_clean_and_a_full_pool_refuses()
    {
        const string Swap = """(func (export "go") (result i32) (i32.load (i32.const 0)) (i32.store (i32.const 0) (i32.const 9)))""";
        var module = new WasmtimeEngine { PooledInstances = 1 }.Compile(Wat.Bytes($"""(module (memory (data "a")) {Swap})"""));
        for (var i = 0; i < 2; i++)
        {
            using var store = new Store();
            Assert.Equal('a', module.Instantiate(store, new Imports()).Call("go")[0].AsI32());
            Assert.Throws<LinkException>(() => module.Instantiate(store, new Imports()));
        }
    }

    [Fact]
    public void The_layouts_are_those_of_the_package() =>
        Assert.Contains(
            $"\"Wasmtime\" Version=\"{Library.Version}\"",
            File.ReadAllText(Path.Combine(Conformance.Root, "Directory.Packages.props")),
            StringComparison.Ordinal
        );
}
