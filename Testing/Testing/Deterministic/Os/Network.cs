namespace Wetware.Testing.Deterministic.Os;

/// <summary>The simulated hosts of a run, and the links between them.</summary>
internal sealed class Network(Kernel kernel)
{
    /// <summary>10.0.0.0.</summary>
    private const uint Subnet = 0x0A00_0000;

    private static readonly TimeSpan s_loopbackLatency = TimeSpan.FromMicroseconds(20);

    public List<Computer> Computers { get; } = [];

    /// <summary>DNS names that lead to a changing computer, or to none.</summary>
    public Dictionary<string, Func<Computer?>> Aliases { get; } = [with(StringComparer.OrdinalIgnoreCase)];

    /// <summary>The directions in which nothing passes. Faults can overlap, so one may be listed twice.</summary>
    public List<(Computer From, Computer To)> Cuts { get; } = [];

    /// <summary>
    /// The packet size limit in bytes for each affected direction of a link. Larger packets are dropped without an ICMP message, as by an
    /// MTU black hole.
    /// </summary>
    public Dictionary<(Computer From, Computer To), int> PacketBytesMax { get; } = [];

    /// <summary>The sockets of all TCP connections that are not closed; each connection has one at either end.</summary>
    public List<TcpSocket> Connections { get; } = [];

    public Refusals Refusals { get; } = new();

    /// <summary>The typical latency of a packet.</summary>
    public TimeSpan Latency { get; set; } = TimeSpan.FromMicroseconds(250);

    /// <summary>
    /// Whether connecting to a local port that never had a listener is simply refused. If false, the run fails, because the code is
    /// probably trying to reach a real service.
    /// </summary>
    public bool AllowsClosedPorts { get; set; }

    public Computer Add(string name)
    {
        Computers.Add(new(kernel, name, Subnet + (uint)Computers.Count + 1));
        return Computers[^1];
    }

    public Computer? Find(Computer from, Endpoint to) => to.IsLocal ? from : Computers.Find(computer => computer.Address == to.Address);

    public bool Passes(Computer from, Computer to) => to.HasPower && !Cuts.Contains((from, to));

    public bool Fits(Computer from, Computer to, int bytes) => !PacketBytesMax.TryGetValue((from, to), out var max) || bytes <= max;

    public TimeSpan NextLatency(Computer from, Computer to) => kernel.Around(from == to ? s_loopbackLatency : Latency);
}
