using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Testing.Simulations;

/// <summary>
/// Damages the logs of all nodes in a simulation with one Raft group, and drives their <see cref="EntryRepair"/> alongside the other
/// faults. It checks that, whatever the damage, a log keeps and accepts only entries that it had before.
/// </summary>
internal sealed class SimRepair(Simulation world)
{
    private const int AttemptsPerNode = 6;

    /// <summary>The entries of each node before the last damage.</summary>
    private Dictionary<LogIndex, Entry>[]? _before;

    /// <summary>The number of logs that were fully repaired without a leader.</summary>
    public long Completed { get; private set; }

    public void DamageAll()
    {
        if (!Array.TrueForAll(world.Members(0), static member => member is { IsUp: true, Stored.HasUnknown: false }))
        {
            return;
        }

        if (_before is null)
        {
            Array.ForEach(world.Nodes, PlanRound);
        }

        foreach (var node in world.Nodes)
        {
            world.Faults.Crash(node);
            node.Disk.Crash();
        }

        var sound = Array.ConvertAll(world.Nodes, static node => Open(node, node.Disk));
        _before = Array.ConvertAll(sound, static log => Readable(log).ToDictionary(static entry => entry.Index));
        GroupLog[] logs = [.. sound];
        for (var attempt = 0; attempt < AttemptsPerNode * logs.Length; attempt++)
        {
            var node = world.Nodes[attempt % logs.Length];
            TryDamage(node, sound[node.Index], logs);
        }
    }

    private static GroupLog Open(SimNode node, SimulatedDisk disk) => WriteAheadLog.Open(disk.Copy(seed: 1), node.LogOptions).Group(new(1));

    private static IEnumerable<Entry> Readable(GroupLog log) =>
        Enumerable
            .Range(0, (int)(log.StoredLast.Next - log.FirstIndex))
            .Select(i => log.FirstIndex + (ulong)i)
            .Except(log.Unknown().Select(static entry => entry.Index))
            .Select(index => log.ReadStored(index)!.Value);

    /// <summary>Whether each lost entry can be repaired: another log has it, and shares a later entry with the damaged log.</summary>
    private static bool IsRepairable(GroupLog[] logs)
    {
        var terms = Array.ConvertAll(logs, static log =>
            Readable(log).ToDictionary(static entry => entry.Index, static entry => entry.Term)
        );
        return logs.Zip(terms)
            .All(own => own.First.Unknown().All(lost => Array.Exists(terms, other => Has(other, lost.Index, own.Second))));

        static bool Has(Dictionary<LogIndex, Term> other, LogIndex index, Dictionary<LogIndex, Term> own) =>
            other.ContainsKey(index) && own.Any(later => later.Key > index && other.GetValueOrDefault(later.Key) == later.Value);
    }

    /// <summary>
    /// Damages a copy of the node's disk, and checks its recovery. The damage is applied to the node's own disk only if the other logs can
    /// repair it.
    /// </summary>
    private void TryDamage(SimNode node, GroupLog sound, GroupLog[] logs)
    {
        var disk = node.Disk.Copy(world.Agenda.Random.Next());
        var segment = DamageSectors(disk);
        GroupLog damaged;
        try
        {
            damaged = Open(node, disk);
        }
        catch (LogFormatException)
        {
            // The log refuses to open, so this damage is reported and is not applied.
            return;
        }

        // Skip damage with which the node would not start, or which removes its last batch and so looks like a torn write.
        if (
            damaged.IsHardStateUnknown
            || damaged.IsTailUncertain
            || (damaged.HardState, damaged.FirstIndex, damaged.StoredLast) != (sound.HardState, sound.FirstIndex, sound.StoredLast)
        )
        {
            return;
        }

        foreach (var entry in Readable(damaged))
        {
            RequireOwn(node, entry);
        }

        var trial = Open(node, disk);
        foreach (var other in logs.Where((_, i) => i != node.Index).Prepend(trial))
        {
            Copy(node, trial.Repair(), other, int.MaxValue);
        }

        if (IsRepairable([.. logs[..node.Index], damaged, .. logs[(node.Index + 1)..]]))
        {
            logs[node.Index] = damaged;
            node.Disk.Replace(segment, disk.Contents(segment));
            node.IsDamaged = true;
        }
    }

    /// <returns>The name of the segment.</returns>
    private string DamageSectors(SimulatedDisk disk)
    {
        var segments = disk.List().Where(static name => FileNames.TrySegment(name, out _)).Order(StringComparer.Ordinal).ToArray();
        ref var random = ref world.Agenda.Random;
        var segment = segments[^random.Between(1, random.Between(1, segments.Length))];

        // Leave the segment's last written sector intact, or the damage would look like a torn write.
        var end = disk.Contents(segment).AsSpan().LastIndexOfAnyExcept((byte)0) / SimNode.SectorBytes;
        var first = random.Between(1, Math.Max(1, end));
        end = Math.Min(end, first + random.Between(1, 8));
        for (var sector = first; sector < end; sector++)
        {
            disk.CorruptSector(segment, (long)sector * SimNode.SectorBytes);
        }

        return segment;
    }

    private void PlanRound(SimNode node) => world.Agenda.After(100_000, () =>
        {
            PlanRound(node);
            var members = world.Members(0);
            var other = members[world.Agenda.Random.Below((ulong)members.Length)];
            if (members[node.Index] is not { IsUp: true, Stored: var stored } || !other.IsUp)
            {
                return;
            }

            Copy(node, stored.Repair(), other.Stored, world.Agenda.Random.Between(1, 50));
            if (stored.Repair() is { Next: null, HasRestored: true })
            {
                Completed++;
                world.Faults.Crash(node);
            }
        });

    private void Copy(SimNode node, EntryRepair? repair, GroupLog from, int countMax)
    {
        repair?.Learn(from.ReadTerms());
        while (countMax-- > 0 && repair?.Next is { } index && from.ReadStored(index) is { } copy && repair.TryRestore(copy))
        {
            RequireOwn(node, copy);
        }
    }

    private void RequireOwn(SimNode node, in Entry entry)
    {
        var own = _before![node.Index].GetValueOrDefault(entry.Index);
        if (own.Term != entry.Term || own.Type != entry.Type || !own.Data.Span.SequenceEqual(entry.Data.Span))
        {
            throw new SimulationFailure(
                $"node {node.Id} had term {own.Term} at {entry.Index}, and takes another entry, of term {entry.Term}"
            );
        }
    }
}
