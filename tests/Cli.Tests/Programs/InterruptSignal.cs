using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Wetware.Cli.Tests.Programs;

/// <summary>A shell starts a background job with SIGINT ignored, and children inherit that. The tests of Ctrl-C need the default.</summary>
internal static partial class InterruptSignal
{
    private const int Interrupt = 2;
    private const nint Default = 0;
    private const nint Ignore = 1;

    [ModuleInitializer]
    internal static unsafe void Restore()
    {
        // The handler is the first field of struct sigaction on Linux and on macOS.
        var action = stackalloc nint[32];
        if (!OperatingSystem.IsWindows() && SignalAction(Interrupt, null, action) == 0 && action[0] == Ignore)
        {
            _ = Signal(Interrupt, Default);
        }
    }

    [LibraryImport("libc", EntryPoint = "sigaction")]
    private static unsafe partial int SignalAction(int signal, nint* action, nint* old);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint Signal(int signal, nint handler);
}
