using Wetware.Core;
using Wetware.Raft.Log;

namespace Wetware.Testing.Disks;

/// <summary>
/// A simulated folder on a disk with the given faults. The same seed gives the same faults. Only synced writes are sure to survive a crash.
/// Changes of names become durable when the folder is synced; of the unsynced ones, a crash keeps a random prefix.
/// </summary>
internal sealed class SimulatedDisk : IFileSystem
{
    private readonly int _sectorBytes;
    private readonly List<(string? From, string To, SimulatedInode? Inode)> _unsyncedNames = [];
    private readonly SortedDictionary<string, SimulatedInode> _durableNames = [with(StringComparer.Ordinal)];
    private SortedDictionary<string, SimulatedInode> _names = [with(StringComparer.Ordinal)];
    private Prng _prng;
    private long _births;
    private int _life;
    private int _locks;

    public SimulatedDisk(ulong seed, int sectorBytes = 512)
    {
        _prng = new(seed);
        _sectorBytes = sectorBytes;
    }

    public string Name => "the simulated disk";

    public DiskFaults Faults { get; set; } = DiskFaults.None;

    /// <summary>The number of steps so far. A step is a write, a sync or a change of a name.</summary>
    public long Steps { get; private set; }

    /// <summary>
    /// The value of <c>Steps</c> at which the host loses power; negative for never. That step is interrupted: a write may survive in part,
    /// and a sync or a change of a name does not happen.
    /// </summary>
    public long CrashAtStep { get; set; } = -1;

    /// <summary>The maximum number of bytes in all files together.</summary>
    public long Capacity { get; set; } = long.MaxValue;

    /// <summary>Whether <see cref="FreeBytes"/> shows a limited <see cref="Capacity"/>. A quota of a real file system may not show.</summary>
    public bool ReportsCapacity { get; set; }

    public long UsedBytes => _names.Values.Sum(static inode => inode.Length);

    public long FreeBytes => ReportsCapacity && Capacity < long.MaxValue ? Math.Max(0, Capacity - UsedBytes) : long.MaxValue;

    /// <summary>Whether the next write is misdirected, if possible: written to a wrong position of its file. Applies only once.</summary>
    public bool IsNextAstray { get; set; }

    /// <summary>Whether background work always runs at once.</summary>
    public bool IsPrompt { get; init; }

    /// <summary>The total simulated time of all syncs of files, in ticks. A sync takes one tick, unless it stalls.</summary>
    public long Ticks { get; private set; }

    /// <summary>Syncs of files so far.</summary>
    public long Syncs { get; private set; }

    /// <summary>Called before each write, sync and change of a name, with the name of the file; empty for a sync of the folder.</summary>
    public Action<string>? Stepping { get; set; }

    /// <summary>Whether background work makes no progress until it is awaited, like a slow snapshot.</summary>
    public bool HoldsWork { get; set; }

    public IReadOnlyList<string> List() => [.. _names.Keys];

    public IFile Open(string name) =>
        _names.TryGetValue(name, out var inode)
            ? new SimulatedFile(this, inode, _life)
            : throw new FileNotFoundException($"there is no {name}", name);

    public IFile Create(string name, long bytes)
    {
        Step(name);
        EnsureRoom(bytes);
        var inode = new SimulatedInode(_sectorBytes) { Name = name, Birth = ++_births };
        inode.Allocate(bytes);
        _names[name] = inode;
        _unsyncedNames.Add((null, name, inode));
        return new SimulatedFile(this, inode, _life);
    }

    long IFileSystem.BirthOf(string name) => _names.GetValueOrDefault(name)?.Birth ?? 0;

    public void Rename(string from, string to)
    {
        Step(to);
        if (!_names.Remove(from, out var inode))
        {
            throw new FileNotFoundException($"there is no {from}", from);
        }

        (_names[to], inode.Name) = (inode, to);
        _unsyncedNames.Add((from, to, inode));
    }

    public void Delete(string name)
    {
        Step(name);
        _names.Remove(name);
        _unsyncedNames.Add((null, name, null));
    }

    public void SyncFolder()
    {
        Step("");
        ApplyNames(_unsyncedNames.Count);
    }

    public IDisposable Lock(string name)
    {
        if (_locks > 0)
        {
            throw new DataFolderLockedException($"{Name} is in use");
        }

        _locks++;
        var life = _life;
        return new Unlock(() => _locks -= life == _life ? 1 : 0);
    }

    public IBackgroundWork Start(Action work)
    {
        var life = _life;
        return new SimulatedWork(work, () => life == _life, () => HoldsWork, !HoldsWork && (IsPrompt || _prng.Chance(0.5)));
    }

    /// <summary>The power fails: unsynced writes are lost, torn or kept, and all open files become invalid.</summary>
    public void Crash()
    {
        Restart();
        var survivors = _unsyncedNames.Count == 0 ? 0 : (int)_prng.Below((ulong)_unsyncedNames.Count + 1);
        foreach (var inode in _names.Values.Concat(_durableNames.Values).Distinct())
        {
            inode.Crash(ref _prng, Faults);
        }

        ApplyNames(survivors);
        _unsyncedNames.Clear();
        _names = new(_durableNames, StringComparer.Ordinal);
    }

