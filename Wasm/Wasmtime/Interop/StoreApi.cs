using System.Runtime.InteropServices;

namespace Wetware.Wasmtime.Interop;

/// <summary>Stores, and the instances in them.</summary>
internal static unsafe partial class StoreApi
{
    [LibraryImport(Library.Name, EntryPoint = "wasmtime_store_new")]
    public static partial nint New(nint engine, nint data, nint finalizer);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_store_context")]
    public static partial nint Context(nint store);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_store_limiter")]
    public static partial void Limit(nint store, long memoryBytes, long tableElements, long instances, long tables, long memories);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_store_epoch_deadline_callback")]
    public static partial void OnEpoch(
        nint store,
        delegate* unmanaged<nint, nint, ulong*, byte*, nint> function,
        nint data,
        nint finalizer
    );

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_store_delete")]
    public static partial void Delete(nint store);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_context_set_epoch_deadline")]
    public static partial void SetDeadline(nint context, ulong epochs);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_context_set_fuel")]
    public static partial nint SetFuel(nint context, long fuel);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_context_get_fuel")]
    public static partial nint GetFuel(nint context, out long fuel);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_instance_pre_instantiate")]
    public static partial nint Instantiate(nint prepared, nint context, out StoreItem instance, ref nint trap);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_instance_export_get", StringMarshalling = StringMarshalling.Utf8)]
    [return: MarshalAs(UnmanagedType.U1)]
    public static partial bool Export(nint context, in StoreItem instance, string name, nint nameBytes, out Tagged item);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_caller_export_get", StringMarshalling = StringMarshalling.Utf8)]
    [return: MarshalAs(UnmanagedType.U1)]
    public static partial bool CallerExport(nint caller, string name, nint nameBytes, out Tagged item);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_func_call_unchecked")]
    public static partial nint Call(nint context, in StoreItem function, void* values, nint count, ref nint trap);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_memory_data")]
    public static partial byte* MemoryBase(nint context, in StoreItem memory);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_memory_data_size")]
    public static partial nint MemoryBytes(nint context, in StoreItem memory);
}
