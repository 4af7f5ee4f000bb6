namespace Wetware.Host.Tests;

/// <summary>The multiaddrs of Unix sockets.</summary>
internal static class UnixAddress
{
    /// <summary>The address of a full path, also one of Windows.</summary>
    public static string Of(string path) => "/unix/" + path.Replace('\\', '/').TrimStart('/');
}
