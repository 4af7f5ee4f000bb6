namespace Wetware.Host.Consensus;

/// <summary>
/// Lets an idle node that is the only member of its groups take several ticks at each wake-up. Nobody waits for its heartbeats, and a
/// wake-up costs far more than a tick. Owned by the loop.
/// </summary>
/// <param name="tick">The interval of ticks.</param>
internal sealed class TickPace(TimeSpan tick)
{
    /// <summary>Milliseconds without an event after which the node is idle.</summary>
    private const long IdleMilliseconds = 5_000;

    /// <summary>The longest pause between wake-ups, and so the longest delay of the first tick after an event.</summary>
    private const int PauseMillisecondsMax = 250;

    private long _idleFrom = IdleMilliseconds;

    /// <summary>Called when an event has arrived.</summary>
    public void Hear(long now) => _idleFrom = now + IdleMilliseconds;

    /// <summary>Returns the number of ticks for one wake-up.</summary>
    public int Span(long now, ReadOnlySpan<RaftGroup> groups)
    {
        var isIdle = now >= _idleFrom;
        for (var i = 0; isIdle && i < groups.Length; i++)
        {
            isIdle = groups[i].Status is { IsLeader: true, Voters.Length: 1, Learners.IsEmpty: true };
        }

        return isIdle ? Math.Max(1, (int)(PauseMillisecondsMax / tick.TotalMilliseconds)) : 1;
    }
}
