namespace Wetware.Testing.Deterministic.Os;

/// <summary>The descriptor of a file or folder.</summary>
internal sealed class OpenFile(FileSystem disk, FileNode node, bool syncsWrites) : IDescriptor
{
    /// <summary>Null after the close, so that a thread of a dead process does not keep a disk in memory.</summary>
    private FileSystem? _disk = disk;
    private FileNode? _node = node;

    public FileNode Node => _node!;

    public long Position { get; set; }

    /// <summary>The entries of a folder that have not been returned to the caller yet.</summary>
    public Queue<(string Name, bool IsFolder)> Entries =>
        field ??= new(Node.Names.Select(static one => (one.Key, one.Value.Content is null)));

    /// <summary>Holds the name of the entry that was listed last.</summary>
    public byte[] EntryName => field ??= GC.AllocateArray<byte>(1_024, pinned: true);

    private bool Fails => _disk!.ErrorChance > 0 && Kernel.Current.Random.Chance(_disk.ErrorChance);

    public Errno Write(ReadOnlySpan<byte> bytes, long offset)
    {
        if (Fails)
        {
            return Errno.InputOutput;
        }

        if (!_disk!.HasRoom(Node, offset + bytes.Length))
        {
            return Errno.NoSpace;
        }

        Node.Content!.Write(bytes, offset);
        Node.HoleFrom = Math.Max(Node.HoleFrom, offset + bytes.Length);
        OsProcess.Current.Computer.Counts += new IoCounts(BytesWritten: bytes.Length);
        Node.Modified = OsProcess.Current.Computer.UnixTimeAt(Kernel.Current.Now);
        return syncsWrites ? Sync() : Errno.None;
    }

    public Errno Reserve(long length)
    {
        if (!_disk!.HasRoom(Node, length))
        {
            return Errno.NoSpace;
        }

        Node.Reserved = Math.Max(Node.Reserved, length);
        Node.HoleFrom = Math.Max(Node.HoleFrom, length);
        return Errno.None;
    }

    /// <summary>
    /// Frees the disk space of a range that reaches to the end of the file. Wetware punches no other hole, and only where the file has
    /// zeros.
    /// </summary>
    public void PunchHole(long offset, long length)
    {
        if (length > 0 && offset + length >= Node.Content!.Length)
        {
            Node.HoleFrom = Math.Min(Node.HoleFrom, offset);
        }
    }

    public Errno Truncate(long length)
    {
        var error = Reserve(length);
        if (error == Errno.None)
        {
            Node.Content!.Truncate(length);
            Node.Reserved = length;
        }

        return error;
    }

    public Errno Sync()
    {
        var kernel = Kernel.Current;
        OsProcess.Current.Computer.Counts += new IoCounts(Syncs: 1);
        kernel.Sleep(kernel.Around(_disk!.Latency).TotalMilliseconds);
        if (Fails)
        {
            Node.Content?.FailSync(ref kernel.Random);
            return Errno.InputOutput;
        }

        Node.Content?.Sync();
        _disk.SyncFolder(Node);
        return Errno.None;
    }

    public Errno Lock(bool isExclusive)
    {
        Unlock();
        if (Node.Locks.Exists(other => isExclusive || other.IsExclusive))
        {
            return Errno.Again;
        }

        Node.Locks.Add((this, isExclusive));
        return Errno.None;
    }

    public void Unlock() => Node.Locks.RemoveAll(one => one.Holder == this);

    public void Close()
    {
        Unlock();
        _disk = null;
        _node = null;
    }
}
