using System.Net.Sockets;

namespace Wetware.Rpc.Transport;

/// <summary>The file of a Unix socket, which stays when its process is killed. <c>DeleteIfStale</c> removes such a leftover.</summary>
internal static class SocketFile
{
    // The error of opening a socket as a file: ENXIO on Linux, EOPNOTSUPP on macOS, ERROR_CANT_ACCESS_FILE on Windows.
    private static readonly int s_isSocket =
        OperatingSystem.IsLinux() ? 6
        : OperatingSystem.IsWindows() ? unchecked((int)0x80070780)
        : 102;

    /// <summary>
    /// Deletes the file if it is a socket on which no process listens. Any other file stays, so that the later attempt to bind to its path
    /// reports the error.
    /// </summary>
    public static void DeleteIfStale(UnixDomainSocketEndPoint endPoint)
    {
        var path = endPoint.ToString();
        try
        {
            if (File.Exists(path) && IsRefused(endPoint) && IsSocket(path))
            {
                File.Delete(path);
            }
        }
        catch (UnauthorizedAccessException)
        {
            throw new SocketException((int)SocketError.AccessDenied);
        }
    }

    private static bool IsRefused(UnixDomainSocketEndPoint endPoint)
    {
        // On Linux, a blocking connect would hang if the listener's backlog is full. On Windows, only a blocking connect reports a refusal.
        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
        {
            Blocking = OperatingSystem.IsWindows(),
        };
        try
        {
            probe.Connect(endPoint);
            return false;
        }
        catch (SocketException failure)
        {
            return failure.SocketErrorCode == SocketError.ConnectionRefused;
        }
    }

    private static bool IsSocket(string path)
    {
        try
        {
            File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose();
            return false;
        }
        catch (IOException failure)
        {
            return failure.HResult == s_isSocket;
        }
    }
}
