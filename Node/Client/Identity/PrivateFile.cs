using System.Runtime.Versioning;
using System.Text;

namespace Wetware.Client.Identity;

/// <summary>Files that only their owner can read (mode 0600). They are replaced atomically.</summary>
internal static class PrivateFile
{
    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Writes a file, durably.</summary>
    public static void Write(string path, string text) => Write(path, Encoding.UTF8.GetBytes(text));

    /// <summary>Writes a file, durably.</summary>
    public static void Write(string path, ReadOnlySpan<byte> content)
    {
        var beside = path + ".new";
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            SetPrivate(options);
        }

        try
        {
            using var file = new FileStream(beside, options);
            file.Write(content);
            file.Flush(flushToDisk: true);
        }
        catch (ArgumentOutOfRangeException failure)
        {
            // The base library's exception if the system limits the size of files.
            throw new IOException($"{beside} cannot grow: {failure.Message}", failure);
        }

        File.Move(beside, path, overwrite: true);
    }

    /// <summary>Creates the folder of a file if it does not exist. Only its owner can use it.</summary>
    public static void CreateFolder(string file)
    {
        if (Path.GetDirectoryName(Path.GetFullPath(file)) is not { } folder || Directory.Exists(folder))
        {
            return;
        }

        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(folder);
        }
        else
        {
            Directory.CreateDirectory(folder, Mode | UnixFileMode.UserExecute);
        }
    }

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
            SetPrivate(options);
        }

        return new FileStream(path, options);
    }

    /// <summary>Whether other users than the file's owner can read or write it.</summary>
    public static bool IsShared(string path) =>
        !OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & ~(Mode | UnixFileMode.UserExecute)) != 0;

    [UnsupportedOSPlatform("windows")]
    private static void SetPrivate(FileStreamOptions options) => options.UnixCreateMode = Mode;
}
