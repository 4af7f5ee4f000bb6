using Wetware.Wasm.Platform;

namespace Wetware.Wasm.Wasi;

/// <summary>
/// The arguments of path_open. Of the requested rights, only reading and writing are considered, because programs that were tested with
/// other runtimes request fewer of the other rights than they need.
/// </summary>
internal readonly struct OpenRequest(int how, Rights rights, int flags)
{
    private const int Create = 1;
    private const int MustBeFolder = 2;
    private const int Exclusive = 4;
    private const int Truncate = 8;

    /// <summary>
    /// An extension of WASI, which has no locks. The file is opened as with <see cref="FileShare.None"/>, so this open and any other
    /// exclude each other with <see cref="Errno.Busy"/>. A folder is not locked: a guest opens one to learn whether the flag is known.
    /// </summary>
    private const int Locked = 1 << 15;

    private bool Writes => rights.HasFlag(Rights.Write);

    private bool Reads => rights.HasFlag(Rights.Read) || !Writes;

    /// <summary>The error that prevents opening the path with these arguments; null if it can be opened.</summary>
    public Errno? Refusal(ResolvedPath place, FileType? type) =>
        type switch
        {
            _ when Has(MustBeFolder) && (how & ~Locked) != MustBeFolder => Errno.Inval,
            not null when Has(Create | Exclusive) => Errno.Exist,
            FileType.SymbolicLink => Errno.Loop,
            FileType.Directory => Writes || Has(Create) || Has(Truncate) ? Errno.IsDir : null,
            null when !Has(Create) => Errno.NoEnt,
            null when place.NeedsFolder => Errno.IsDir,
            null when !place.Folder.Rights.HasFlag(Rights.CreateFile) => Errno.NotCapable,
            _ when Has(MustBeFolder) => Errno.NotDir,
            _ when Has(Truncate) && !place.Folder.Rights.HasFlag(Rights.PathResize) => Errno.NotCapable,
            _ when Writes && !place.Folder.Writable => Errno.NotCapable,
            // Refuse special files: opening a named pipe would block the guest in a call that cannot be interrupted.
            FileType.Unknown => Errno.NotSup,
            _ => null,
        };

    public Descriptor Open(ResolvedPath place, FileType? type)
    {
        var parent = place.Folder;
        if (type == FileType.Directory)
        {
            return new DirectoryDescriptor(parent.Root, place.Inside, parent.Writable, null)
            {
                Flags = flags,
                Rights = parent.Rights & parent.Inheriting,
                Inheriting = parent.Inheriting,
                Quota = parent.Quota,
            };
        }

        var mode =
            Has(Create | Exclusive) ? FileMode.CreateNew
            : Has(Truncate) ? FileMode.Create
            : type is null ? FileMode.OpenOrCreate
            : FileMode.Open;
        var access = (Reads ? FileAccess.Read : 0) | (Writes || mode != FileMode.Open ? FileAccess.Write : 0);
        Core.Invariant.Check(parent.Writable || access == FileAccess.Read);
        var denied =
            (Reads ? 0 : Rights.Read)
            | (Writes ? 0 : Rights.Write | Rights.Allocate | Rights.Resize)
            | (parent.Writable ? 0 : Rights.SetTimes);
        if (type is null)
        {
            parent.Quota?.ChargeEntry(place);
        }
        else if (Has(Truncate))
        {
            parent.Quota?.Free();
        }

        var file = new FileDescriptor(OpenFile(place, mode, access, isNew: type is null || mode == FileMode.CreateNew), place.Host)
        {
            Flags = flags,
            Rights = Rights.File & parent.Inheriting & ~denied,
            Quota = parent.Quota,
        };
        parent.Quota?.OpenFiles.Add(file);
        return file;
    }

    /// <summary>
    /// Opens or creates the file. A symbolic link might have appeared at the path since it was checked. Neither an exclusive creation nor a
    /// PinnedPath, which holds each component open, follows that link.
    /// </summary>
    private Microsoft.Win32.SafeHandles.SafeFileHandle OpenFile(ResolvedPath place, FileMode mode, FileAccess access, bool isNew)
    {
        var share = FileShare.ReadWrite | FileShare.Delete;
        if (Has(Locked))
        {
            // In POSIX, an open file can be renamed and deleted. Windows needs to be told.
            share = OperatingSystem.IsWindows() ? FileShare.Delete : FileShare.None;
        }

        try
        {
            if (isNew)
            {
                return File.OpenHandle(place.Host, FileMode.CreateNew, access, share);
            }
        }
        catch (IOException) when (mode != FileMode.CreateNew && place.Status is not null)
        {
            // Another process has just created the file. Open it below.
        }

        using var file = new PinnedPath(place.Host);
        return File.OpenHandle(file.Name, mode, access, share);
    }

    private bool Has(int wanted) => (how & wanted) == wanted;
}
