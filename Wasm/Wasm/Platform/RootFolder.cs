namespace Wetware.Wasm.Platform;

/// <summary>
/// A folder that the host has granted, and its identity at that time. Say one program may write to /a, and another gets /a/b. The first
/// replaces b by a link to /etc. The path is the same, but the identity is not, so a <see cref="PinnedPath"/> refuses it.
/// </summary>
internal sealed record RootFolder(string Path, ulong Device, ulong Inode)
{
    /// <exception cref="DirectoryNotFoundException">There is no folder at the path.</exception>
    public static RootFolder At(string path)
    {
        var target = new DirectoryInfo(path).ResolveLinkTarget(returnFinalTarget: true)?.FullName ?? System.IO.Path.GetFullPath(path);
        return HostFiles.Status(target) is { Type: FileType.Directory } status
            ? new(target, status.Device, status.Inode)
            : throw new DirectoryNotFoundException($"the preopened folder {path} does not exist");
    }
}
