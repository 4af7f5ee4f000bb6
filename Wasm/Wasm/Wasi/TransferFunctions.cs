using System.Buffers.Binary;
using System.Text;
using Wetware.Wasm.Platform;

namespace Wetware.Wasm.Wasi;

/// <summary>fd_read, fd_write and similar functions, fd_seek and fd_readdir.</summary>
internal sealed class TransferFunctions(DescriptorTable descriptors)
{
    // The maximum number of buffers in one call. As with IOV_MAX in POSIX, a call with more is rejected.
    private const int VectorsMax = 1024;
    private const int EntryBytes = 24;

    // The most bytes per call, so that a guest which is stopped during the call stops soon. The caller sees a partial transfer.
    private const int TransferBytesMax = 1 << 20;

    private const string Module = WasiProcess.ModuleName;

    public void Define(Imports imports) =>
        imports
            .Function(Module, "fd_read", (IInstance guest, int fd, int vectors, int count, int result) =>
                (int)descriptors.Use<Descriptor, Transfer>(fd, Rights.Read, new(guest, Rights.Read, vectors, count, result), Move)
            )
            .Function(Module, "fd_write", (IInstance guest, int fd, int vectors, int count, int result) =>
                (int)descriptors.Use<Descriptor, Transfer>(fd, Rights.Write, new(guest, Rights.Write, vectors, count, result), Move)
            )
            .Function(Module, "fd_pread", (IInstance guest, int fd, int vectors, int count, long at, int result) =>
                (int)MoveAt(fd, at, new(guest, Rights.Read, vectors, count, result))
            )
            .Function(Module, "fd_pwrite", (IInstance guest, int fd, int vectors, int count, long at, int result) =>
                (int)MoveAt(fd, at, new(guest, Rights.Write, vectors, count, result))
            )
            .Function(Module, "fd_seek", (IInstance guest, int fd, long offset, int whence, int result) =>
                (int)Seek(guest, fd, offset, whence, result)
            )
            .Function(Module, "fd_tell", (IInstance guest, int fd, int result) => (int)Seek(guest, fd, 0, 1, result))
            .Function(Module, "fd_readdir", (IInstance guest, int fd, int buffer, int count, long cookie, int result) =>
                (int)List(new GuestMemory(guest), fd, buffer, count, cookie, result)
            )
            .Function(Module, "sock_recv", (int fd, int vectors, int count, int flags, int result, int outFlags) => (int)NotASocket(fd))
            .Function(Module, "sock_send", (int fd, int vectors, int count, int flags, int result) => (int)NotASocket(fd))
            .Function(Module, "sock_shutdown", (int fd, int how) => (int)NotASocket(fd))
            .Function(Module, "sock_accept", (int fd, int flags, int result) => (int)NotASocket(fd));

    private static Errno Move(Descriptor open, Transfer transfer)
    {
        var (guest, direction, vectors, count, result) = transfer;
        var (isRead, stopping) = (direction == Rights.Read, guest.Store.Stopping);
        var memory = new GuestMemory(guest);
        if ((uint)count > VectorsMax)
        {
            return Errno.Inval;
        }

        using var wait = new HostWait(guest.Store);
        var total = 0;
        for (var i = 0; i < count; i++)
        {
            if (!memory.Vector(vectors, i, out var buffer))
            {
                return Errno.Fault;
            }

            if (buffer.Length == 0)
            {
                continue;
            }

            var piece = buffer[..Math.Min(buffer.Length, TransferBytesMax - total)];
            var errno = isRead ? open.Read(piece, stopping, out var moved) : open.Write(piece, stopping, out moved);
            Core.Invariant.Check(moved >= 0 && moved <= piece.Length);
            total += moved;
            if (errno != Errno.Success && total == 0)
            {
                return errno;
            }

            // Stop at the first buffer that is not filled, so that a read which has some data does not wait for more.
            if (errno != Errno.Success || moved < buffer.Length || total == TransferBytesMax || (isRead && !open.CanRead))
            {
                break;
            }
        }

        return memory.Write32(result, total) ? Errno.Success : Errno.Fault;
    }

    private Errno NotASocket(int fd) => descriptors.Find(fd) is null ? Errno.BadF : Errno.NotSock;

    private Errno MoveAt(int fd, long at, Transfer transfer) =>
        descriptors.Use<FileDescriptor>(fd, transfer.Direction | Rights.Seek, file =>
        {
            var before = file.Position;
            try
            {
                file.Position = at;
                return at < 0 ? Errno.Inval : Move(file, transfer);
            }
            finally
            {
                file.Position = before;
            }
        });

    private Errno Seek(IInstance guest, int fd, long offset, int whence, int result) =>
        descriptors.Use<FileDescriptor>(fd, (offset, whence) == (0, 1) ? Rights.Tell : Rights.Seek, file =>
        {
            var from = whence switch
            {
                0 => 0,
                1 => file.Position,
                2 => file.Length,
                _ => -1,
            };

            // If the sum overflows, it becomes negative, so this check covers that too.
            if (from < 0 || from + offset < 0)
            {
                return Errno.Inval;
            }

            file.Position = from + offset;
            return new GuestMemory(guest).Write64(result, file.Position) ? Errno.Success : Errno.Fault;
        });

    private Errno List(GuestMemory memory, int fd, int buffer, int count, long cookie, int result) =>
        descriptors.Use<DirectoryDescriptor>(fd, Rights.List, folder =>
            memory.Span(buffer, count, out var space) && memory.Write32(result, Fill(folder, cookie, space)) ? Errno.Success : Errno.Fault
        );

    /// <summary>
    /// Writes directory entries from the position <c>cookie</c> on. The last one may be cut, so that the guest asks again with a larger
    /// buffer.
    /// </summary>
    private static int Fill(DirectoryDescriptor folder, long cookie, Span<byte> space)
    {
        using var pinned = folder.Pin();
        var path = pinned.Itself;
        if (cookie == 0 || folder.Listing is null)
        {
            folder.Listing =
            [
                ".",
                "..",
                .. new DirectoryInfo(path).EnumerateFileSystemInfos().Select(static info => info.Name).Order(StringComparer.Ordinal),
            ];
        }

        var used = 0;
        Span<byte> head = stackalloc byte[EntryBytes];
        for (var i = Math.Max(cookie, 0); i < folder.Listing.Length && used < space.Length; i++)
        {
            // A preopened folder is its own parent, like the root of a file system.
            if (
                HostFiles.Status(i == 0 || (i == 1 && folder.Inside.Length == 0) ? path : Path.Combine(path, folder.Listing[i]))
                is not { } status
            )
            {
                continue;
            }

            var name = Encoding.UTF8.GetBytes(folder.Listing[i]);
            head.Clear();
            BinaryPrimitives.WriteInt64LittleEndian(head, i + 1);
            BinaryPrimitives.WriteUInt64LittleEndian(head[8..], status.Inode);
            BinaryPrimitives.WriteInt32LittleEndian(head[16..], name.Length);
            head[20] = (byte)status.Type;
            used += CopyCut(head, space[used..]);
            used += CopyCut(name, space[used..]);
        }

        Core.Invariant.Check(used <= space.Length);

        return used;
    }

    private static int CopyCut(ReadOnlySpan<byte> source, Span<byte> target)
    {
        var count = Math.Min(source.Length, target.Length);
        source[..count].CopyTo(target);
        return count;
    }

    private readonly record struct Transfer(IInstance Guest, Rights Direction, int Vectors, int Count, int Result);
}
