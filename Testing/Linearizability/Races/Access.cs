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

    /// <summary>The elements that it uses, if the target is an array or a span.</summary>
    public Extent? Extent { get; init; }

    /// <summary>Why a conflict may be harmless; none for an object of the base library, which is known to break.</summary>
    public GapKinds Gap { get; init; }

    public string TargetName => Target is Extent ? "span" : Target.GetType().Name.Split('`')[0];

    public bool ConflictsWith(Access other) =>
        Thread != other.Thread && (Use, other.Use) is (Use.Write, Use.Write or Use.Read) or (Use.Read, Use.Write) && Overlaps(other);

    public bool Overlaps(Access other) =>
        Extent is not null && other.Extent is not null ? Extent.Overlaps(other.Extent) : Target == other.Target;
}
