using Wetware.Wasmtime;

namespace Wetware.Wasm.Tests;

/// <summary>Wasmtime handles the signals of hardware faults for the whole process.</summary>
public sealed class HostSignalTests
{
    [Theory]
    [InlineData(0, null)]
    public async Task Faults_of_the_application_stay_exceptions_beside_Wasmtime(int zero, string? none)
    {
        using var store = new Store();
        var module = new WasmtimeEngine().Compile(
            Wat.Bytes("""(module (func (export "go") (result i32) i32.const 1 i32.const 0 i32.div_s))""")
        );
        Assert.Throws<TrapException>(() => module.Instantiate(store, new Imports()).Call("go"));

        // A thread that has run no guest has the runtime's small signal stack.
        await Task.Factory.StartNew(
            () =>
            {
                Assert.Throws<DivideByZeroException>(() => 1 / zero);
                Assert.Throws<NullReferenceException>(() => none!.Length);
            },
            TestContext.Current.CancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
    }
}
