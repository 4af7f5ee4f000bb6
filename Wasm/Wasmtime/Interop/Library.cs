using System.Runtime.InteropServices;

[assembly: DefaultDllImportSearchPaths(DllImportSearchPath.AssemblyDirectory | DllImportSearchPath.SafeDirectories)]

namespace Wetware.Wasmtime.Interop;

/// <summary>The native library. A function of its C interface that can fail returns an error, which the caller owns, or zero.</summary>
internal static class Library
{
    public const string Name = "wasmtime";

    /// <summary>The version whose layouts this folder describes. A test compares it with the package.</summary>
    public const string Version = "50.0.1";

    public static Lazy<bool> IsLoaded { get; } = new(static () => NativeLibrary.TryLoad(Name, typeof(Library).Assembly, null, out _));
}
