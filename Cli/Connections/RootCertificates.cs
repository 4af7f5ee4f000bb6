using System.Runtime.InteropServices;

namespace Wetware.Cli.Connections;

/// <summary>
/// Speeds up commands by hiding the system's root certificates. On Linux, .NET parses all of them at the first TLS handshake, although
/// connections to nodes are verified by peer id and do not need them.
/// </summary>
internal static partial class RootCertificates
{
    private static bool s_isSkipped;

    /// <summary>Makes <see cref="Skip"/> do nothing, for a command that also connects to web sites.</summary>
    public static void Keep() => s_isSkipped = true;

    /// <summary>
    /// Hides the system's root certificates from this process, on Linux. Call it only in commands that use no HTTPS, and before they start
    /// other threads.
    /// </summary>
    public static void Skip()
    {
        if (OperatingSystem.IsLinux() && !Interlocked.Exchange(ref s_isSkipped, true))
        {
            // Set the variables through the C library, because the native TLS code does not see those set through Environment. A failure is
            // ignored: it only makes the command start more slowly.
            _ = SetVariable("SSL_CERT_FILE", "/dev/null", overwrite: 1);
            _ = SetVariable("SSL_CERT_DIR", "/dev/null", overwrite: 1);
        }
    }

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetVariable(string name, string value, int overwrite);
}
