using Wetware.Core;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Recipe;

/// <summary>
/// Members that run a user's loop on simulated disks, over a network that delivers each message twice. Command n adds 4^n, so each digit
/// of a sum says how often a command was applied.
/// </summary>
internal sealed class RecipeGroup
{
    public const int SegmentBytes = 16 << 10;

    private readonly Func<WriteAheadLog, ConfState?, ulong, IRecipe> _start;
    private readonly ConfState _founders;
    private ulong _seed;
    private int _proposed;

    public RecipeGroup(int founders, Func<WriteAheadLog, ConfState?, ulong, IRecipe> start, ulong seed, int others = 0)
    {
        (_start, _seed) = (start, seed);
        _founders = ConfState.OfVoters([.. Enumerable.Range(0, founders).Select(Id)]);
        Disks = [.. Enumerable.Range(0, founders + others).Select(i => new SimulatedDisk(seed + (ulong)i))];
        Members = new IRecipe?[Disks.Length];
    }

    public SimulatedDisk[] Disks { get; }

    /// <summary>Null for a member that is down.</summary>
    public IRecipe?[] Members { get; }

    /// <summary>A member that no message reaches or leaves; -1 for none.</summary>
    public int Isolated { get; set; } = -1;

    /// <summary>The sum of the commands that any member has applied, and so may have acknowledged.</summary>
    public long Applied { get; private set; }

    /// <summary>Copies of all forwarded proposals.</summary>
    public List<Message> Forwarded { get; } = [];

    public int Leader =>
        Enumerable.Range(0, Members.Length).FirstOrDefault(i => i != Isolated && Members[i]?.Node.SoftState.Role == Role.Leader, -1);

    public static NodeId Id(int member) => new((ulong)member + 1);

    public static LogOptions Options(int member) =>
        new()
        {
            Identity = new(1, Id(member), 1),
            SegmentBytes = SegmentBytes,
            SectorBytes = 512,
        };

    public void Start(int member) =>
        Guarded(member, () =>
            Members[member] ??= _start(
                WriteAheadLog.Open(Disks[member], Options(member)),
                _founders.Contains(Id(member)) ? _founders : null,
                _seed++
            )
        );

    public void StartAll() => Array.ForEach([.. Enumerable.Range(0, Members.Length)], Start);

    public void Kill(int member, bool losesPower = false)
    {
        Members[member] = null;
        (losesPower ? Disks[member].Crash : (Action)Disks[member].Restart)();
    }

    /// <summary>Makes a member die at an operation of its disk.</summary>
    public void KillAt(int member, long step, bool losesPower)
    {
        var disk = Disks[member];
        if (losesPower)
        {
            disk.CrashAtStep = step;
            return;
        }

        disk.Stepping = _ =>
        {
            if (disk.Steps == step)
            {
                disk.Stepping = null;
                disk.Restart();
                throw new SimulatedCrashException();
            }
        };
    }

    /// <summary>Proposes the next command on a member, or on the leader if that one is down.</summary>
    public void Add(int member, int bytes = 8)
    {
        if (TryElect())
        {
            var command = new byte[bytes];
            BitConverter.TryWriteBytes(command, 1L << (2 * _proposed++));
            (Members[member] ?? Members[Leader]!).Node.Propose(command.AsMemory());
            Settle();
        }
    }

    public bool TryElect()
    {
        for (var ticks = 0; Leader < 0 && ticks < 100; ticks++)
        {
            Tick();
        }

        return Leader >= 0;
    }

    public void Tick(int ticks = 1)
    {
        while (ticks-- > 0)
        {
            Array.ForEach(Members, member => member?.Node.Tick());
            Settle();
        }
    }

    /// <summary>Checks that all members reach one sum, with each command that was ever applied.</summary>
    public void Converge()
    {
        Isolated = -1;
        StartAll();
        StartAll();
        Tick(25);
        Assert.True(TryElect(), "no leader");
        Tick(3);
        Assert.All(Members.OfType<IRecipe>(), member => Assert.Equal(Applied, member.Value));
    }

    public void Settle()
    {
        while (Array.FindIndex(Members, member => member?.Node.HasReady == true) is >= 0 and var busy)
        {
            var sender = Members[busy]!;
            Guarded(busy, () => sender.Work(message => Deliver(busy, sender, message)));
            Assert.True((sender.Value & ~0x1555_5555_5555_5555) == 0, $"member {busy} has applied a command twice: {sender.Value:x}");
            Applied |= sender.Value;
        }
    }

    private void Deliver(int from, IRecipe sender, Message message)
    {
        var to = (int)message.To.Value - 1;
        if (message.Type == MessageType.MsgProp)
        {
            Forwarded.Add(message with { Entries = message.Entries.ToArray() });
        }

        for (var copy = 0; copy < 2 && from != Isolated && to != Isolated; copy++)
        {
            Guarded(to, () => Members[to]?.Receive(message, sender));
        }

        if (message.Type == MessageType.MsgSnap)
        {
            sender.Node.ReportSnapshot(message.To, hasFailed: Members[to] is null || from == Isolated || to == Isolated);
        }
    }

    private void Guarded(int member, Action action)
    {
        try
        {
            action();
        }
        catch (SimulatedCrashException)
        {
            Members[member] = null;
        }
    }
}
