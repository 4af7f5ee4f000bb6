using Wetware.Linearizability;

namespace Wetware.Testing;

/// <summary>What the scenarios of a passing simulation have done, in total. The same seed and code give an equal summary.</summary>
/// <param name="Seed">The seed.</param>
public sealed record SimulationSummary(ulong Seed)
{
    /// <summary>Simulated events: messages, ticks, disk writes and calls.</summary>
    public long Events { get; init; }

    /// <summary>Calls with a known output.</summary>
    public long Calls { get; init; }

    /// <summary>All calls by their outcomes.</summary>
    public CallCounts Counts { get; init; }

    /// <summary>A check that was not possible for this machine, and why; null if all have run.</summary>
    public string? Unchecked { get; init; }

    /// <summary>Elections that somebody won.</summary>
    public long Elections { get; init; }

    /// <summary>The number of times that a node crashed.</summary>
    public long Crashes { get; init; }

    /// <summary>The number of snapshots that replicas loaded, counting only those that include commands.</summary>
    public long SnapshotsLoaded { get; init; }

    /// <summary>The number of times that the members of the Raft group changed.</summary>
    public long MemberChanges { get; init; }

    /// <summary>Switches to a later version of the machine.</summary>
    public long VersionSwitches { get; init; }

    /// <summary>Messages that the machine published.</summary>
    public long Published { get; init; }

    /// <summary>A hash of all events in their order.</summary>
    public ulong Hash { get; init; }
}
