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

    /// <summary>It names its leader, and replaces a dead one.</summary>
    Failover = 4,
}
