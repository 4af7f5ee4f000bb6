namespace Wetware.Bench.Brokers;

/// <summary>What the benchmarks can do with a system besides publishing.</summary>
[Flags]
internal enum Features
{
    None = 0,

    /// <summary>Its clients implement <see cref="IKeyClient"/>.</summary>
    Keys = 1,

    /// <summary>Its clients implement <see cref="IConsumer"/>.</summary>
    Leases = 2,

    /// <summary>The system reports which server is its leader, and elects a new one if that server dies.</summary>
    Failover = 4,
}
