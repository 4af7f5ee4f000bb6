using Wetware.Core;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Fuzz.Log;

/// <summary>
/// The write-ahead log on a faulty disk: programs that are interrupted by crashes and failed syncs, and folders whose files were damaged.
/// Acknowledged entries must not be lost silently, and only <see cref="LogException"/> may be thrown.
/// </summary>
internal static class LogFuzz
{
    private const int ProgramLength = 60;

    // Reads and writes on the simulated disk take microseconds, so a case that takes this much processor time is stuck.
    private static readonly TimeSpan CaseTimeMax = TimeSpan.FromSeconds(10);

    // Full segment sizes, in sectors. The log starts with smaller segments only if the size is a multiple of 16, and at least 128.
    private static readonly int[] s_segmentSectors = [16, 24, 128, 136, 256, 320];

    public static (string Name, Action<ulong> Run)[] Trials { get; } =
    [
        ("Format", static seed => new FormatTrial(seed).Run()),
        ("Scan", static seed => new ScanTrial(seed).Run()),
        ("Slot", static seed => new SlotTrial(seed).Run()),
        ("Index", static seed => new IndexTrial(seed).Run()),
        ("Repair", static seed => new RepairTrial(seed).Run()),
        ("Copy", static seed => new CopyTrial(seed).Run()),
        ("Hole", static seed => new HoleTrial(seed).Run()),
        ("Snapshot", static seed => new SnapshotTrial(seed).Run()),
        ("LongLog", static seed => new LongLogTrial(seed).Run()),
        ("Folder", static seed => new FolderTrial(seed).Run()),
        ("Transfer", static seed => new TransferTrial(seed).Run()),
        ("Damage", static seed => new DamageTrial(seed, losesBatches: false).Run()),
        ("Loss", static seed => new DamageTrial(seed, losesBatches: true).Run()),
        ("Fault", static seed => new FaultTrial(seed).Run()),
        ("Start", static seed => new StartTrial(seed).Run()),
        ("Upkeep", static seed => new UpkeepTrial(seed).Run()),
        ("Store", static seed => new StoreTrial(seed).Run()),
        ("SnapshotDamage", static seed => new SnapshotDamageTrial(seed).Run()),
        ("Backup", static seed => new BackupTrial(seed).Run()),
        ("Segment", static seed => new SegmentTrial(seed).Run()),
        ("Space", static seed => Array.ForEach(s_segmentSectors, sectors => new SpaceTrial(seed + (ulong)sectors, sectors).Run())),
    ];

    /// <summary>Runs the given number of cases, each with its own seed. Returns 0 without failures.</summary>
    public static int Run(ulong seed, ulong cases)
    {
        Console.WriteLine($"fuzz log --seed {seed} --cases {cases}");
        var refused = 0;
        for (var i = 0UL; i < cases; i++)
        {
            var start = Environment.CpuUsage.TotalTime;
            var failure = (i % 3) switch
            {
                0 => Crash(seed + i),
                1 => FailSync(seed + i),
                _ => Mutate(seed + i, ref refused),
            };
            if (failure is null && Environment.CpuUsage.TotalTime - start > CaseTimeMax)
            {
                failure = "took too long";
            }

            if (failure is not null)
            {
                Console.WriteLine($"FAILED: {failure}\nreplay: fuzz log --seed {seed + i - (i % 3)} --cases 3");
                return 1;
            }
        }

        Console.WriteLine($"{cases} cases, {refused} damaged folders refused, nothing acknowledged lost");
        return 0;
    }

    /// <summary>Tries a log alone, in the states that a short run of a cluster does not reach. Returns the failure, or null.</summary>
    public static string? Try(ulong seed)
    {
        try
        {
            Array.ForEach(Trials, trial => trial.Run(seed));
            return Crash(seed) ?? FailSync(seed);
        }
        catch (TrialFailure failure)
        {
            return failure.Message;
        }
    }

