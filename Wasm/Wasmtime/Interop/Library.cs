using System.Runtime.InteropServices;

[assembly: DefaultDllImportSearchPaths(DllImportSearchPath.AssemblyDirectory | DllImportSearchPath.SafeDirectories)]

namespace Wetware.Wasmtime.Interop;

/// <summary>
/// The native library. A function of its C interface that can fail returns zero on success, and otherwise a pointer to an error, which the
/// caller must delete.
/// </summary>
internal static class Library
{
    public const string Name = "wasmtime";

    /// <summary>
    /// The Wasmtime version whose signatures and struct layouts this folder declares. A test compares it with the version of the package
    /// that contains the native library.
    /// </summary>
    public const string Version = "50.0.1";

    public static Lazy<bool> IsLoaded { get; } = new(static () => NativeLibrary.TryLoad(Name, typeof(Library).Assembly, null, out _));
}
