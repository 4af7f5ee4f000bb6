using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;

namespace Wetware.Testing.Simulations;

/// <summary>
/// Simulates a power failure on a copy of a node's disk, and further ones during the recovery. The node's promises (its votes and
/// acknowledged entries) must survive. Then it damages one sector: any data that is lost as a result must be reported as damaged.
/// </summary>
internal sealed class RecoveryTrial(SimulatedDisk disk, LogOptions options, SimMember[] members, ulong seed)
{
    /// <summary>About the number of writes and syncs of a recovery.</summary>
    private const int RecoverySteps = 16;

    private Prng _random = new(seed);

    /// <exception cref="SimulationFailure">A promise is broken.</exception>
    public void Run()
    {
        try
        {
            // The crash leaves random bytes only in the state file, which holds the terms and votes. In a log segment, garbage would count
            // as damage rather than a torn write.
            disk.Faults = new()
            {
                SurviveChance = _random.NextDouble(),
                GarbageChance = 0.5,
                GarbageFile = FileNames.State,
            };
            disk.Crash();
            var slots = ReadSlots();
            while (_random.Chance(0.4))
            {
                Interrupt();
                slots = WithoutTornRepeats(slots);
            }

            using var log = WriteAheadLog.Open(disk, options);
            Array.ForEach(members, member => Compare(member, log, slots));
            disk.Crash();
            Damage(log);
        }
        catch (Exception failure) when (failure is LogException or IOException or StorageException or InconsistentStorageException)
        {
            throw new SimulationFailure($"node {options.Identity.Node} could not start after a power failure: {failure.Message}");
        }
    }

    private static GroupLog Of(WriteAheadLog log, SimMember member) => log.Group(new((ulong)member.Group + 1));

    private static void Compare(SimMember member, WriteAheadLog log, List<StateSlot> slots)
    {
        var found = Of(log, member);
        member.Oracle.Require(!found.HasUnknown && !found.LacksSnapshot, $"node {member.Id} would lose entries in a power failure");
        member.Oracle.Require(
            slots.TrueForAll(slot => slot.Group != found.Id || slot.Sequence <= found.SlotSequence),
            $"node {member.Id} would start from a state slot although a newer one was readable"
        );
        ConsensusStore.Mend(log, found, "copy");
        member.Oracle.Recovered(member, member.Stored, found);
        member.Oracle.Started(member.Id, found);
        RequireGenuine(member, found);
        _ = new RawNode(ConsensusStore.Configure(found, member.Id, seed: 1));
    }

    private static void RequireGenuine(SimMember member, GroupLog found)
    {
        var entries = new EntryBuffer();
        if (!member.IsWitness && found.FirstIndex <= found.LastIndex)
        {
            _ = found.Entries(found.FirstIndex, found.LastIndex.Next, ulong.MaxValue, entries);
        }

        foreach (ref readonly var entry in entries.Span)
        {
            if (!member.Oracle.IsGenuine(entry))
            {
                throw member.Oracle.Failure($"node {member.Id} would recover an entry at {entry.Index} that nobody has appended");
            }
        }
    }

    private List<StateSlot> ReadSlots()
    {
        var slots = new List<StateSlot>();
        foreach (var sector in disk.Contents(FileNames.State).Chunk(SimNode.SectorBytes))
        {
            if (StateSlot.TryRead(sector, StateSlot.Salt(options.Identity.Incarnation), out var slot))
            {
                slots.Add(slot);
            }
        }

        return slots;
    }

    /// <summary>
    /// A recovery may tear the newer slot of a group if the older one covers the same batches of the log; see
    /// <see cref="StateFile.WriteAgain"/>. Returns the slots without those that were lost in this way.
    /// </summary>
    private List<StateSlot> WithoutTornRepeats(List<StateSlot> before)
    {
        var left = ReadSlots();
        return before.FindAll(slot => left.Contains(slot) || !left.Exists(twin => twin.Group == slot.Group && twin.Batch == slot.Batch));
    }

    private void Interrupt()
    {
        disk.CrashAtStep = disk.Steps + (long)_random.Below(RecoverySteps);
        try
        {
            using var log = WriteAheadLog.Open(disk, options);
            disk.Crash();
        }
        catch (SimulatedCrashException)
        {
            // The power failed during recovery, as intended. The next recovery checks what is left.
        }
    }

    private void Damage(WriteAheadLog whole)
    {
        string[] names = [FileNames.State, .. disk.List().Where(static name => FileNames.TrySegment(name, out _))];
        var name = names[_random.Below((ulong)names.Length)];
        var sectors = (disk.Contents(name).AsSpan().LastIndexOfAnyExcept((byte)0) / SimNode.SectorBytes) + 1;
        if (disk.Contents(name).Length == 0)
        {
            return;
        }

        disk.CorruptSector(name, (long)_random.Below((ulong)sectors) * SimNode.SectorBytes);
        try
        {
            using var log = WriteAheadLog.Open(disk, options);
            foreach (var member in members)
            {
                var (was, found) = (Of(whole, member), Of(log, member));
                var keepsVote = (found.HardState.Term, found.HardState.Vote) == (was.HardState.Term, was.HardState.Vote);
                member.Oracle.Require(
                    (keepsVote || found.IsHardStateUnknown) && (found.StoredLast >= was.StoredLast || found.IsTailUncertain),
                    $"node {member.Id} would not notice that a damaged sector of {name} has cost it a vote or an entry"
                );
                RequireGenuine(member, found);
            }
        }
        catch (LogFormatException)
        {
            // A log that refuses to open has reported the damage, which is allowed.
        }
    }
}
