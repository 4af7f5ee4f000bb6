using System.Text;
using Wetware.Wasm.Platform;

namespace Wetware.Wasm.Wasi;

/// <summary>The path_* functions. Every path is resolved below a folder that the guest was given.</summary>
internal sealed class PathFunctions(DescriptorTable descriptors, Clocks clocks)
{
    private const int FollowLinks = 1;
    private const string Module = WasiProcess.ModuleName;

    public void Define(Imports imports) =>
        imports
            .Function(
                Module,
                "path_open",
                (IInstance guest, int fd, int lookup, int path, int count, int how, long rights, long inherited, int flags, int result) =>
                    (int)At(new(guest, fd, path, count, lookup), Rights.Open, place =>
                        Open(new GuestMemory(guest), place, new OpenRequest(how, (Rights)rights, flags), result)
                    )
            )
            .Function(Module, "path_create_directory", (IInstance guest, int fd, int path, int count) =>
                (int)At(new(guest, fd, path, count), Rights.CreateFolder, MakeFolder)
            )
            .Function(Module, "path_remove_directory", (IInstance guest, int fd, int path, int count) =>
                (int)At(new(guest, fd, path, count), Rights.RemoveFolder, RemoveFolder)
            )
            .Function(Module, "path_unlink_file", (IInstance guest, int fd, int path, int count) =>
                (int)At(new(guest, fd, path, count), Rights.RemoveFile, RemoveFile)
            )
            .Function(Module, "path_filestat_get", (IInstance guest, int fd, int lookup, int path, int count, int result) =>
                (int)At(new(guest, fd, path, count, lookup), Rights.PathStatus, place =>
                    place.Status is { } status ? new GuestMemory(guest).Write(result, status) : Errno.NoEnt
                )
            )
            .Function(
                Module,
                "path_filestat_set_times",
                (IInstance guest, int fd, int lookup, int path, int count, long access, long modified, int flags) =>
                    (int)At(new(guest, fd, path, count, lookup), Rights.PathSetTimes, place =>
                        clocks.SetTimes(access, modified, flags, (read, written) => HostFiles.SetTimes(place.Host, read, written))
                    )
            )
            .Function(Module, "path_readlink", (IInstance guest, int fd, int path, int count, int buffer, int size, int result) =>
                (int)At(new(guest, fd, path, count), Rights.ReadLink, place =>
                    ReadLink(new GuestMemory(guest), place, buffer, size, result)
                )
            )
            .Function(Module, "path_rename", (IInstance guest, int fd, int path, int count, int toFd, int toPath, int toCount) =>
                (int)At(new(guest, fd, path, count), Rights.RenameSource, from =>
                    At(new(guest, toFd, toPath, toCount), Rights.RenameTarget, to => Rename(from, to))
                )
            )
            .Function(Module, "path_symlink", (IInstance guest, int target, int targetCount, int fd, int path, int count) =>
                (int)At(new(guest, fd, path, count), Rights.Symlink, place => Symlink(new GuestMemory(guest), target, targetCount, place))
            )
            .Function(Module, "path_link", (IInstance guest, int fd, int lookup, int path, int count, int toFd, int toPath, int toCount) =>
                (int)At(new(guest, fd, path, count, lookup), Rights.LinkSource, from =>
                    At(new(guest, toFd, toPath, toCount), Rights.LinkTarget, to => Link(from, to))
                )
            );

    private static Errno Create(ResolvedPath place, Action change)
    {
        place.Folder.Quota?.ChargeEntry(place);
        change();
        return Errno.Success;
    }

    private static Errno Delete(ResolvedPath place, Action change)
    {
        place.Folder.Quota?.Free();
        change();
        return Errno.Success;
    }

    private static Errno MakeFolder(ResolvedPath place) =>
        place.Status is null ? Create(place, () => Directory.CreateDirectory(place.Host)) : Errno.Exist;

    private static Errno RemoveFolder(ResolvedPath place) =>
        place.Status is not { } status ? Errno.NoEnt
        : status.Type != FileType.Directory ? Errno.NotDir
        : place.IsStart ? Errno.Inval
        : Directory.EnumerateFileSystemEntries(place.Host).Any() ? Errno.NotEmpty
        : Delete(place, () => Directory.Delete(place.Host));

