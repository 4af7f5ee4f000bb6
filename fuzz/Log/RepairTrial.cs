using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Fuzz.Log;

/// <summary>Damages chosen entries. A scrub and a recovery must report exactly those, and each kind of repair must bring them back.</summary>
internal sealed class RepairTrial(ulong seed)
{
    private const int Last = 8;
    private const int Bytes = 100;

    private readonly SimulatedDisk _disk = new(seed);
    private Prng _random = new(seed);

    public void Run()
    {
        var first = LogIndex.Zero;
        ulong[] victims = [.. Enumerable.Range(0, 3).Select(_ => (ulong)_random.Between(3, Last)).Distinct().Order()];
        Live(
            (log, group) =>
            {
                group.Append(1, 1, Last, Bytes);
                group.Compact(new(2));
                TrialFailure.Unless(group.Locate(default, long.MaxValue) is null && group.ReadStored(new(Last)) is null);
                log.Commit();
                group.SetHardState(new(new(1), default, new(Last)));
                log.Commit();
                Scrub(group, victims);
            }
        );
        Live(
            (log, group) =>
            {
                TrialFailure.Unless(
                    group.Unknown().SequenceEqual(victims.Select(static index => new UnknownEntry(new(index), new(1), Bytes)))
                );
                TrialFailure.Unless(log.Recovery.DamagedRecords == victims.Length && group.StoredLast.Value == Last);
                TrialFailure.Unless(group.LastIndex.Value == victims[0] - 1 && group.Term(new(victims[0]), out _) == LogRead.Unavailable);
                TrialFailure.Unless(log.Recovery.LostBatches == 0);
                for (var index = 0UL; index <= Last + 1; index++)
                {
                    var damaged = group.ReadDamaged(new(index));
                    TrialFailure.Unless(damaged.HasValue == victims.Contains(index));
                    TrialFailure.Unless(
                        damaged is not { } found
                            || found.Syndrome == (Crc32C.Of(found.Remains.Data.Span) ^ Crc32C.Of(Logs.Payload(1, index, Bytes)))
                    );
                }

                Repair(log, group, victims);
                first = group.FirstIndex;
                log.Commit();
            }
        );
        Live((_, group) => TrialFailure.Unless(!group.HasUnknown && Logs.Dump(group).Count == Last + 1 - (int)first.Value));
    }

    private void Live(Action<WriteAheadLog, GroupLog> life)
    {
        using var log = WriteAheadLog.Open(_disk, Logs.Small);
        life(log, log.Group(new(1)));
        _disk.Crash();
    }

    private void Scrub(GroupLog group, ulong[] victims)
    {
        var (name, all) = (FileNames.Segment(1), group.Locate(default, long.MaxValue)!);
        TrialFailure.Unless(all.Next.Value == Last + 1 && all.Bytes == group.Bytes && all.FindDamaged() is null);
        foreach (var index in victims)
        {
            _disk.CorruptAt(name, _disk.Contents(name).AsSpan().IndexOf(Logs.Payload(1, index, Bytes)) + _random.Between(0, Bytes - 1));
            TrialFailure.Unless(all.FindDamaged()?.Value == index);
            TrialFailure.Unless(group.Locate(new(index), 0) is { } one && one.Next.Value == index + 1 && one.FindDamaged()?.Value == index);
        }

        for (var index = 0UL; index <= Last + 1; index++)
        {
            // These entries are too small for a payload file to refer to them.
            TrialFailure.Unless(group.PositionOf(new(index)) == default);
            TrialFailure.Unless(group.ReadStored(new(index)).HasValue == (index is > 2 and <= Last && !victims.Contains(index)));
        }

        if (new LogIndex(victims[0]) is var cold && cold < group.FirstCached)
        {
            TrialFailure.Unless(group.Entries(cold, cold.Next, 0, new()) == LogRead.Unavailable && group.LastIndex == cold.Previous);
            TrialFailure.Unless(group.Unknown().Any(entry => entry.Index == cold));
        }
    }

    private void Repair(WriteAheadLog log, GroupLog group, ulong[] victims)
    {
        TrialFailure.Unless(group.CorrectBits(Bytes - 1) == 0);
        TrialFailure.Unless(!group.TryRestore(new(victims[0]), new byte[Bytes]) && !group.TryRestore(new(victims[0]), new byte[Bytes + 1]));
        switch (_random.Below(4))
        {
            case 0:
                TrialFailure.Unless(group.CorrectBits(Bytes) == victims.Length);
                break;
            case 1:
                for (var index = 0UL; index <= Last + 1; index++)
                {
                    TrialFailure.Unless(group.TryRestore(new(index), Logs.Payload(1, index, Bytes)) == victims.Contains(index));
                }

                break;
            case 2:
                foreach (var index in victims)
                {
                    TrialFailure.Unless(group.LastIndex.Value == index - 1);
                    using var writer = log.Snapshots.Begin(group.Id, new(new(index), new(1), ConfState.Empty));
                    group.CompactUnder(writer.Complete());
                }

                TrialFailure.Unless(group.LastIndex.Value == Last && !group.LacksSnapshot);
                break;
            default:
                foreach (var index in victims)
                {
                    TrialFailure.Unless(group.LastIndex.Value == index - 1);
                    group.Append(1, index, index, Bytes);
                }

                TrialFailure.Unless(group.LastIndex.Value == Last && group.Bytes == group.Locate(default, long.MaxValue)!.Bytes);
                TrialFailure.UnlessLive(Logs.Dump(group).Count == Last + 1 - (int)group.FirstIndex.Value);
                break;
        }
    }
}