    /// <summary>Several power failures, each possibly during the recovery from the previous one.</summary>
    private static string? Crash(ulong seed)
    {
        var prng = new Prng(seed);
        var disk = new SimulatedDisk(seed);
        var program = new LogProgram(seed, ProgramLength);
        for (var life = 0; life < 6; life++)
        {
            disk.CrashAtStep = disk.Steps + (long)prng.Below(150);
            try
            {
                using var log = WriteAheadLog.Open(disk, Logs.Small);
                var found = program.Find(log);
                if (found < 0)
                {
                    return $"life {life} shows a state that never was";
                }

                program.Acknowledge(program.Possible[found]);
                program.Run(log);
                disk.Crash();
            }
            catch (SimulatedCrashException)
            {
                // The next iteration opens the log again, and checks what has survived.
            }
        }

        disk.CrashAtStep = -1;
        using var last = WriteAheadLog.Open(disk, Logs.Small);
        return program.Find(last) < 0 ? "the last crash leaves a state that never was" : null;
    }

    /// <summary>A sync fails, the process restarts, and then the power fails too.</summary>
    private static string? FailSync(ulong seed)
    {
        var disk = new SimulatedDisk(seed);
        var program = new LogProgram(seed, ProgramLength);
        using (var log = WriteAheadLog.Open(disk, Logs.Small))
        {
            disk.Faults = new() { SyncFailChance = 0.03 };
            try
            {
                program.Run(log);
            }
            catch (Exception failure) when (failure is LogException or IOException)
            {
                disk.Faults = DiskFaults.None;
            }

            disk.Faults = DiskFaults.None;
            disk.Restart();
        }

        for (var life = 0; life < 2; life++)
        {
            using var log = WriteAheadLog.Open(disk, Logs.Small);
            var found = program.Find(log);
            if (found < 0)
            {
                return $"start {life} after a failed sync shows a state that never was";
            }

            program.Acknowledge(program.Possible[found]);
            disk.Crash();
        }

        return null;
    }

    /// <summary>Changes files from outside. Opening and using the folder must succeed or throw a <see cref="LogException"/>.</summary>
    private static string? Mutate(ulong seed, ref int refused)
    {
        var prng = new Prng(seed);
        var disk = new SimulatedDisk(seed);
        using (var log = WriteAheadLog.Open(disk, Logs.Small))
        {
            new LogProgram(seed, ProgramLength).Run(log);
        }

        disk.Restart();
        for (var damage = prng.Between(1, 4); damage > 0; damage--)
        {
            Damage(disk, ref prng);
        }

        try
        {
            using var log = WriteAheadLog.Open(disk, Logs.Small);
            foreach (var group in log.Groups.ToArray())
            {
                Logs.Dump(group);
                _ = group.Unknown().Take(1000).Count();
                group.Append([Logs.Entry(99, group.StoredLast.Value + 1)]);
            }

            log.Commit();
        }
        catch (LogException)
        {
            refused++;
        }
#pragma warning disable CA1031 // Any other exception is what the fuzzer looks for.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            return failure.ToString();
        }

        return null;
    }

    private static void Damage(SimulatedDisk disk, ref Prng prng)
    {
        var names = disk.List();
        var name = names[(int)prng.Below((ulong)names.Count)];
        var bytes = disk.Contents(name);
        var at = bytes.Length == 0 ? 0 : (int)prng.Below((ulong)bytes.Length);
        var run = bytes.Length == 0 ? 0 : (int)prng.Below((ulong)Math.Min(2000, bytes.Length - at) + 1);
        switch (prng.Below(7))
        {
            case 0:
                disk.Replace(name, bytes.AsSpan(0, at));
                break;
            case 1:
                disk.Replace(name, [.. bytes, .. bytes.AsSpan(at, run)]);
                break;
            case 2:
                disk.Delete(name);
                break;
            case 3:
                bytes.AsSpan(at, run).Clear();
                disk.Replace(name, bytes);
                break;
            case 4:
                // Copies a range of bytes to another position in the file.
                var target = (int)prng.Below((ulong)(bytes.Length - run) + 1);
                bytes.AsSpan(at, run).ToArray().CopyTo(bytes, target);
                disk.Replace(name, bytes);
                break;
            case 5:
                disk.Replace(name, disk.Contents(names[(int)prng.Below((ulong)names.Count)]));
                break;
            default:
                prng.Fill(bytes.AsSpan(at, Math.Min(run, 40)));
                disk.Replace(name, bytes);
                break;
        }
    }
}
