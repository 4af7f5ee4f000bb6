using System.Runtime.InteropServices;

namespace Wetware.Cli.ConsoleIO;

/// <summary>Writes to standard output and error on Linux and macOS, and reports the errors that <see cref="Console"/> hides.</summary>
internal static partial class UnixConsole
{
    // POLLOUT, EINTR, and EAGAIN of Linux and macOS.
    private const short Writable = 4;
    private const int Interrupted = 4;
    private const int AgainLinux = 11;
    private const int AgainMac = 35;

    /// <summary>Whether a write that failed with this errno can succeed when it is repeated.</summary>
    public static bool IsTransient(int error) => error == Interrupted || error == (OperatingSystem.IsLinux() ? AgainLinux : AgainMac);

    /// <returns>The bytes written; -1 for an error.</returns>
    public static int Write(bool isError, ReadOnlySpan<byte> bytes) => (int)Write(isError ? 2 : 1, bytes, bytes.Length);

    /// <summary>Waits until a write would succeed or fail without blocking. Returns false after the timeout.</summary>
    public static bool WaitUntilWritable(bool isError, int milliseconds)
    {
        var request = new PollRequest(isError ? 2 : 1, Writable, 0);
        while (true)
        {
            var ready = Poll(ref request, 1, milliseconds);
            if (ready >= 0 || Marshal.GetLastPInvokeError() != Interrupted)
            {
                return ready != 0;
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint Write(int descriptor, ReadOnlySpan<byte> bytes, nint count);

    [LibraryImport("libc", EntryPoint = "poll", SetLastError = true)]
    private static partial int Poll(ref PollRequest request, nuint count, int milliseconds);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct PollRequest(int File, short Events, short Returned);
}
