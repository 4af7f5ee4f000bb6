namespace Wetware.Host.Access;

/// <summary>
/// A file's modification time and length, to detect a change. Follows symbolic links, which Kubernetes uses for mounted volumes.
/// </summary>
internal readonly record struct FileStamp(DateTime Written, long Length)
{
    /// <summary>Reads the stamp of a file. Returns the default value if the file cannot be read.</summary>
    public static FileStamp Of(string path)
    {
        if (!File.Exists(path))
        {
            return default;
        }

        try
        {
            // Use a handle: by its path, the time would be that of a symbolic link, not of its target.
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            return new(File.GetLastWriteTimeUtc(file), RandomAccess.GetLength(file));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return default;
        }
    }
}
