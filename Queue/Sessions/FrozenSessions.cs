namespace Wetware.Queue.Sessions;

/// <summary>A copy of the command sessions that any thread can read until it is released.</summary>
internal sealed class FrozenSessions(SessionTable sessions, ReplyStore.Frozen replies)
{
    public readonly ulong NextId = sessions.NextId;

    /// <summary>All sessions, the longest idle first.</summary>
    public readonly FrozenSession[] All = Array.ConvertAll(sessions.All.ToArray(), static session => new FrozenSession(session));

    public ReadOnlySpan<byte> Reply(in FrozenSession session, int place) => replies.Read(session.Replies[place]);
}
