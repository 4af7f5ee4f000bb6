using System.Runtime.InteropServices;

namespace Wetware.Cli;

/// <summary>Reads the command's standard input.</summary>
internal static partial class StandardInput
{
    private const int GetFlags = 1;

    /// <summary>A closed input is empty. Its number then belongs to a file of the runtime, which has the flag FD_CLOEXEC.</summary>
    public static Stream Open() => OperatingSystem.IsWindows() || Control(0, GetFlags) == 0 ? Console.OpenStandardInput() : Stream.Null;

    /// <summary>Reads everything up to the end.</summary>
    public static async Task<byte[]> ReadAllAsync(CancellationToken cancellationToken)
    {
        using var all = new MemoryStream();
        await Open().CopyToAsync(all, cancellationToken).ConfigureAwait(false);
        return all.ToArray();
    }

    [LibraryImport("libc", EntryPoint = "fcntl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Control(int file, int command);
}
