using System.Runtime.InteropServices;

namespace Wetware.Wasmtime.Interop;

/// <summary>Keeps an integer division by zero in the host application a catchable exception, instead of a crash.</summary>
/// <remarks>
/// When the first Wasmtime engine is created, Wasmtime takes over SIGFPE. Its handler runs on the thread's small signal stack, and passes
/// signals that do not come from guest code on to the previous handler. The .NET runtime's handler expects the thread's own stack, on which
/// it throws. On the signal stack, that handler overflows, and the process ends.
/// </remarks>
internal static partial class DivisionSignal
{
    private const int SigFpe = 8;
    private const int OnSignalStack = 0x08000000;

    /// <summary>
    /// Lets the handler run on the thread's own stack again, as it does without Wasmtime. Only x64 raises this signal for a division by
    /// zero.
    /// </summary>
    public static void UseOwnStack()
    {
        if (
            OperatingSystem.IsLinux()
            && RuntimeInformation.ProcessArchitecture == Architecture.X64
            && Read(SigFpe, 0, out var action) == 0
            && (action.Flags & OnSignalStack) != 0
        )
        {
            _ = Write(SigFpe, action with { Flags = action.Flags & ~OnSignalStack }, 0);
        }
    }

    [LibraryImport("libc", EntryPoint = "sigaction")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Read(int signal, nint next, out SignalAction current);

    [LibraryImport("libc", EntryPoint = "sigaction")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Write(int signal, in SignalAction next, nint current);

    /// <summary>The sigaction of glibc and musl: a handler, a mask of 128 bytes, flags and a restorer.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 152)]
    private readonly record struct SignalAction([field: FieldOffset(136)] int Flags);
}
