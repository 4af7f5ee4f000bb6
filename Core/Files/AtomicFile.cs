namespace Wetware.Core.Files;

/// <summary>Replaces a file durably. After a crash or a failure, it has the old content or the new one, never a part.</summary>
internal static class AtomicFile
{
    /// <summary>Writes <c>PATH.new</c>, syncs it, renames it to <c>PATH</c>, and syncs the folder.</summary>
    /// <param name="path">The file. Its folder must exist.</param>
    /// <param name="write">Writes the content.</param>
    /// <param name="isPrivate">Whether only its owner can read it (mode 0600).</param>
    /// <exception cref="IOException">A step failed, so the new content might not be on disk.</exception>
    public static void Write(string path, Action<Stream> write, bool isPrivate = true)
    {
        var temporary = path + ".new";
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (isPrivate && !OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        try
        {
            using (var file = new FileStream(temporary, options))
            {
                write(file);
                DiskSync.Sync(file);
            }

            DiskSync.Replace(temporary, path);
        }
        catch (ArgumentOutOfRangeException failure)
        {
            // .NET throws this when the write exceeds the system's limit on the size of files.
            throw new IOException($"{temporary} cannot grow: {failure.Message}", failure);
        }
        finally
        {
            File.Delete(temporary);
        }

        DiskSync.SyncParent(path);
    }
}
