using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Barriers;

/// <summary>The last write of a <see cref="Location"/>.</summary>
/// <param name="Writer">Its thread.</param>
/// <param name="Time">Its number among the writes of the run.</param>
/// <param name="Site">Its place.</param>
internal readonly record struct Write(ThreadView Writer, int Time, SiteId Site)
{
    public Layout Layout { get; init; }

    /// <summary>What the location held before it.</summary>
    public Bits Old { get; init; }

    /// <summary>Whether it is volatile or interlocked.</summary>
    public bool IsAtomic { get; init; }

    /// <summary>Whether another thread has read it. It is then visible to all.</summary>
    public bool WasRead { get; init; }
}
