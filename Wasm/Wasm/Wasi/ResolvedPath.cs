using Wetware.Wasm.Platform;

namespace Wetware.Wasm.Wasi;

/// <summary>The place that a guest's path names. Invariant: all components before the last are folders, and not links.</summary>
/// <param name="Folder">Where the path started.</param>
/// <param name="Inside">The components of the whole path, from the preopened folder that contains <c>Folder</c>.</param>
/// <param name="NeedsFolder">Whether the path ended in a slash, so that only a folder fits it.</param>
/// <param name="Parent">
/// The host path of the folder that contains the last component. It comes from a <see cref="PinnedPath"/>, so it passes through no link.
/// </param>
internal sealed record ResolvedPath(DirectoryDescriptor Folder, string[] Inside, bool NeedsFolder, string Parent)
{
    public string Host => Inside is [.., var last] ? Path.Combine(Parent, last) : Parent;

    /// <summary>The status of the file, folder or link at this place; null if nothing is there.</summary>
    public FileStatus? Status => HostFiles.Status(Host);

    /// <summary>
    /// Whether it is the folder where the path started, which the guest cannot remove or rename through that folder's own descriptor.
    /// </summary>
    public bool IsStart => Inside.Length == Folder.Inside.Length;

    /// <summary><c>Success</c> if a file or link can be created at this path; otherwise the error that prevents it.</summary>
    public Errno Vacancy =>
        Status is not null ? Errno.Exist
        : NeedsFolder ? Errno.NoEnt
        : Errno.Success;
}
