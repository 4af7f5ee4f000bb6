using System.Runtime.InteropServices;

namespace Wetware.Wasmtime.Interop;

/// <summary>Components, and Wasmtime's own WASI preview 2.</summary>
internal static unsafe partial class ComponentApi
{
    [LibraryImport(Library.Name, EntryPoint = "wasmtime_component_new")]
    public static partial nint Compile(nint engine, ReadOnlySpan<byte> bytes, nint count, out nint component);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_component_deserialize")]
    public static partial nint Deserialize(nint engine, ReadOnlySpan<byte> bytes, nint count, out nint component);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_component_serialize")]
    public static partial nint Serialize(nint component, out Vector code);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_component_delete")]
    public static partial void Delete(nint component);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_component_get_export_index", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint Export(nint component, nint parent, string name, nint nameBytes);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_component_export_index_delete")]
    public static partial void DeleteExport(nint export);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_component_linker_new")]
    public static partial nint NewLinker(nint engine);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_component_linker_add_wasip2")]
    public static partial nint AddWasi(nint linker);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_component_linker_instantiate")]
    public static partial nint Instantiate(nint linker, nint context, nint component, out StoreItem instance);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_component_instance_get_func")]
    [return: MarshalAs(UnmanagedType.U1)]
    public static partial bool Function(in StoreItem instance, nint context, nint export, out StoreItem function);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_component_func_call")]
    public static partial nint Call(in StoreItem function, nint context, nint arguments, nint count, ref Tagged result, nint results);

    [LibraryImport(Library.Name, EntryPoint = "wasi_config_new")]
    public static partial nint NewWasi();

    [LibraryImport(Library.Name, EntryPoint = "wasi_config_set_argv", StringMarshalling = StringMarshalling.Utf8)]
    [return: MarshalAs(UnmanagedType.U1)]
    public static partial bool SetArguments(nint wasi, nint count, string[] arguments);

    [LibraryImport(Library.Name, EntryPoint = "wasi_config_set_env", StringMarshalling = StringMarshalling.Utf8)]
    [return: MarshalAs(UnmanagedType.U1)]
    public static partial bool SetEnvironment(nint wasi, nint count, string[] names, string[] values);

    [LibraryImport(Library.Name, EntryPoint = "wasi_config_inherit_stdin")]
    public static partial void InheritInput(nint wasi);

    [LibraryImport(Library.Name, EntryPoint = "wasi_config_set_stdout_custom")]
    public static partial void SetOutput(nint wasi, delegate* unmanaged<nint, byte*, nint, nint> write, nint data, nint finalizer);

    [LibraryImport(Library.Name, EntryPoint = "wasi_config_set_stderr_custom")]
    public static partial void SetError(nint wasi, delegate* unmanaged<nint, byte*, nint, nint> write, nint data, nint finalizer);

    [LibraryImport(Library.Name, EntryPoint = "wasi_config_preopen_dir", StringMarshalling = StringMarshalling.Utf8)]
    [return: MarshalAs(UnmanagedType.U1)]
    public static partial bool Preopen(nint wasi, string host, string guest, [MarshalAs(UnmanagedType.U1)] bool isWritable);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_context_set_wasi")]
    public static partial nint SetWasi(nint context, nint wasi);
}