    private static Errno RemoveFile(ResolvedPath place) =>
        place.Status is not { } status ? Errno.NoEnt
        : status.Type == FileType.Directory ? Errno.IsDir
        : Delete(place, () => File.Delete(place.Host));

    private Errno Rename(ResolvedPath from, ResolvedPath to) =>
        from.Status is not { } status ? Errno.NoEnt
        : from.IsStart || to.IsStart ? Errno.Busy
        : to.NeedsFolder && status.Type != FileType.Directory ? Errno.NotDir
        : from.Folder.Quota != to.Folder.Quota ? Errno.XDev
        : Move(from, to);

    private Errno Move(ResolvedPath from, ResolvedPath to)
    {
        to.Folder.Quota?.Move(from, to);
        HostFiles.Move(from.Host, to.Host);
        foreach (var folder in descriptors.Folders)
        {
            folder.Follow(from.Folder.Root, from.Inside, to.Folder.Root, to.Inside);
        }

        return Errno.Success;
    }

    private static Errno Link(ResolvedPath from, ResolvedPath to) =>
        !LinuxFiles.IsAvailable || (from.Folder.Quota ?? to.Folder.Quota) is not null ? Errno.NotSup
        : to.Vacancy is not Errno.Success and var taken ? taken
        : Create(to, () => LinuxFiles.Link(from.Host, to.Host));

    /// <summary>
    /// Creates a symbolic link. Its target must not be absolute. Whether the target leaves the guest's folder is checked only when the link
    /// is followed.
    /// </summary>
    private static Errno Symlink(GuestMemory memory, int address, int count, ResolvedPath place) =>
        memory.Text(address, count, out var target) is not Errno.Success and var unread ? unread
        : target.Length == 0 ? Errno.NoEnt
        : target.Contains('\0', StringComparison.Ordinal) ? Errno.IlSeq
        : Path.IsPathRooted(target) ? Errno.NotCapable
        : place.Vacancy is not Errno.Success and var taken ? taken
        : Create(place, () => File.CreateSymbolicLink(place.Host, target));

    private static Errno ReadLink(GuestMemory memory, ResolvedPath place, int buffer, int size, int result)
    {
        if (place.IsStart || new FileInfo(place.Host).LinkTarget is not { } target)
        {
            return place.Status is null ? Errno.NoEnt : Errno.Inval;
        }

        var bytes = Encoding.UTF8.GetBytes(target);
        var count = (int)Math.Min((uint)bytes.Length, (uint)size);
        return memory.Span(buffer, count, out var space) && bytes.AsSpan(0, count).TryCopyTo(space) && memory.Write32(result, count)
            ? Errno.Success
            : Errno.Fault;
    }

    private Errno At(GuestPath named, Rights needed, Func<ResolvedPath, Errno> operation) =>
        descriptors.Use<DirectoryDescriptor>(named.Fd, needed, folder =>
        {
            var errno = new GuestMemory(named.Guest).Text(named.Address, named.Count, out var path);
            var follow = named.Lookup is { } lookup && ((lookup & FollowLinks) != 0 || path.EndsWith('/'));
            return errno == Errno.Success ? PathResolver.Resolve(folder, path, follow, operation) : errno;
        });

    private Errno Open(GuestMemory memory, ResolvedPath place, OpenRequest request, int result)
    {
        // Check the result's address before the file is opened, so that a bad address leaves no descriptor open.
        if (!memory.Write32(result, -1))
        {
            return Errno.Fault;
        }

        var type = place.Status?.Type;
        if (request.Refusal(place, type) is { } refusal)
        {
            return refusal;
        }

        var opened = request.Open(place, type);
        var fd = descriptors.Add(opened);
        if (fd < 0)
        {
            opened.Close();
            return Errno.MFile;
        }

        return memory.Write32(result, fd) ? Errno.Success : Errno.Fault;
    }

    /// <summary>A path in a guest's memory. A function without lookup flags works on a link itself, not on its target.</summary>
    private readonly record struct GuestPath(IInstance Guest, int Fd, int Address, int Count, int? Lookup = null);
}
