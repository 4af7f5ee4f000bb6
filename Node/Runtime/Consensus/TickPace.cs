using Wetware.Raft;

namespace Wetware.Host.Consensus;

/// <summary>
/// Lets an idle node process several ticks in one wake-up, because a wake-up costs far more than a tick. A node with peers still wakes up
/// for each heartbeat. Owned by the Raft loop.
/// </summary>
/// <param name="tick">The interval of ticks.</param>
internal sealed class TickPace(TimeSpan tick)
{
    /// <summary>The node counts as idle after this many milliseconds without any events other than heartbeats.</summary>
    private const long IdleMilliseconds = 5_000;

    /// <summary>The longest pause between wake-ups, and so the longest delay of the first tick after an event.</summary>
    private const int PauseMillisecondsMax = 250;

    private long _idleFrom = IdleMilliseconds;

    /// <summary>Called with the events of each turn.</summary>
    public void Hear(List<RaftEvent> arrived, long now)
    {
        if (!arrived.TrueForAll(static one => IsRoutine(one)))
        {
            _idleFrom = now + IdleMilliseconds;
        }
    }

    /// <summary>Returns how many ticks the Raft loop may process in its next wake-up.</summary>
    public int Span(long now, ReadOnlySpan<RaftGroup> groups)
    {
        var span = now < _idleFrom ? 1 : Math.Max(1, (int)(PauseMillisecondsMax / tick.TotalMilliseconds));
        for (var i = 0; span > 1 && i < groups.Length; i++)
        {
            span = groups[i].Topology switch
            {
                { IsLeader: true, Voters.Length: 1, Learners.IsEmpty: true } => span,
                { Leader.Value: > 0 } when groups[i].IdleTickSpan <= span => groups[i].IdleTickSpan,
                _ => 1,
            };
        }

        return span;
    }

    private static bool IsRoutine(in RaftEvent happened) =>
        happened.Subject is Envelope { Message.Type: MessageType.MsgHeartbeat or MessageType.MsgHeartbeatResp };
}
