using System.Runtime.InteropServices;

namespace Wetware.Wasmtime.Interop;

/// <summary>Errors, traps and their stack traces.</summary>
internal static unsafe partial class FaultApi
{
    [LibraryImport(Library.Name, EntryPoint = "wasmtime_error_new", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint NewError(string message);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_error_message")]
    public static partial void ErrorMessage(nint error, out Vector message);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_error_exit_status")]
    [return: MarshalAs(UnmanagedType.U1)]
    public static partial bool ExitStatus(nint error, out uint status);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_error_delete")]
    public static partial void DeleteError(nint error);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_trap_new", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint NewTrap(string message, nint bytes);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_trap_code")]
    [return: MarshalAs(UnmanagedType.U1)]
    public static partial bool TrapCode(nint trap, out byte code);

    [LibraryImport(Library.Name, EntryPoint = "wasm_trap_message")]
    public static partial void TrapMessage(nint trap, out Vector message);

    [LibraryImport(Library.Name, EntryPoint = "wasm_trap_trace")]
    public static partial void Trace(nint trap, out Vector frames);

    [LibraryImport(Library.Name, EntryPoint = "wasm_trap_delete")]
    public static partial void DeleteTrap(nint trap);

    [LibraryImport(Library.Name, EntryPoint = "wasm_frame_func_index")]
    public static partial int Function(nint frame);

    [LibraryImport(Library.Name, EntryPoint = "wasmtime_frame_func_name")]
    public static partial Vector* FunctionName(nint frame);

    [LibraryImport(Library.Name, EntryPoint = "wasm_frame_module_offset")]
    public static partial nint Offset(nint frame);

    [LibraryImport(Library.Name, EntryPoint = "wasm_frame_vec_delete")]
    public static partial void DeleteFrames(ref Vector frames);
}
