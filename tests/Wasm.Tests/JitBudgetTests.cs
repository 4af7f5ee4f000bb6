using System.Runtime;
using Wetware.Fuzz.Wasm;

namespace Wetware.Wasm.Tests;

public class JitBudgetTests
{
    private static readonly CompileOptions s_tight = new() { Limits = new() { CompileBytesMax = 16 << 20 } };

    [Theory]
    [InlineData(1, 20_000, 0)]
    [InlineData(1, 10, 1_000)]
    [InlineData(400, 200, 0)]
    [InlineData(1_000, 0, 1_000)]
    public void A_module_that_would_cost_the_JIT_too_much_is_refused(int functions, int calls, int values)
    {
        var function = $"(func (type 0) {Repeat("local.get 0", calls > 0 ? values : 0)} {Repeat("call 0", calls)} unreachable)";
        var bytes = Wat.Bytes(
            $"(type (func (param {Repeat("i32", values)}) (result {Repeat("i32", values)}))) {Repeat(function, functions)}"
        );
        Assert.Contains("16 MiB", Refusal(bytes), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(20, "16 MiB")]
    [InlineData(100_000, "limit on module locals")]
    public void A_few_bytes_cannot_declare_billions_of_locals(int functions, string reason)
    {
        var module = new ModuleWriter();
        var unit = module.Type([], []);
        for (var i = 0; i < functions; i++)
        {
            module.Function(unit, [(50_000, ModuleWriter.I32)], [], null);
        }

        Assert.Contains(reason, Refusal(module.ToArray()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_guest_does_not_compile_a_large_function_itself()
    {
        var text = $"""(func) (func (export "small")) (func (export "large") {Repeat("call 0", 2_000)})""";
        var instance = Guests.Instantiate(Wat.Bytes(text));
        instance.Call("small");
        var before = JitInfo.GetCompiledILBytes(currentThread: true);
        instance.Call("large");
        Assert.InRange(JitInfo.GetCompiledILBytes(currentThread: true) - before, 0, 8 << 10);
    }

    private static string Refusal(byte[] bytes) => Assert.Throws<ModuleException>(() => CompiledModule.Compile(bytes, s_tight)).Message;

    private static string Repeat(string text, int count) => string.Join(' ', Enumerable.Repeat(text, count));
}
