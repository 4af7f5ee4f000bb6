using Wetware.Rom.Host;

namespace Wetware.Rom.Files;

/// <summary>What POSIX keeps for an open descriptor, and WASI does not: its duplicates, and the position in a folder's entries.</summary>
internal sealed unsafe class OpenDescriptors
{
    // The commands F_DUPFD, F_SETFD and F_DUPFD_CLOEXEC of fcntl.
    private const int Duplicate = 0;
    private const int SetCloseOnExec = 2;
    private const int DuplicateCloseOnExec = 1030;

    // WASI's entry is a header and a name. The C library's has a fixed size, with a name of up to 255 bytes and a zero.
    private const int HeaderBytes = 24;
    private const int NameBytesMax = 255;
    private const int EntryBytes = 280;

    private readonly Dictionary<int, int> _duplicates = [];
    private readonly Dictionary<int, long> _cookies = [];

    /// <summary>
    /// WASI cannot duplicate a descriptor, which the console does with its streams. So a duplicate has the same number, and the descriptor
    /// stays open until its last duplicate is closed.
    /// </summary>
    public int Control(int descriptor, int command)
    {
        FileStatus status;
        var errno = Native.Call(NativeFunction.FdFilestatGet, descriptor, (long)&status);
        if (errno != Errno.Success)
        {
            return -(int)errno;
        }

        switch (command)
        {
            case Duplicate or DuplicateCloseOnExec:
                _duplicates[descriptor] = _duplicates.GetValueOrDefault(descriptor) + 1;
                return descriptor;
            case SetCloseOnExec:
                // A ROM cannot call exec, so no descriptor outlives one.
                return 0;
            default:
                return -(int)Errno.Invalid;
        }
    }

    public Errno Close(int descriptor)
    {
        if (_duplicates.TryGetValue(descriptor, out var count) && count > 0)
        {
            _duplicates[descriptor] = count - 1;
            return Errno.Success;
        }

        _cookies.Remove(descriptor);
        return Native.Call(NativeFunction.FdClose, descriptor);
    }

    /// <summary>Reads the next entries of a folder.</summary>
    /// <returns>The number of bytes written, which is zero at the folder's end; or a negated error number.</returns>
    public int ReadFolder(int descriptor, byte* entries, int capacity)
    {
        const int BufferBytes = 2048;
        var buffer = stackalloc byte[BufferBytes];
        int filled;
        var cookie = _cookies.GetValueOrDefault(descriptor);
        var errno = Native.Call(NativeFunction.FdReaddir, descriptor, (long)buffer, BufferBytes, cookie, (long)&filled);
        if (errno != Errno.Success)
        {
            return -(int)errno;
        }

        var written = 0;
        for (var at = 0; at + HeaderBytes <= filled && written + EntryBytes <= capacity; written += EntryBytes)
        {
            var header = buffer + at;
            var nameBytes = *(int*)(header + 16);
            if (nameBytes > NameBytesMax)
            {
                return -(int)Errno.Range;
            }

            at += HeaderBytes + nameBytes;
            if (at > filled)
            {
                // WASI cuts off the last entry. The next call starts with it.
                break;
            }

            var entry = entries + written;
            new Span<byte>(entry, EntryBytes).Clear();
            *(long*)entry = *(long*)(header + 8);
            *(long*)(entry + 8) = _cookies[descriptor] = *(long*)header;
            *(short*)(entry + 16) = EntryBytes;
            entry[18] = FileStatus.PosixKind(header[20]);
            Buffer.MemoryCopy(header + HeaderBytes, entry + 19, NameBytesMax, nameBytes);
        }

        return written;
    }
}
