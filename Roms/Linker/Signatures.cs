using Wetware.Wasm;

namespace Wetware.Rom.Linker;

/// <summary>
/// The functions that the linker's code may call. In a signature, <c>i</c> is i32, <c>l</c> is i64 and <c>d</c> is f64, and the result
/// follows the colon.
/// </summary>
internal static class Signatures
{
    public const string WasiModule = "wasi_snapshot_preview1";
    public const string SocketModule = "ww";

    public static IReadOnlyDictionary<string, string> Host { get; } =
        new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["args_get"] = "ii:i",
            ["args_sizes_get"] = "ii:i",
            ["clock_res_get"] = "ii:i",
            ["clock_time_get"] = "ili:i",
            ["environ_get"] = "ii:i",
            ["environ_sizes_get"] = "ii:i",
            ["fd_close"] = "i:i",
            ["fd_fdstat_get"] = "ii:i",
            ["fd_filestat_get"] = "ii:i",
            ["fd_filestat_set_size"] = "il:i",
            ["fd_filestat_set_times"] = "illi:i",
            ["fd_pread"] = "iiili:i",
            ["fd_prestat_dir_name"] = "iii:i",
            ["fd_prestat_get"] = "ii:i",
            ["fd_pwrite"] = "iiili:i",
            ["fd_read"] = "iiii:i",
            ["fd_readdir"] = "iiili:i",
            ["fd_seek"] = "ilii:i",
            ["fd_sync"] = "i:i",
            ["fd_write"] = "iiii:i",
            ["path_create_directory"] = "iii:i",
            ["path_filestat_get"] = "iiiii:i",
            ["path_filestat_set_times"] = "iiiilli:i",
            ["path_open"] = "iiiiillii:i",
            ["path_readlink"] = "iiiiii:i",
            ["path_remove_directory"] = "iii:i",
            ["path_rename"] = "iiiiii:i",
            ["path_symlink"] = "iiiii:i",
            ["path_unlink_file"] = "iii:i",
            ["poll_oneoff"] = "iiii:i",
            ["proc_exit"] = "i:",
            ["random_get"] = "ii:i",
            ["sock_read"] = "iii:i",
            ["sock_write"] = "iii:i",
        };

    public static IReadOnlyDictionary<string, string> RuntimeExports { get; } =
        new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["__wasm_call_ctors"] = ":",
            ["_emscripten_stack_alloc"] = "i:i",
            ["_emscripten_stack_restore"] = "i:",
            ["emscripten_stack_get_current"] = ":i",
            ["malloc"] = "i:i",
            ["mono_background_exec"] = ":",
            ["mono_jiterp_parse_option"] = "i:i",
            ["mono_wasm_add_assembly"] = "iii:i",
            ["mono_wasm_assembly_find_class"] = "iii:i",
            ["mono_wasm_assembly_find_method"] = "iii:i",
            ["mono_wasm_assembly_load"] = "i:i",
            ["mono_wasm_execute_timer"] = ":",
            ["mono_wasm_invoke_jsexport"] = "ii:",
            ["mono_wasm_load_runtime"] = "iiii:",
            ["mono_wasm_set_main_args"] = "ii:",
        };

    public static string ModuleOf(string hostFunction) =>
        hostFunction.StartsWith("sock_", StringComparison.Ordinal) ? SocketModule : WasiModule;

    public static FunctionType Parse(string signature)
    {
        var parts = signature.Split(':');
        return new([.. parts[0].Select(TypeOf)], [.. parts[1].Select(TypeOf)]);
    }

    private static ValType TypeOf(char letter) =>
        letter switch
        {
            'i' => ValType.I32,
            'l' => ValType.I64,
            'd' => ValType.F64,
            _ => throw new ArgumentOutOfRangeException(nameof(letter)),
        };
}
