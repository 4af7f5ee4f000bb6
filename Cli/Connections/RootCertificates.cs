using System.Runtime.InteropServices;

namespace Wetware.Cli.Connections;

/// <summary>
/// The certificate authorities of the system. On Linux, the framework parses all of them at the first TLS handshake, although nodes prove
/// their peer ids without them.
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
            // Native code reads these, and does not see what Environment sets. After a failure, the command only starts more slowly.
            _ = SetVariable("SSL_CERT_FILE", "/dev/null", overwrite: 1);
            _ = SetVariable("SSL_CERT_DIR", "/dev/null", overwrite: 1);
        }
    }

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetVariable(string name, string value, int overwrite);
}
