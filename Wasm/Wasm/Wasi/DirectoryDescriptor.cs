using Wetware.Core.Files;
using Wetware.Wasm.Platform;

namespace Wetware.Wasm.Wasi;

/// <summary>
/// A preopened folder (one that the host granted to the guest), or one that was opened inside it. Relative paths are resolved below it and
/// never leave its root.
/// </summary>
/// <param name="root">The preopened folder on this host.</param>
/// <param name="inside">The components of the path from the preopened folder to this folder.</param>
/// <param name="writable">Whether the guest can change the folder's content.</param>
/// <param name="guestName">The guest's name for a preopened folder; otherwise null.</param>
internal sealed class DirectoryDescriptor(RootFolder root, string[] inside, bool writable, string? guestName) : Descriptor
{
    public override FileType Type => FileType.Directory;

    public RootFolder Root { get; private set; } = root;

    public string[] Inside { get; private set; } = inside;

    public bool Writable { get; } = writable;

    public FolderQuota? Quota { get; init; }

    public string? GuestName { get; } = guestName;

    /// <summary>
    /// Whether a component of this folder's path has become a symbolic link. None was when the folder was opened, but a guest could move
    /// the folder and replace it by a link that leads out of the preopened folder.
    /// </summary>
    public bool IsReplaced
    {
        get
        {
            for (var i = 1; i <= Inside.Length; i++)
            {
                if (new FileInfo(Path.Combine([Root.Path, .. Inside.AsSpan(0, i)])).LinkTarget is not null)
                {
                    return true;
                }
            }

            return false;
        }
    }

    public override FileStatus Status
    {
        get
        {
            using var path = Pin();
            return HostFiles.Status(path.Itself) ?? throw new DirectoryNotFoundException();
        }
    }

    /// <summary>
    /// The names of the listing in progress. The guest's position in the listing (its cookie) is an index into these names, so it stays
    /// valid while the guest removes entries.
    /// </summary>
    public string[]? Listing { get; set; }

    /// <summary>Updates this folder's path after the guest has renamed the folder or one of its ancestors.</summary>
    public void Follow(RootFolder fromRoot, string[] from, RootFolder toRoot, string[] to)
    {
        if (Root == fromRoot && Inside.AsSpan().StartsWith(from))
        {
            (Root, Inside) = (toRoot, [.. to, .. Inside[from.Length..]]);
        }
    }

    /// <exception cref="IOException">A component of the folder's path has been replaced by a symbolic link.</exception>
    public PinnedPath Pin() => IsReplaced ? throw new DirectoryNotFoundException() : new(Root, Inside);

    public override void Flush()
    {
        using var path = Pin();
        DiskSync.SyncFolder(path.Itself);
    }

    public override void SetTimes(long? accessed, long? modified)
    {
        using var path = Pin();
        HostFiles.SetTimes(path.Itself, accessed, modified);
    }
}
