using Wetware.Core;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Log;

/// <summary>
/// Opens a log ten times, and makes at most one fault occur each time. At other disk operations, it copies the disk, cuts the copy's power,
/// and recovers the log from it. Nothing acknowledged may be lost, and a log that has failed must leave the disk alone.
/// </summary>
internal sealed class FaultTrial(ulong seed)
{
    private static readonly LogOptions s_options = Logs.Small with { SegmentBytes = 12 * 512 };

    private readonly SimulatedDisk _disk = new(seed);
    private readonly LogProgram _program = new(seed, 250) { Overlaps = true };
    private Prng _random = new(seed);
    private bool _hasFailed;

    public void Run()
    {
        for (var life = 0; life < 10; life++)
        {
            (_disk.Stepping, _disk.Faults, _hasFailed) = (Interfere, DiskFaults.None, false);
            Unless(!Throws<LogException>(Live) || _hasFailed);
            UnlessLive(!Throws<DataFolderLockedException>(() => _disk.Lock(FileNames.Lock).Dispose()));
            _disk.Restart();
        }

        CutPower();
    }

    private void Interfere(string name)
    {
        var weight = name == FileNames.State ? 1.5 : 1;
        if (_random.Chance(0.02 * weight))
        {
            CutPower();
        }

        if (!_hasFailed && _random.Chance(0.012 * weight))
        {
            _hasFailed = true;
            _disk.Faults = _random.Below(4) switch
            {
                0 => throw new IOException("a planted failure"),
                1 => throw new DiskFullException("a planted lack of room"),
                _ => new() { SyncFailChance = 1 },
            };
        }
    }

    private void CutPower()
    {
        var copy = _disk.Copy(_random.Next());
        copy.Faults = new() { GarbageChance = 0.5, GarbageFile = FileNames.State };
        copy.Crash();
        using var log = WriteAheadLog.Open(copy, s_options);
        Unless(_program.Find(log) >= 0);
    }

    private void Live()
    {
        using var log = WriteAheadLog.Open(new WatchedDisk(_disk, _random.Next()), s_options);
        var found = _program.Find(log);
        Unless(found >= 0);
        _program.Acknowledge(_program.Possible[found]);
        try
        {
            _program.Run(log);
        }
        catch (Exception failure) when (_hasFailed && failure is IOException or LogException)
        {
            Unless(log.IsFailed == (failure is LogFailedException));
        }

        var steps = _disk.Steps;
        Action[] writes =
        [
            log.Commit,
            log.Room.Look,
            () => log.Room.Reclaim(),
            () => log.Room.MoveOldest(),
            () => log.LocateMetadata()[0].Repair(),
            () => log.Group(new(9)).Append(1, 1, 2, log.EntryBytesMax),
        ];
        Unless(!log.IsFailed || (writes.All(Throws<LogFailedException>) && _disk.Steps == steps));
    }
}
