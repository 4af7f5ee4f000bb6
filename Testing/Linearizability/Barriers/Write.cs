using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Barriers;

/// <summary>The last write of a <see cref="Location"/>.</summary>
/// <param name="Writer">Its thread.</param>
/// <param name="Time">Its number among the writes of the run.</param>
/// <param name="Site">Its place.</param>
internal readonly record struct Write(ThreadView Writer, int Time, SiteId Site)
{
    /// <summary>Whether it is volatile or interlocked, or directly follows a barrier. Earlier writes cannot pass such a write.</summary>
    public bool IsRelease { get; init; }

    /// <summary>Whether a call without a lock has read zero there and then written a number, as the cache of a hash code is filled.</summary>
    public bool FillsCache { get; init; }

    /// <summary>The time at which the writer's call began.</summary>
    public int CallBegan { get; init; }

    public bool IsUnderLock { get; init; }
}
