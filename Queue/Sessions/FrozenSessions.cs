using Wetware.Queue.Storage;

namespace Wetware.Queue.Sessions;

/// <summary>A copy of the sessions that any thread can read until it is released.</summary>
internal sealed class FrozenSessions(SessionTable sessions, Arena replies)
{
    public readonly ulong NextId = sessions.NextId;

    /// <summary>All sessions, the longest idle first.</summary>
    public readonly FrozenSession[] All = Copy(sessions);

    public ReadOnlySpan<byte> Reply(in FrozenSession session, int place) => replies.Read(session.Replies[place]);

    private static FrozenSession[] Copy(SessionTable sessions)
    {
        var copies = new FrozenSession[sessions.Count];
        var i = 0;
        for (var session = sessions.Oldest; session is not null; session = session.Newer)
        {
            copies[i++] = new FrozenSession(session);
        }

        return copies;
    }
}
