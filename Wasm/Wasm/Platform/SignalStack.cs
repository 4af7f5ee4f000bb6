using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Wasm.Platform;

/// <summary>
/// Makes a thread on Linux use part of its own stack as its signal stack (sigaltstack), which saves four memory mappings. Wasmtime then
/// allocates no signal stack. The .NET runtime's signal stack is made inaccessible meanwhile, so that the kernel merges it with the guard
/// pages beside it.
/// </summary>
internal readonly unsafe partial struct SignalStack : IDisposable
{
    /// <summary>
    /// The size of the signal stack in bytes. Wasmtime would replace a smaller signal stack, and the .NET runtime would then never release
    /// the signal stack that it has allocated.
    /// </summary>
    public const int Bytes = 256 << 10;

    private const int ProtNone = 0;
    private const int ProtReadWrite = 3;

    // MAP_PRIVATE, MAP_FIXED, MAP_ANONYMOUS and MAP_STACK. Only mappings with equal flags merge.
    private const int FixedStack = 0x2 | 0x10 | 0x20 | 0x20000;

    private readonly Description _previous;

    /// <param name="start">
    /// The lowest address of the part of the thread's stack that becomes the signal stack. The thread must not use it for anything else.
    /// </param>
    public SignalStack(nuint start)
    {
        var own = new Description(start, 0, Bytes);
        Invariant.Check(start + Bytes < (nuint)(&own));
        if (OperatingSystem.IsLinux() && Exchange(own, out _previous) == 0)
        {
            _ = Remap(ProtNone);
        }
    }

    /// <summary>Restores the runtime's signal stack, so that the runtime releases it when the thread ends.</summary>
    public void Dispose() => _ = _previous.Length > 0 && Remap(ProtReadWrite) && Exchange(_previous, out _) == 0;

    /// <summary>
    /// Maps the runtime's signal stack again with the given protection. A stack that does not consist of whole pages is left as it is.
    /// </summary>
    private bool Remap(int protection) =>
        _previous.Length == 0
        || (_previous.Start | _previous.Length) % (nuint)Environment.SystemPageSize != 0
        || Map(_previous.Start, _previous.Length, protection, FixedStack, -1, 0) != -1;

    [LibraryImport("libc", EntryPoint = "sigaltstack")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Exchange(in Description next, out Description previous);

    [LibraryImport("libc", EntryPoint = "mmap")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint Map(nuint address, nuint length, int protection, int flags, int file, nint offset);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Description(nuint Start, int Flags, nuint Length);
}
