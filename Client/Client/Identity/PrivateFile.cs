using System.Text;
using Wetware.Core.Files;

namespace Wetware.Client.Identity;

/// <summary>Files that only their owner can read (mode 0600). They are replaced atomically.</summary>
internal static class PrivateFile
{
    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Writes a file, durably.</summary>
    public static void Write(string path, string text) => Write(path, Encoding.UTF8.GetBytes(text));

    /// <summary>Writes a file, durably.</summary>
    public static void Write(string path, ReadOnlyMemory<byte> content) => AtomicFile.Write(path, file => file.Write(content.Span));

    /// <summary>Creates the folder of a file if it does not exist. Only its owner can use a folder that this method creates.</summary>
    public static void CreateFolder(string file) => DiskSync.CreateFolder(Path.GetDirectoryName(Path.GetFullPath(file)) ?? file);

    /// <summary>Opens a file with an exclusive lock that lasts as long as the stream. Creates the file if necessary.</summary>
    /// <exception cref="IOException">Another process has locked it.</exception>
    public static FileStream Hold(string path)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.ReadWrite,
            Share = FileShare.None,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = Mode;
        }

        return FileLock.Take(new FileStream(path, options));
    }

    /// <summary>Whether other users than the file's owner can read or write it.</summary>
    public static bool IsShared(string path) =>
        !OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & ~(Mode | UnixFileMode.UserExecute)) != 0;
}
