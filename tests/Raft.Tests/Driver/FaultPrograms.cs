using FsCheck;
using FsCheck.Fluent;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Driver;

internal enum Fault
{
    Load,
    Idle,
    BadNetwork,
    Partition,
    IsolateLeader,
    Heal,
    Kill,
    PowerFailure,
    PowerFailureSoon,
    PowerFailureOfAll,
    Start,
    HandOver,
    Damage,
    Wipe,
    OldCopy,
    Add,
    Remove,
}

/// <summary>One step of a program: a fault, the host that it hits, and its strength from 0 to 99.</summary>
internal sealed record FaultStep(Fault Fault, int Host, int Amount);

/// <param name="Setup">The group.</param>
/// <param name="IsReckless">
/// Whether disks are lost without waiting for the repair of the last one. The group may then stop for good, but must not answer wrongly.
/// </param>
/// <param name="Steps">What happens to it.</param>
internal sealed record FaultProgram(SimSetup Setup, bool IsReckless, FaultStep[] Steps)
{
    public override string ToString() => $"{Setup}, reckless: {IsReckless}\n{string.Join('\n', Steps.Select(step => $"    {step}"))}";
}

/// <summary>Generates programs of faults, and runs them on a simulated group under load.</summary>
internal sealed class FaultPrograms(FaultProgram program, HashSet<string> marks)
{
    private readonly SimGroup _group = new(program.Setup, marks);

    // A careful operator lets the group recover from the loss of a disk before the next loss or change of members, and the reverse.
    private bool _isDiskHurt;
    private bool _isChanging;

    public static Arbitrary<FaultProgram> All { get; } =
        Arb.From(
            from seed in Gen.Choose(0, int.MaxValue)
            from founders in Gen.Elements(1, 2, 3, 3, 3, 5)
            from entries in Gen.Elements(3UL, 20UL, ulong.MaxValue)
            from padding in Gen.Elements(0, 0, 150_000)
            from batch in Gen.Elements(200, 16 << 10)
            from isReckless in Gen.Elements(false, false, true)
            from count in Gen.Choose(5, 40)
            from steps in Gen.ArrayOf(Step, count)
            select new FaultProgram(new((ulong)seed, founders, entries, padding, padding > 0 ? 30_000 : batch), isReckless, steps),
            program => Shrinking.List(program.Steps).Select(steps => program with { Steps = steps })
        );

    private static Gen<FaultStep> Step =>
        from fault in Gen.Elements([.. Enum.GetValues<Fault>(), Fault.Load, Fault.Start, Fault.Start, Fault.PowerFailureSoon])
        from host in Gen.Choose(0, SimGroup.Size - 1)
        from amount in Gen.Choose(0, 99)
        select new FaultStep(fault, host, amount);

    public void Run()
    {
        // The other programs meet the group while it is being founded.
        if (program.Setup.Seed % 5 != 0)
        {
            _group.Settle();
        }

        foreach (var step in program.Steps)
        {
            Do(step, _group.Hosts[step.Host]);
            _group.Run(1 + (step.Amount % 13), load: 0.4);
        }

        if (program.IsReckless)
        {
            _group.Network.Heal();
            Array.ForEach(_group.Hosts, host => host.Start());
            _group.Run(100, load: 0.2);
        }
        else
        {
            _group.Settle();
            CheckRest();
        }

        _group.Judge();
        foreach (var warning in _group.Hosts.SelectMany(host => host.Warnings))
        {
            marks.Add(warning);
        }
    }

    /// <summary>No request is left, and no disk has more than the snapshots and the log of two periods between them.</summary>
    private void CheckRest()
    {
        _group.RunUntil(() => !_group.Hosts.Any(host => host.HoldsRequests), "the release of all requests");
        var bytesMax = (18 * SimHost.SegmentBytes) + (8 * program.Setup.PaddingBytes);
        Assert.All(_group.Voters, host =>
            Assert.True(host.Disk.UsedBytes <= bytesMax, $"{host.Address} has {string.Join(' ', host.Disk.List())}")
        );
    }

    private void Do(FaultStep step, SimHost host)
    {
        var network = _group.Network;
        switch (step.Fault)
        {
            case Fault.Load:
                _group.Run(step.Amount / 2, load: 0.7);
                break;
            case Fault.Idle:
                _group.Run(step.Amount);
                break;
            case Fault.BadNetwork:
                (network.Loss, network.Repetition, network.DelayMax) = (step.Amount / 400.0, step.Host / 8.0, step.Amount % 10);
                break;
            case Fault.Partition:
                var isOneWay = step.Host == 0;
                network.IsCut = (from, to) => Side(from) != Side(to) && (!isOneWay || Side(from) == 0);
                break;
            case Fault.IsolateLeader:
                var leader = _group.Leader?.Address;
                network.IsCut = (from, to) => from == leader || to == leader;
                _group.Run(step.Amount / 2, load: 0.4);
                break;
            case Fault.Heal:
                network.Heal();
                break;
            case Fault.Kill or Fault.PowerFailure:
                (step.Amount % 2 == 0 ? _group.Leader ?? host : host).Kill(losesPower: step.Fault == Fault.PowerFailure);
                break;
            case Fault.PowerFailureSoon:
                host.FailPowerIn(step.Amount / 3);
                break;
            case Fault.PowerFailureOfAll:
                Array.ForEach(_group.Hosts, one => one.Kill(losesPower: true));
                Array.ForEach(_group.Hosts, one => one.Start());
                break;
            case Fault.Start:
                Array.ForEach(_group.Hosts, one => one.Start());
                break;
            case Fault.HandOver:
                _group.Leader?.Use(replica => replica.TryHandOver());
                break;
            case Fault.Damage or Fault.Wipe:
                Hurt(step, host);
                break;
            case Fault.OldCopy:
                RollBack(step, host);
                break;
            default:
                SettleIf(_isDiskHurt);
                _isChanging = true;
                _group.HasOutdatedFounders = true;
                _group.Change(_group.Hosts[step.Amount % SimGroup.Size], host, adds: step.Fault == Fault.Add);
                break;
        }

        int Side(string address) => (step.Amount >> (address[1] - '0')) & 1;
    }

