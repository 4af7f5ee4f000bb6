using System.Net.Sockets;
using System.Runtime.InteropServices;
using Wetware.Core.Threading;

namespace Wetware.Host.Platform.Net;

/// <summary>
/// Tracks how close this process is to its limit of file descriptors. Without free ones, a process cannot open the next file of its log,
/// connect to a peer or load a library, and fails. So some descriptors are reserved, and incoming connections cannot use them.
/// </summary>
internal static partial class Descriptors
{
    // RLIMIT_NOFILE.
    private const int OpenFilesLinux = 7;
    private const int OpenFilesMac = 8;

    /// <summary>The process's limit on open file descriptors; very large if the system does not report one.</summary>
    public static int Max { get; } = ReadMax();

    /// <summary>The number of descriptors that are reserved for the node itself.</summary>
    public static int Reserve { get; } = Math.Clamp(Max / 4, Limits.DescriptorsReservedMin, Limits.DescriptorsReservedMax);

    /// <summary>
    /// Whether connections from outside must wait. A new descriptor gets the lowest free number, which shows how many are in use.
    /// </summary>
    /// <param name="reserve">The number of descriptors that must stay free.</param>
    public static bool AreScarce(int reserve)
    {
        if (Max == int.MaxValue)
        {
            return false;
        }

        try
        {
            using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            return probe.Handle >= Max - reserve;
        }
        catch (SocketException)
        {
            return true;
        }
    }

    /// <summary>
    /// The retry policy of a listener that is short of descriptors. It must poll, because the system does not signal when a descriptor
    /// becomes free.
    /// </summary>
    public static Retry NewRetry() => new(TimeSpan.FromMilliseconds(100));

    private static int ReadMax()
    {
        Span<ulong> softAndHard = [0, 0];
        return !OperatingSystem.IsWindows() && GetLimit(OperatingSystem.IsLinux() ? OpenFilesLinux : OpenFilesMac, softAndHard) == 0
            ? int.CreateSaturating(softAndHard[0])
            : int.MaxValue;
    }

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    private static partial int GetLimit(int resource, Span<ulong> limits);
}
