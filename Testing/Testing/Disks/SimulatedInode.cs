using Wetware.Core;

namespace Wetware.Testing.Disks;

/// <summary>The content of a file, as programs see it and as it is on the disk.</summary>
internal sealed class SimulatedInode(int sectorBytes)
{
    private const int SectorsPerPage = 8;

    // The numbers of the unsynced sectors, ascending.
    private readonly List<int> _dirty = [];
    private SparseBytes _visible = new(SectorsPerPage * sectorBytes);
    private SparseBytes _durable = new(SectorsPerPage * sectorBytes);
    private long _durableLength;
    private (int First, int Last) _lastSync = (0, -1);

    /// <summary>The last name that it was given.</summary>
    public required string Name { get; set; }

    /// <summary>Tells this file from all others that its disk has had.</summary>
    public long Birth { get; init; }

    public long Length { get; private set; }

    public SimulatedInode Copy()
    {
        var copy = new SimulatedInode(sectorBytes)
        {
            Name = Name,
            Birth = Birth,
            Length = Length,
        };
        (copy._visible, copy._durable, copy._durableLength, copy._lastSync) = (_visible.Copy(), _durable.Copy(), _durableLength, _lastSync);
        copy._dirty.AddRange(_dirty);
        return copy;
    }

    public int Read(Span<byte> destination, long offset)
    {
        var read = (int)Math.Clamp(Length - offset, 0, destination.Length);
        _visible.Read(destination[..read], offset);
        return read;
    }

    public void Write(ReadOnlySpan<byte> source, long offset)
    {
        if (source.Length == 0)
        {
            return;
        }

        var end = offset + source.Length;
        _visible.Write(source, offset);
        Length = Math.Max(Length, end);
        for (var sector = (int)(offset / sectorBytes); sector * (long)sectorBytes < end; sector++)
        {
            if (_dirty.Count == 0 || _dirty[^1] < sector)
            {
                _dirty.Add(sector);
            }
            else if (_dirty.BinarySearch(sector) is < 0 and var missing)
            {
                _dirty.Insert(~missing, sector);
            }
        }
    }

    /// <summary>Extends the file without writing to it, like preallocation.</summary>
    public void Allocate(long length) => Length = Math.Max(Length, length);

    /// <summary>Sets the length. What is cut off is gone at once, also after a crash.</summary>
    public void Truncate(long length)
    {
        _visible.ClearFrom(length);
        _durable.ClearFrom(length);
        _dirty.RemoveAll(sector => sector * (long)sectorBytes >= length);
        _durableLength = Math.Min(_durableLength, length);
        Length = length;
    }

    /// <summary>Whether the sector lies in the range from the first to the last sector that the latest nonempty sync wrote.</summary>
    public bool IsOfLastSync(int sector) => sector >= _lastSync.First && sector <= _lastSync.Last;

    public void Sync()
    {
        _lastSync = _dirty.Count > 0 ? (_dirty[0], _dirty[^1]) : _lastSync;
        foreach (var sector in _dirty)
        {
            Persist(sector);
        }

        _dirty.Clear();
        _durableLength = Length;
    }

    /// <summary>Simulates a failed sync: some dirty sectors are written, and the rest are marked clean without being written.</summary>
    public void FailSync(ref Prng prng)
    {
        foreach (var sector in _dirty)
        {
            if (prng.Chance(0.5))
            {
                Persist(sector);
            }
        }

        _dirty.Clear();
        _durableLength = Length;
    }

    public void Crash(ref Prng prng, DiskFaults faults)
    {
        foreach (var sector in _dirty)
        {
            if (prng.Chance(faults.GarbageChance) && (faults.GarbageFile ?? Name) == Name)
            {
                prng.Fill(_visible.At(sector * sectorBytes, sectorBytes));
                Persist(sector);
            }
            else if (prng.Chance(faults.SurviveChance))
            {
                Persist(sector);
            }
        }

        _dirty.Clear();
        Length = _durableLength;
        _durable.ClearFrom(Length);
        _visible = _durable.Copy();
    }

    /// <summary>Damages a sector: flips one bit, or fills the whole sector with random bytes.</summary>
    public void Corrupt(int sector, ref Prng prng)
    {
        var bytes = _visible.At(sector * sectorBytes, (int)Math.Min(sectorBytes, Length - (sector * (long)sectorBytes)));
        if (prng.Chance(0.5))
        {
            prng.Fill(bytes);
        }
        else
        {
            bytes[(int)prng.Below((ulong)bytes.Length)] ^= (byte)(1 << (int)prng.Below(8));
        }

        _durable.Write(bytes, sector * sectorBytes);
    }

    /// <summary>Flips the lowest bit of a byte, both on the disk and as programs see it.</summary>
    public void Flip(long offset)
    {
        _visible.At(offset, 1)[0] ^= 1;
        _visible.CopyTo(_durable, offset, 1);
    }

    private void Persist(int sector)
    {
        var at = sector * sectorBytes;
        _visible.CopyTo(_durable, at, sectorBytes);
        _durableLength = Math.Max(_durableLength, Math.Min(Length, at + sectorBytes));
    }
}