    /// <summary>Puts a copy of a folder back after the group has gone on, while any of the members have been down or still are.</summary>
    private void RollBack(FaultStep step, SimHost host)
    {
        if (program.IsReckless)
        {
            return;
        }

        SettleIf(_isDiskHurt || _isChanging || _group.Record.Count == 0);
        if (_group.Voters.Length < 2)
        {
            // Nobody else has what the only voter forgets.
            return;
        }

        var putBack = host.Copy(isOfVolume: false);
        var absent = _group.Hosts[step.Amount % SimGroup.Size];
        absent.Kill(losesPower: false);
        host.Start();
        _group.Run(30, load: 0.5);
        host.Kill(losesPower: true);
        _group.Hosts[step.Amount / SimGroup.Size % SimGroup.Size].Kill(losesPower: true);

        // The operator takes long enough for candidates to give up, for a leader without a majority to step down, and for late frames.
        _group.Run(2 * Raft.Driver.DriverLimits.SilenceTicks);
        putBack();
        absent.Start();
        _isDiskHurt = true;
        _group.Run(120, load: 0.2);
        marks.Add(host.Replica?.Obstacle ?? "");
    }

    private void Hurt(FaultStep step, SimHost host)
    {
        SettleIf(_isDiskHurt || _isChanging || _group.Record.Count == 0);

        var hitsLeader = step.Fault == Fault.Damage && step.Amount % 4 == 1;
        if (hitsLeader && _group.Leader is { } leader && leader != host)
        {
            // The leader will read from its disk what this member misses.
            var behind = host.Address;
            _group.Network.IsCut = (from, to) => from == behind || to == behind;
            _group.Run(5, load: 0.7);
            _group.Network.Heal();
            host = leader;
        }

        // If all founders lose their folders while they hear nobody else, they cannot know of the group, and found a new one.
        var isFirst = host == _group.Hosts[0];
        var isSpared = program.IsReckless ? isFirst : _group.Voters.Length < 3;
        if (isSpared || _group.Record.Count == 0)
        {
            return;
        }

        _isDiskHurt = true;
        if (step.Fault == Fault.Wipe)
        {
            marks.Add("a disk is wiped");
            host.Wipe();
            host.Start();
            return;
        }

        Damage(host.Disk, step.Amount);
        host.IsDamaged = true;
        if (step.Amount % 4 == 2)
        {
            host.Kill(losesPower: false);
            host.Start();
        }
    }

    /// <summary>Damages the snapshot, or a few sectors from a stored entry on.</summary>
    private void Damage(SimulatedDisk disk, int amount)
    {
        if (amount % 4 == 0)
        {
            foreach (var name in disk.List().Where(name => name.EndsWith(".snapshot", StringComparison.Ordinal)))
            {
                disk.CorruptSector(name, disk.Contents(name).Length - 1);
            }

            return;
        }

        GroupLog log;
        try
        {
            log = WriteAheadLog.Open(disk.Copy(seed: 1), new() { Identity = WriteAheadLog.ReadIdentity(disk) }).Group(new(1));
        }
        catch (LogFormatException)
        {
            return;
        }

        // Damage of the very last write cannot be told from a write that a crash has torn, so the newest entries are spared. Opening the
        // copy has moved them to its newest segment.
        var positions = Enumerable
            .Range(0, (int)(log.StoredLast.Next - log.FirstIndex))
            .Select(i => log.Table[log.FirstIndex + (ulong)i])
            .Where(position => position.HasRecord && position.Segment != log.Owner.Segments.Newest!.Number)
            .ToArray();
        var from = Math.Max(0, positions.Length - _group.Random.Between(1, 30));
        foreach (var position in positions.Skip(from).Take(1 + (amount % 3)))
        {
            // Several sectors take a whole batch, with the copies of its headers.
            var isFollowed = positions.Any(later => later.Segment == position.Segment && later.Offset > position.Offset + 4096);
            var sectors = amount % 4 == 3 && isFollowed ? 6 : 1;
            for (var sector = 0; sector < sectors; sector++)
            {
                disk.CorruptSector(FileNames.Segment(position.Segment), position.Offset + RecordHeader.Bytes + (sector * 512));
            }
        }
    }

    private void SettleIf(bool isNeeded)
    {
        if (isNeeded && !program.IsReckless)
        {
            _group.Settle();
            (_isDiskHurt, _isChanging) = (false, false);
        }
    }
}
