using Wetware.Queue.Storage;

namespace Wetware.Queue.Sessions;

/// <summary>
/// A copy of a command session for a snapshot. It can share the session's arrays, because the session replaces them before it changes them.
/// </summary>
internal readonly struct FrozenSession(CommandSession session)
{
    public readonly ulong Id = session.Id;
    public readonly ulong LastUsed = session.LastUsed;
    public readonly uint Account = session.Account;
    public readonly ulong[] Sequences = session.Sequences;
    public readonly Block[] Replies = session.Replies;
}
