using Wetware.Core.Files;

namespace Wetware.Raft.Driver;

/// <summary>
/// A file beside a member's folder, which says that the folder was refused. The operator then moves the folder away, and may forget to
/// drop <c>Members</c>. While the file exists, the empty member founds no group.
/// </summary>
internal sealed class LostFolderNote(string folder)
{
    public bool Exists => File.Exists(FullPath);

    private string FullPath => Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder)) + ".lost";

    /// <summary>Has no effect if the parent folder cannot be written. A second group then stops when it meets the first.</summary>
    public void Write() =>
        Try(() =>
            AtomicFile.Write(FullPath, static file =>
                file.Write("This member waits for its group, and founds none while this file exists.\n"u8)
            )
        );

    public void Delete() => Try(() => File.Delete(FullPath));

    private static void Try(Action change)
    {
        try
        {
            change();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The note is only a second line of defence.
        }
    }
}
