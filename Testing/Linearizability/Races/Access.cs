using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Races;

/// <summary>A use of an object by a thread.</summary>
internal readonly record struct Access(ControlledThread Thread, object Target, Use Use)
{
    public SiteId Site { get; init; }

    /// <summary>With <see cref="Step"/>, it finds the access again when the schedule is repeated. See <see cref="Switch"/>.</summary>
    public int Activity { get; init; }

    public int Step { get; init; }

    /// <summary>Its number among the accesses of the run.</summary>
    public int Time { get; init; }

    public bool ConflictsWith(Access other) =>
        Thread != other.Thread && Target == other.Target && (Use, other.Use) is (Use.Write, Use.Write or Use.Read) or (Use.Read, Use.Write);
}