    /// <summary>Another disk with the same files and the same unsynced changes, and without faults.</summary>
    public SimulatedDisk Copy(ulong seed)
    {
        var (copy, inodes) = (
            new SimulatedDisk(seed, _sectorBytes) { _births = _births },
            new Dictionary<SimulatedInode, SimulatedInode>()
        );
        foreach (var (name, inode) in _names)
        {
            copy._names[name] = CopyOf(inode);
        }

        foreach (var (name, inode) in _durableNames)
        {
            copy._durableNames[name] = CopyOf(inode);
        }

        copy._unsyncedNames.AddRange(_unsyncedNames.Select(one => (one.From, one.To, one.Inode is null ? null : CopyOf(one.Inode))));
        return copy;

        SimulatedInode CopyOf(SimulatedInode inode) => inodes.TryGetValue(inode, out var known) ? known : inodes[inode] = inode.Copy();
    }

    /// <summary>
    /// Simulates a crash of the process, but not of the host. All its writes can still be read, including the unsynced ones.
    /// </summary>
    public void Restart()
    {
        _life++;
        _locks = 0;
        CrashAtStep = -1;
    }

    /// <summary>Damages sectors of the selected files, each with a probability.</summary>
    /// <returns>The number of damaged sectors.</returns>
    /// <param name="which">Selects the files.</param>
    /// <param name="chance">The probability for each sector.</param>
    /// <param name="most">The maximum number of damaged sectors.</param>
    /// <param name="sparesLastSynced">Whether the last synced write of each file is not damaged.</param>
    public int CorruptAtRest(Func<string, bool> which, double chance, int most = int.MaxValue, bool sparesLastSynced = false)
    {
        var count = 0;
        foreach (var (name, inode) in _names)
        {
            for (var sector = 0; which(name) && sector * (long)_sectorBytes < inode.Length && count < most; sector++)
            {
                if (_prng.Chance(chance) && !(sparesLastSynced && inode.IsOfLastSync(sector)))
                {
                    inode.Corrupt(sector, ref _prng);
                    count++;
                }
            }
        }

        return count;
    }

    /// <summary>Damages the sector that contains the given byte offset: one random bit, or the whole sector.</summary>
    public void CorruptSector(string name, long offset) => _names[name].Corrupt((int)(offset / _sectorBytes), ref _prng);

    /// <summary>Flips a bit of the byte at an offset.</summary>
    public void CorruptAt(string name, long offset) => _names[name].Flip(offset);

    /// <summary>All bytes of a file, as programs see them.</summary>
    public byte[] Contents(string name)
    {
        var bytes = new byte[_names[name].Length];
        _names[name].Read(bytes, 0);
        return bytes;
    }

    /// <summary>Replaces a file durably, from outside the program.</summary>
    public void Replace(string name, ReadOnlySpan<byte> contents)
    {
        var inode = new SimulatedInode(_sectorBytes) { Name = name, Birth = ++_births };
        inode.Write(contents, 0);
        inode.Sync();
        _names[name] = inode;
        _durableNames[name] = inode;
    }

    /// <summary>Replaces the content of the folder by the given files, durably. No program may use the folder meanwhile.</summary>
    public void Restore(IReadOnlyDictionary<string, byte[]> files)
    {
        _names.Clear();
        _durableNames.Clear();
        _unsyncedNames.Clear();
        foreach (var (name, contents) in files)
        {
            Replace(name, contents);
        }
    }

    internal void EnsureAlive(int life)
    {
        if (life != _life)
        {
            throw new SimulatedCrashException();
        }
    }

    internal int Read(SimulatedInode inode, Span<byte> destination, long offset)
    {
        if (Faults.ReadFailChance > 0 && _prng.Chance(Faults.ReadFailChance))
        {
            throw new IOException("the simulated drive cannot read a sector");
        }

        return inode.Read(destination, offset);
    }

    internal void Write(SimulatedInode inode, ReadOnlySpan<byte> source, long offset)
    {
        EnsureRoom(Math.Max(0, offset + source.Length - inode.Length));
        if ((IsNextAstray || (Faults.MisdirectChance > 0 && _prng.Chance(Faults.MisdirectChance))) && inode.Length > source.Length)
        {
            var sectors = (ulong)((inode.Length - source.Length) / _sectorBytes);
            offset = (long)_prng.Below(sectors + 1) * _sectorBytes;
            IsNextAstray = false;
        }

        if (Steps == CrashAtStep)
        {
            inode.Write(source, offset);
        }

        Step(inode.Name);
        inode.Write(source, offset);
    }

    internal void Sync(SimulatedInode inode)
    {
        Step(inode.Name);
        Syncs++;
        Ticks += Faults.StallChance > 0 && _prng.Chance(Faults.StallChance) ? Faults.StallTicks : 1;
        if (Faults.SyncFailChance > 0 && _prng.Chance(Faults.SyncFailChance))
        {
            inode.FailSync(ref _prng);
            throw new IOException("the simulated drive failed a sync");
        }

        inode.Sync();
    }

    private void Step(string name)
    {
        Stepping?.Invoke(name);
        if (Steps++ == CrashAtStep)
        {
            Crash();
            throw new SimulatedCrashException();
        }
    }

    private void EnsureRoom(long bytes)
    {
        if (bytes > 0 && bytes + UsedBytes > Capacity)
        {
            throw new DiskFullException("the simulated disk is full");
        }
    }

    private void ApplyNames(int count)
    {
        foreach (var (from, to, inode) in _unsyncedNames.Take(count))
        {
            if (from is not null)
            {
                _durableNames.Remove(from);
            }

            if (inode is null)
            {
                _durableNames.Remove(to);
            }
            else
            {
                _durableNames[to] = inode;
            }
        }

        _unsyncedNames.RemoveRange(0, count);
    }

    private sealed class Unlock(Action release) : IDisposable
    {
        private Action? _release = release;

        public void Dispose()
        {
            _release?.Invoke();
            _release = null;
        }
    }
}
