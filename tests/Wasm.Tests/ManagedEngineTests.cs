namespace Wetware.Wasm.Tests;

public sealed class ManagedEngineTests() : EngineContract(new ManagedEngine());
