using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Wasm;
using Wetware.Wasmtime.Interop;

namespace Wetware.Wasmtime;

/// <summary>
/// The settings that Wasmtime fixes per native engine. A process uses few distinct settings, and keeps one engine for each.
/// </summary>
internal sealed record EngineSettings(bool Fuel, bool Version3, bool UsesImages, int StackBytes, int PooledInstances = 0)
{
    // The maximum number of elements of a table in the instance pool. Each slot of the pool reserves address space for that many. Large
    // programs have about 50,000.
    private const int PooledTableElements = 1 << 20;

    private static readonly ConcurrentDictionary<EngineSettings, Lazy<nint>> s_engines = new();

    public nint Engine => s_engines.GetOrAdd(this, static settings => new Lazy<nint>(settings.Create)).Value;

    public static EngineSettings Of(CompileOptions options, int pooledInstances = 0) =>
        new(options.Fuel, options.Version3, options.UsesImages, StoreOptions.Default.StackBytes, pooledInstances);

    public static EngineSettings Read(BinaryReader reader) =>
        new(reader.ReadBoolean(), reader.ReadBoolean(), reader.ReadBoolean(), reader.ReadInt32());

    /// <summary>
    /// Serializes the settings for a child process. The size of the instance pool is left out, because the child needs none.
    /// </summary>
    public void Write(BinaryWriter writer)
    {
        writer.Write(Fuel);
        writer.Write(Version3);
        writer.Write(UsesImages);
        writer.Write(StackBytes);
    }

    private nint Create()
    {
        var config = EngineApi.NewConfig();
        EngineApi.SetEpochs(config, true);
        EngineApi.SetFuel(config, Fuel);
        EngineApi.SetImages(config, UsesImages);
        EngineApi.SetStack(config, StackBytes);

        // Async stacks are never used, but Wasmtime aborts the process if their configured size is too small for the guest's stack.
        EngineApi.SetAsyncStack(config, 2 * StackBytes);

        // Mach ports are off, because the .NET runtime uses them. Threads are off, because a guest that waits on shared memory could not be
        // stopped.
        EngineApi.SetMachPorts(config, false);
        EngineApi.SetThreads(config, false);
        EngineApi.SetTypedReferences(config, Version3);
        EngineApi.SetGc(config, Version3);
        EngineApi.SetExceptions(config, Version3);
        EngineApi.SetMemory64(config, Version3);
        EngineApi.SetMultiMemory(config, Version3);
        EngineApi.SetRelaxedSimd(config, Version3);
        EngineApi.SetDeterministicSimd(config, true);
        if (PooledInstances > 0)
        {
            using var pool = new Owned(EngineApi.NewPool(), EngineApi.DeletePool);
            EngineApi.SetPoolInstances(pool.Pointer, PooledInstances);
            EngineApi.SetPoolMemories(pool.Pointer, PooledInstances);
            EngineApi.SetPoolTables(pool.Pointer, PooledInstances);
            EngineApi.SetPoolHeaps(pool.Pointer, PooledInstances);
            EngineApi.SetPoolStacks(pool.Pointer, 0);
            EngineApi.SetPoolElements(pool.Pointer, PooledTableElements);
            EngineApi.SetPool(config, pool.Pointer);
        }

        var engine = EngineApi.New(config);
        Invariant.Check(engine != 0);
        DivisionSignal.UseOwnStack();
        return engine;
    }
}
