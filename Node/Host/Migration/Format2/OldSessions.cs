namespace Wetware.Host.Migration.Format2;

/// <summary>
/// The command sessions of format 2, by which retries were recognized. They tell which commands in a log were repetitions. Only the sizes
/// of their replies matter, because the limit on their total size decided when a session ended.
/// </summary>
internal sealed class OldSessions
{
    private readonly Dictionary<ulong, LinkedListNode<Session>> _byId = [];
    private readonly LinkedList<Session> _byUse = new();
    private long _replyBytes;

    public ulong NextId { get; set; } = 1;

    public Session Open(ulong id, ulong clock)
    {
        if (_byId.Count == OldLimits.SessionsMax)
        {
            Close(_byUse.First!.Value.Id);
        }

        _byId.Add(id, _byUse.AddLast(new Session(id) { LastUsed = clock }));
        return _byUse.Last!.Value;
    }

    /// <summary>Marks a session as used. Returns null if it has ended.</summary>
    public Session? Use(ulong id, ulong clock)
    {
        if (_byId.TryGetValue(id, out var node))
        {
            _byUse.Remove(node);
            _byUse.AddLast(node);
            node.Value.LastUsed = clock;
        }

        return node?.Value;
    }

    /// <summary>Records that a command was answered.</summary>
    public void Keep(Session session, ulong sequence, int replyBytes)
    {
        ref var place = ref session.Window[sequence % OldLimits.SessionWindow];
        _replyBytes += replyBytes - place.ReplyBytes;
        place = (sequence, replyBytes);
        while (_replyBytes > OldLimits.SessionBytesTotalMax)
        {
            Close(_byUse.First!.Value.Id);
        }
    }

    public void Expire(ulong clock)
    {
        while (_byUse.First?.Value is { } oldest && oldest.LastUsed + OldLimits.SessionIdleMilliseconds <= clock)
        {
            Close(oldest.Id);
        }
    }

    public void Close(ulong id)
    {
        if (_byId.Remove(id, out var node))
        {
            _byUse.Remove(node);
            _replyBytes -= node.Value.Window.Sum(static place => (long)place.ReplyBytes);
        }
    }

    internal sealed class Session(ulong id)
    {
        public ulong Id => id;

        public ulong LastUsed { get; set; }

        public (ulong Sequence, int ReplyBytes)[] Window { get; } = new (ulong, int)[OldLimits.SessionWindow];

        public bool IsNew(ulong sequence) => Window[sequence % OldLimits.SessionWindow].Sequence < sequence;
    }
}
