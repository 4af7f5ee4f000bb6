using System.Globalization;
using System.Net.Sockets;

namespace Wetware.Host.Net;

/// <summary>
/// Tracks how close this process is to its limit of file descriptors. Without free ones, a process cannot open the next file of its log,
/// connect to a peer or load a library, and fails. So connections from outside must leave some.
/// </summary>
internal static class Descriptors
{
    private const string LimitsFile = "/proc/self/limits";
    private const string LimitLine = "Max open files";

    /// <summary>The limit of the process; very large if the system does not report one.</summary>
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

    private static int ReadMax()
    {
        try
        {
            var line = File.Exists(LimitsFile)
                ? File.ReadLines(LimitsFile).FirstOrDefault(static line => line.StartsWith(LimitLine, StringComparison.Ordinal))
                : null;
            var words = line?[LimitLine.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
            return words is [var soft, ..] && int.TryParse(soft, CultureInfo.InvariantCulture, out var max) ? max : int.MaxValue;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return int.MaxValue;
        }
    }
}
