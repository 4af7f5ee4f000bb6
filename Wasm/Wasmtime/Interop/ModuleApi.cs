using System.Runtime.InteropServices;

namespace Wetware.Wasmtime.Interop;

/// <summary>Modules, and the types of their imports and exports.</summary>
internal static unsafe partial class ModuleApi
{
    [LibraryImport(Library.Name, EntryPoint = "wasmtime_module_validate")]
    public static partial nint Validate(nint engine, ReadOnlySpan<byte> bytes, nint count);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_module_new")]
    public static partial nint Compile(nint engine, ReadOnlySpan<byte> bytes, nint count, out nint module);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_module_deserialize")]
    public static partial nint Deserialize(nint engine, ReadOnlySpan<byte> bytes, nint count, out nint module);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_module_serialize")]
    public static partial nint Serialize(nint module, out Vector code);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_module_image_range")]
    public static partial void ImageRange(nint module, out nint start, out nint end);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_module_delete")]
    public static partial void Delete(nint module);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_module_imports")]
    public static partial void Imports(nint module, out Vector imports);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_module_exports")]
    public static partial void Exports(nint module, out Vector exports);

    [LibraryImport(Library.Name, EntryPoint = "wasm_importtype_vec_delete")]
    public static partial void DeleteImports(ref Vector imports);

    [LibraryImport(Library.Name, EntryPoint = "wasm_exporttype_vec_delete")]
    public static partial void DeleteExports(ref Vector exports);

    [LibraryImport(Library.Name, EntryPoint = "wasm_byte_vec_delete")]
    public static partial void DeleteBytes(ref Vector bytes);

    [LibraryImport(Library.Name, EntryPoint = "wasm_importtype_module")]
    public static partial Vector* ImportModule(nint import);

    [LibraryImport(Library.Name, EntryPoint = "wasm_importtype_name")]
    public static partial Vector* ImportName(nint import);

    [LibraryImport(Library.Name, EntryPoint = "wasm_importtype_type")]
    public static partial nint ImportType(nint import);

    [LibraryImport(Library.Name, EntryPoint = "wasm_exporttype_name")]
    public static partial Vector* ExportName(nint export);

    [LibraryImport(Library.Name, EntryPoint = "wasm_exporttype_type")]
    public static partial nint ExportType(nint export);

    [LibraryImport(Library.Name, EntryPoint = "wasm_externtype_kind")]
    public static partial byte Kind(nint type);

    [LibraryImport(Library.Name, EntryPoint = "wasm_externtype_as_functype_const")]
    public static partial nint AsFunction(nint type);

    [LibraryImport(Library.Name, EntryPoint = "wasm_functype_params")]
    public static partial Vector* Parameters(nint type);

    [LibraryImport(Library.Name, EntryPoint = "wasm_functype_results")]
    public static partial Vector* Results(nint type);

    [LibraryImport(Library.Name, EntryPoint = "wasm_valtype_new")]
    public static partial nint NewValueType(byte kind);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_wasm_valtype_v128")]
    public static partial nint NewVectorType();

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_wasm_valtype_equal")]
    [return: MarshalAs(UnmanagedType.U1)]
    public static partial bool AreEqual(nint one, nint other);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_linker_new")]
    public static partial nint NewLinker(nint engine);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_linker_allow_shadowing")]
    public static partial void AllowShadowing(nint linker, [MarshalAs(UnmanagedType.U1)] bool isOn);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_linker_define_func_unchecked")]
    public static partial nint Define(
        nint linker,
        nint module,
        nint moduleBytes,
        nint name,
        nint nameBytes,
        nint type,
        delegate* unmanaged<nint, nint, nint, nint, nint> function,
        nint data,
        nint finalizer
    );

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_linker_delete")]
    public static partial void DeleteLinker(nint linker);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_linker_instantiate_pre")]
    public static partial nint Prepare(nint linker, nint module, ref nint prepared);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_instance_pre_delete")]
    public static partial void DeletePrepared(nint prepared);
}
