using System.Runtime.InteropServices;

namespace Wetware.Wasmtime.Interop;

/// <summary>Engines and their configuration.</summary>
internal static partial class EngineApi
{
    [LibraryImport(Library.Name, EntryPoint = "wasm_config_new")]
    public static partial nint NewConfig();

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_config_epoch_interruption_set")]
    public static partial void SetEpochs(nint config, [MarshalAs(UnmanagedType.U1)] bool isOn);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_config_consume_fuel_set")]
    public static partial void SetFuel(nint config, [MarshalAs(UnmanagedType.U1)] bool isOn);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_config_memory_init_cow_set")]
    public static partial void SetImages(nint config, [MarshalAs(UnmanagedType.U1)] bool isOn);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_config_macos_use_mach_ports_set")]
    public static partial void SetMachPorts(nint config, [MarshalAs(UnmanagedType.U1)] bool isOn);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_config_wasm_threads_set")]
    public static partial void SetThreads(nint config, [MarshalAs(UnmanagedType.U1)] bool isOn);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_config_wasm_gc_set")]
    public static partial void SetGc(nint config, [MarshalAs(UnmanagedType.U1)] bool isOn);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_config_wasm_function_references_set")]
    public static partial void SetTypedReferences(nint config, [MarshalAs(UnmanagedType.U1)] bool isOn);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_config_wasm_exceptions_set")]
    public static partial void SetExceptions(nint config, [MarshalAs(UnmanagedType.U1)] bool isOn);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_config_wasm_memory64_set")]
    public static partial void SetMemory64(nint config, [MarshalAs(UnmanagedType.U1)] bool isOn);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_config_wasm_multi_memory_set")]
    public static partial void SetMultiMemory(nint config, [MarshalAs(UnmanagedType.U1)] bool isOn);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_config_wasm_relaxed_simd_set")]
    public static partial void SetRelaxedSimd(nint config, [MarshalAs(UnmanagedType.U1)] bool isOn);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_config_wasm_relaxed_simd_deterministic_set")]
    public static partial void SetDeterministicSimd(nint config, [MarshalAs(UnmanagedType.U1)] bool isOn);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_config_max_wasm_stack_set")]
    public static partial void SetStack(nint config, nint bytes);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_config_async_stack_size_set")]
    public static partial void SetAsyncStack(nint config, nint bytes);

    [LibraryImport(Library.Name, EntryPoint = "wasm_engine_new_with_config")]
    public static partial nint New(nint config);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_engine_increment_epoch")]
    public static partial void IncrementEpoch(nint engine);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_pooling_allocation_config_new")]
    public static partial nint NewPool();

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_pooling_allocation_config_delete")]
    public static partial void DeletePool(nint pool);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_pooling_allocation_config_total_core_instances_set")]
    public static partial void SetPoolInstances(nint pool, int count);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_pooling_allocation_config_total_memories_set")]
    public static partial void SetPoolMemories(nint pool, int count);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_pooling_allocation_config_total_tables_set")]
    public static partial void SetPoolTables(nint pool, int count);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_pooling_allocation_config_total_gc_heaps_set")]
    public static partial void SetPoolHeaps(nint pool, int count);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_pooling_allocation_config_total_stacks_set")]
    public static partial void SetPoolStacks(nint pool, int count);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_pooling_allocation_config_table_elements_set")]
    public static partial void SetPoolElements(nint pool, nint count);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_pooling_allocation_strategy_set")]
    public static partial void SetPool(nint config, nint pool);
}
