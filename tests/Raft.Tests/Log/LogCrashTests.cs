using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

/// <summary>Random programs on the simulated disk. The power fails at every single I/O operation.</summary>
public class LogCrashTests
{
    private const int ProgramLength = 40;

    private static readonly LogOptions s_bulk = Logs.Small with { BulkBatchBytes = 0 };

    [Fact]
    [Long]
    public void After_a_crash_at_any_step_the_log_contains_all_acknowledged_entries()
    {
        var seed = Property.Seed();
        for (var program = 0UL; program < 6; program++)
        {
            var steps = StepsOf(seed + program);
            for (var step = 0L; step < steps; step++)
            {
                CrashAndCheck(seed + program, step);
            }
        }
    }

    [Fact]
    public void A_segment_without_entries_is_kept_until_the_next_one_has_a_batch_on_disk()
    {
        var disk = new SimulatedDisk(seed: 1);
        using var log = WriteAheadLog.Open(disk, Logs.Small);
        var (group, term) = (log.Group(new(1)), 0UL);
        while (log.SegmentCount == 1)
        {
            log.Commit();
            group.SetHardState(new(new(++term), NodeId.None, default));
        }

        log.Room.Reclaim();
        disk.Crash();

        using var reopened = WriteAheadLog.Open(disk, Logs.Small);
        Assert.Equal(new Term(term - 1), reopened.Group(new(1)).HardState.Term);
    }

    [Fact]
    public void A_crash_while_recovering_loses_nothing_either()
    {
        var seed = Property.Seed();
        var prng = new Prng(seed);
        var steps = StepsOf(seed);
        for (var round = 0; round < 40; round++)
        {
            var (disk, program) = RunUntil(seed, (long)prng.Below((ulong)steps), DiskFaults.None);
            for (var again = 0; again < 3; again++)
            {
                disk.CrashAtStep = disk.Steps + (long)prng.Below(80);
                try
                {
                    WriteAheadLog.Open(disk, OptionsOf(seed)).Dispose();
                    break;
                }
                catch (SimulatedCrashException)
                {
                    // The test expects this.
                }
            }

            disk.Crash();
            using var log = WriteAheadLog.Open(disk, OptionsOf(seed));
            Assert.True(program.Find(log) >= 0, $"WW_SEED={seed} round {round}");
        }
    }

    [Fact]
    public void Whatever_a_crash_makes_of_unfinished_writes_nothing_acknowledged_is_lost_silently()
    {
        var seed = Property.Seed();
        var faults = new DiskFaults { GarbageChance = 0.9 };
        var steps = StepsOf(seed);
        for (var step = 0L; step < steps; step++)
        {
            var (disk, program) = RunUntil(seed, step, faults);
            using var log = WriteAheadLog.Open(disk, OptionsOf(seed));
            AssertCovered(program, log, $"WW_SEED={seed} step {step}");
        }
    }

    [Fact]
    public void A_segment_for_large_batches_is_not_filled_and_loses_nothing_in_a_crash_at_any_step()
    {
        const ulong entries = 12;
        var seed = Property.Seed();
        for (var (step, acknowledged) = (0L, 0UL); acknowledged < entries; step++)
        {
            var disk = new SimulatedDisk(seed) { CrashAtStep = step };
            try
            {
                acknowledged = 0;
                using var log = WriteAheadLog.Open(disk, s_bulk);
                for (; acknowledged < entries; acknowledged++)
                {
                    LogProgram.Group(log, 0).Append(1, acknowledged + 1, acknowledged + 1, bytes: 7_000);
                    log.Commit();
                }

                disk.Crash();
            }
            catch (SimulatedCrashException)
            {
                // The test expects this.
            }

            using var opened = WriteAheadLog.Open(disk, s_bulk);
            var found = (ulong)Logs.Dump(LogProgram.Group(opened, 0)).Count;
            Assert.True(found == acknowledged || found == acknowledged + 1, $"WW_SEED={seed} step {step}");
        }
    }

    internal static void AssertCovered(LogProgram program, WriteAheadLog log, string replay)
    {
        // A later change may have replaced the acknowledged state, so each group may have any of the possible states.
        for (var i = 0; i < LogProgram.Groups; i++)
        {
            Assert.True(program.Possible.Exists(state => state[i].IsCoveredBy(LogProgram.Group(log, i))), $"{replay} group {i + 1}");
        }
    }

    internal static string Describe(LogProgram program, WriteAheadLog log) =>
        string.Join(
            "; ",
            log.Groups.OrderBy(g => g.Id)
                .Select(g => $"{g.FirstIndex}..{g.LastIndex}/{g.StoredLast} {g.HardState} {g.IsHardStateUnknown} {g.IsTailUncertain}")
        )
        + "\ninstead of one of\n"
        + string.Join(
            '\n',
            program.Possible.Select(state => string.Join("; ", state.Select(m => $"{m.Offset + 1}..{m.Last} {m.HardState}")))
        )
        + $"\n{log.Recovery}";

    /// <summary>Every second program gets segments that were not filled with zeros.</summary>
    private static LogOptions OptionsOf(ulong seed) => seed % 2 == 0 ? Logs.Small : s_bulk;

    private static long StepsOf(ulong seed)
    {
        var disk = new SimulatedDisk(seed);
        using var log = WriteAheadLog.Open(disk, OptionsOf(seed));
        var program = new LogProgram(seed, ProgramLength);
        log.RaiseFormat(IdentityFile.VersionMax);
        program.Run(log);
        Assert.Equal(program.Possible.Count - 1, program.Find(log));
        return disk.Steps;
    }

    private static (SimulatedDisk Disk, LogProgram Program) RunUntil(ulong seed, long step, DiskFaults faults)
    {
        var disk = new SimulatedDisk(seed) { CrashAtStep = step, Faults = faults };
        var program = new LogProgram(seed, ProgramLength);
        try
        {
            using var log = WriteAheadLog.Open(disk, OptionsOf(seed));
            log.RaiseFormat(IdentityFile.VersionMax);
            program.Run(log);
            disk.Crash();
        }
        catch (SimulatedCrashException)
        {
            // The tests expect this.
        }

        return (disk, program);
    }

    private static void CrashAndCheck(ulong seed, long step)
    {
        var (disk, program) = RunUntil(seed, step, DiskFaults.None);
        using (var log = WriteAheadLog.Open(disk, OptionsOf(seed)))
        {
            var found = program.Find(log);
            Assert.True(found >= 0, $"WW_SEED={seed} step {step}: {Describe(program, log)}");
            program.Acknowledge(program.Possible[found]);

            // The recovered state is durable, and the log continues.
            disk.Crash();
        }

        using (var log = WriteAheadLog.Open(disk, OptionsOf(seed)))
        {
            Assert.True(program.Find(log) == 0, $"WW_SEED={seed} step {step}, second start");
            program.Run(log);
            disk.Crash();
        }

        using (var log = WriteAheadLog.Open(disk, OptionsOf(seed)))
        {
            Assert.True(program.Find(log) == 0, $"WW_SEED={seed} step {step}, third start");
        }
    }
}
