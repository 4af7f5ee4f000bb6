using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Raft.Driver.Replicas;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Driver;

/// <summary>A host with a simulated disk, on which the driver's real replica runs.</summary>
internal sealed class SimHost(SimGroup group, string address, ImmutableArray<string> founders) : IReplicaHost
{
    public const int SegmentBytes = 32 << 10;

    private readonly List<SimRequest> _requests = [];
    private readonly List<(string To, byte[] Frame)> _unflushed = [];
    private bool _willCrash;

    public string Address => address;

    public ImmutableArray<string> Founders { get; set; } = founders;

    public DateTimeOffset Now => DateTimeOffset.UnixEpoch.AddYears(57).AddMilliseconds(50 * group.Ticks);

    public long TimerTicks => group.Ticks;

    /// <summary>Whether the member may meet another group. If it then stops, <see cref="Refusal"/> says why.</summary>
    public bool MayBeSuperseded { get; set; }

    public string? Refusal { get; private set; }

    /// <summary>What the machine reports to. A second group has a record of its own.</summary>
    public List<long> Record { get; set; } = group.Record;

    public SimulatedDisk Disk { get; private set; } = new(group.Random.Next());

    public Replica? Replica { get; private set; }

    public Ledger Machine { get; private set; } = null!;

    public bool IsDamaged { get; set; }

    /// <summary>Whether the loop is in the machine's code, so that it misses ticks and frames.</summary>
    public bool IsBlocked { get; set; }

    public List<string> Warnings { get; } = [];

    /// <summary>Whether the replica still holds a request, even one whose caller has given up.</summary>
    public bool HoldsRequests => _requests.Exists(request => !request.IsReleased);

    private bool HasCrashed => _willCrash && Disk.CrashAtStep < 0;

    private ReplicaSettings Settings =>
        new(address, Founders)
        {
            SnapshotEntries = group.Setup.SnapshotEntries,
            SegmentBytes = SegmentBytes,
            SectorBytes = 512,
            CacheBytes = 1 << 10,
            BatchBytes = group.Setup.BatchBytes,
            PoisonsBuffers = true,
        };

    public void Start()
    {
        if (Replica is null)
        {
            Refusal = null;
            Machine = new(Record, group.Setup.PaddingBytes, group.Random.Next());
            Guarded(Open);
        }
    }

    /// <summary>The power fails during one of the next operations of the disk.</summary>
    public void FailPowerIn(int steps)
    {
        Disk.CrashAtStep = Disk.Steps + steps;
        _willCrash = true;
    }

    public void Disarm() => (Disk.CrashAtStep, _willCrash) = (-1, false);

    public void Kill(bool losesPower)
    {
        Replica = null;
        _willCrash = false;
        _unflushed.Clear();
        _requests.ForEach(request => request.GiveUp());
        _requests.Clear();
        if (losesPower)
        {
            Disk.Crash();
        }
        else
        {
            Disk.Restart();
        }
    }

    public void Wipe()
    {
        Kill(losesPower: true);
        Disk = new(group.Random.Next());
        IsDamaged = false;
        if (group.HasOutdatedFounders)
        {
            Founders = [];
        }
    }

    /// <summary>Copies the folder, and returns the action that puts the copy back and starts the member.</summary>
    /// <param name="isOfVolume">Whether it is a snapshot of the whole volume, which keeps the birth times of the files.</param>
    public Action Copy(bool isOfVolume)
    {
        var copy = Disk.Copy(group.Random.Next());
        return () =>
        {
            Kill(losesPower: true);
            if (isOfVolume)
            {
                Disk = copy;
            }
            else
            {
                Disk.Restore(copy.List().ToDictionary(name => name, copy.Contents));
            }

            Start();
        };
    }

    /// <summary>Founds a new group from this host's folder, on a new disk.</summary>
    public void Recover()
    {
        Kill(losesPower: false);
        var (source, machine) = (Disk, new Ledger(Record, group.Setup.PaddingBytes));
        Disk = new(group.Random.Next());
        Recovery.Found(machine, () => Recovery.Replay(machine, source, Settings, this), Disk, Settings, this, group.Random.Next());
        Start();
    }

    public void Submit(SimRequest request)
    {
        _requests.Add(request);
        Replica!.Submit(request);
    }

    public void Tick()
    {
        _requests.RemoveAll(request => request.IsReleased);
        foreach (var request in _requests.Where(request => request.Deadline <= group.Ticks))
        {
            request.GiveUp();
        }

        Use(replica => replica.Tick());
    }

    public void Use(Action<Replica> action)
    {
        if (!IsBlocked && Replica is { } replica)
        {
            Guarded(() => action(replica));
        }
    }

    public void Send(string to, ReadOnlySpan<byte> frame) => _unflushed.Add((to, frame.ToArray()));

    public void Flush()
    {
        if (!HasCrashed)
        {
            _unflushed.ForEach(one => group.Network.Send(address, one.To, one.Frame));
        }

        _unflushed.Clear();
    }

    public void Warn(WetwareException trouble) => Warnings.Add(trouble.Message);

    public void Wake() { }

    private void Open()
    {
        try
        {
            Replica = Replica.Open(Machine, Disk, Settings, this, group.Random.Next());
        }
        catch (StorageException refusal) when (IsDamaged && !HasCrashed)
        {
            // The operator follows the advice.
            Assert.Contains("move the folder away, and start the member again with no Members", refusal.Message, StringComparison.Ordinal);
            Founders = [];
            group.Marks.Add("a damaged folder is replaced");
            Wipe();
            Start();
        }
    }

    private void Guarded(Action action)
    {
        try
        {
            try
            {
                action();
            }
            catch (LogDamagedException) when (IsDamaged && !HasCrashed)
            {
                group.Marks.Add("damage is found while running");
                Replica!.FailRequests("damage");
                Replica.Dispose();
                Replica = null;
                Open();
            }
            catch (StorageException refusal) when (MayBeSuperseded)
            {
                Kill(losesPower: false);
                Refusal = refusal.Message;
            }
        }
        catch (Exception) when (HasCrashed)
        {
            // Whatever a dying process throws, nobody sees it.
        }

        if (HasCrashed)
        {
            group.Marks.Add("the power fails inside an operation");
            Kill(losesPower: true);
        }
    }
}
