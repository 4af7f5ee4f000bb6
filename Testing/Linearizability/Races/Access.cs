using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Races;

/// <summary>A use of an object by a thread.</summary>
internal readonly record struct Access(ControlledThread Thread, object Target, Use Use)
{
    public SiteId Site { get; init; }

    /// <summary>
    /// The id of the thread's activity, such as one call of the test, in which the access happens. With <see cref="Step"/>, it identifies
    /// the access when the schedule is repeated. See <see cref="Switch"/>.
    /// </summary>
    public int Activity { get; init; }

    public int Step { get; init; }

    /// <summary>The sequence number of this access within the run.</summary>
    public int Time { get; init; }

    /// <summary>The elements that it uses, if the target is an array or a span.</summary>
    public Extent? Extent { get; init; }

    /// <summary>
    /// The kind of gap (unchecked behaviour) that a test can accept in its options if a conflict here is harmless. None for an object of
    /// the base library, which is known not to be thread-safe.
    /// </summary>
    public GapKinds Gap { get; init; }

    /// <summary>Whether the call can reach the target, but is not known to use it. A conflict then fails only a strict test.</summary>
    public bool IsUncertain { get; init; }

    public string TargetName => Target is Extent ? "span" : TypeNames.Of(Target.GetType());

    /// <summary>The gap that a test must accept if a conflict here is harmless. Memory and files have no type that could name it.</summary>
    public Gap GapAt(string place) =>
        new(Gap == GapKinds.None ? GapKinds.SharedObject : Gap, $"{TargetName} ({place})")
        {
            Subject = Extent is not null || Target is string ? place : TargetName,
        };

    public bool ConflictsWith(Access other) =>
        Thread != other.Thread && (Use, other.Use) is (Use.Write, Use.Write or Use.Read) or (Use.Read, Use.Write) && Overlaps(other);

    public bool Overlaps(Access other) =>
        Extent is not null && other.Extent is not null ? Extent.Overlaps(other.Extent) : Target == other.Target;
}
