namespace Wetware.Wasm.Tests;

public sealed class TieredEngineTests() : EngineContract(new TieredEngine())
{
    private sealed class TieredEngine : IEngine
    {
        public string Name => "managed";

        public string? Load() => null;

        public IModule Compile(ReadOnlyMemory<byte> bytes, CompileOptions? options = null) =>
            CompiledModule.Compile(bytes, (options ?? CompileOptions.Default) with { Tiered = true });
    }
}
