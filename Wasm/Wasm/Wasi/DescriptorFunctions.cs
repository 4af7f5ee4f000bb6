using System.Buffers.Binary;
using System.Text;

namespace Wetware.Wasm.Wasi;

/// <summary>
/// The fd_* functions that query or change a descriptor. Those that transfer bytes are in <see cref="TransferFunctions"/>.
/// </summary>
internal sealed class DescriptorFunctions(DescriptorTable descriptors, Clocks clocks)
{
    private const int FdStatBytes = 24;
    private const int AdviceMax = 5;
    private const int FlagsMax = 31;
    private const string Module = WasiProcess.ModuleName;

    public void Define(Imports imports) =>
        imports
            .Function(Module, "fd_close", (int fd) => (int)descriptors.Close(fd))
            .Function(Module, "fd_renumber", (int from, int to) => (int)descriptors.Renumber(from, to))
            .Function(Module, "fd_fdstat_get", (IInstance guest, int fd, int result) => (int)Stat(guest, fd, result))
            .Function(Module, "fd_fdstat_set_flags", (int fd, int flags) => (int)SetFlags(fd, flags))
            .Function(Module, "fd_fdstat_set_rights", (int fd, long own, long inherited) =>
                (int)SetRights(fd, (Rights)own, (Rights)inherited)
            )
            .Function(Module, "fd_prestat_get", (IInstance guest, int fd, int result) => (int)Prestat(guest, fd, result))
            .Function(Module, "fd_prestat_dir_name", (IInstance guest, int fd, int path, int count) =>
                (int)PrestatName(guest, fd, path, count)
            )
            .Function(Module, "fd_filestat_get", (IInstance guest, int fd, int result) =>
                (int)descriptors.Use<Descriptor>(fd, Rights.Status, open => new GuestMemory(guest).Write(result, open.Status))
            )
            .Function(Module, "fd_filestat_set_size", (int fd, long size) =>
                (int)descriptors.Use<FileDescriptor>(fd, Rights.Resize, file => Resize(file, size))
            )
            .Function(Module, "fd_filestat_set_times", (int fd, long access, long modified, int flags) =>
                (int)descriptors.Use<Descriptor>(fd, Rights.SetTimes, open => clocks.SetTimes(access, modified, flags, open.SetTimes))
            )
            .Function(Module, "fd_advise", (int fd, long offset, long count, int advice) =>
                (int)descriptors.Use<FileDescriptor>(fd, Rights.Advise, _ => (uint)advice > AdviceMax ? Errno.Inval : Errno.Success)
            )
            .Function(Module, "fd_allocate", (int fd, long offset, long count) =>
                (int)descriptors.Use<FileDescriptor>(fd, Rights.Allocate, file => Allocate(file, offset, count))
            )
            .Function(Module, "fd_sync", (int fd) => (int)descriptors.Use<Descriptor>(fd, Rights.None, Sync))
            .Function(Module, "fd_datasync", (int fd) => (int)descriptors.Use<Descriptor>(fd, Rights.None, Sync));

    private Errno Stat(IInstance guest, int fd, int result)
    {
        if (descriptors.Find(fd) is not { } descriptor)
        {
            return Errno.BadF;
        }

        if (!new GuestMemory(guest).Span(result, FdStatBytes, out var stat))
        {
            return Errno.Fault;
        }

        stat.Clear();
        stat[0] = (byte)descriptor.Type;
        BinaryPrimitives.WriteUInt16LittleEndian(stat[2..], (ushort)descriptor.Flags);
        BinaryPrimitives.WriteUInt64LittleEndian(stat[8..], (ulong)descriptor.Rights);
        BinaryPrimitives.WriteUInt64LittleEndian(stat[16..], (ulong)descriptor.Inheriting);
        return Errno.Success;
    }

    private Errno SetFlags(int fd, int flags) => descriptors.Use<Descriptor>(fd, Rights.SetFlags, open =>
        {
            if ((uint)flags > FlagsMax)
            {
                return Errno.Inval;
            }

            open.Flags = flags;
            return Errno.Success;
        });

    private Errno SetRights(int fd, Rights own, Rights inherited) => descriptors.Use<Descriptor>(fd, own, open =>
        {
            if (!open.Inheriting.HasFlag(inherited))
            {
                return Errno.NotCapable;
            }

            Core.Invariant.Check(open.Rights.HasFlag(own));
            (open.Rights, open.Inheriting) = (own, inherited);
            return Errno.Success;
        });

    private Errno Prestat(IInstance guest, int fd, int result)
    {
        if (descriptors.Find(fd) is not DirectoryDescriptor { GuestName: { } name })
        {
            return Errno.BadF;
        }

        var memory = new GuestMemory(guest);
        return memory.Write32(result, 0) && memory.Write32(result + sizeof(int), Encoding.UTF8.GetByteCount(name))
            ? Errno.Success
            : Errno.Fault;
    }

    private Errno PrestatName(IInstance guest, int fd, int path, int count)
    {
        if (descriptors.Find(fd) is not DirectoryDescriptor { GuestName: { } name })
        {
            return Errno.BadF;
        }

        var bytes = Encoding.UTF8.GetBytes(name);
        if (count < bytes.Length)
        {
            return Errno.NameTooLong;
        }

        if (!new GuestMemory(guest).Span(path, bytes.Length, out var target))
        {
            return Errno.Fault;
        }

        bytes.CopyTo(target);
        return Errno.Success;
    }

    private static Errno Resize(FileDescriptor file, long size)
    {
        file.Length = size;
        return Errno.Success;
    }

    private static Errno Allocate(FileDescriptor file, long offset, long count) =>
        offset < 0 || count < 0 || offset > long.MaxValue - count ? Errno.Inval
        : offset + count > file.Length ? Resize(file, offset + count)
        : Errno.Success;

    private static Errno Sync(Descriptor open)
    {
        open.Flush();
        return Errno.Success;
    }
}
