namespace Wetware.Testing.Deterministic.Os;

/// <summary>A simulated host as the simulated kernel sees it: an address, a clock, a disk, and at most one process.</summary>
internal sealed class Computer(Kernel kernel, string name, uint address)
{
    private static readonly DateTime s_start = new(2030, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private int _processes;

    public string Name => name;

    public uint Address => address;

    public FileSystem Disk { get; private set; } = new(name);

    /// <summary>Its latest process, which may have ended.</summary>
    public OsProcess? Process { get; private set; }

    public bool HasPower { get; private set; } = true;

    /// <summary>Whether one of its programs has created a node or a client, taken a lease, or called the HTTP API.</summary>
    public bool UsesWetware { get; set; }

    public TimeSpan ClockOffset { get; set; }

    /// <summary>What its monotonic clock shows at the start of the run.</summary>
    public TimeSpan Uptime { get; } = TimeSpan.FromMilliseconds(kernel.Random.Between(1_000_000, 100_000_000));

    /// <summary>Its listening and datagram sockets.</summary>
    public List<OsSocket> Bound { get; } = [];

    /// <summary>The ports to which any socket of this host has ever been bound.</summary>
    public HashSet<int> KnownPorts { get; } = [];

    public int LastPort { get; set; }

    public IoCounts Counts { get; set; }

    public TimeSpan UnixTimeAt(TimeSpan now) => s_start + now + ClockOffset - DateTime.UnixEpoch;

    public OsProcess Start()
    {
        HasPower = true;
        return Process = new(kernel, this, 100 + ++_processes);
    }

    public void PowerOff()
    {
        Process?.Pause();
        HasPower = false;
        Process?.Kill();
        Disk.Crash(ref kernel.Random);
    }

    public void ReplaceDisk() => Disk = new(name);
}
