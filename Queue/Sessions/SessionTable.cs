using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Sessions;

/// <summary>
/// The command sessions, which make retries exactly-once (Ongaro 2014, section 6.3). A command with a session and a sequence number is
/// executed once, and its reply is stored for retries. A session ends when it has been idle for too long. If there are too many sessions,
/// the one that was idle longest ends. If there are too many bytes of replies, the account with the most reply bytes loses its longest-idle
/// sessions. Commands of an ended session are rejected. Invariant: <c>_byUse</c> is ordered by last use.
/// </summary>
/// <param name="replies">Where the replies are stored; null for memory.</param>
internal sealed class SessionTable(ReplyStore? replies = null)
{
    private const ulong CounterMask = (1UL << 24) - 1;

    private readonly Dictionary<ulong, CommandSession> _byId = [];
    private readonly ReplyStore _replies = replies ?? new();
    private readonly PageOwner _owner = new();
    private readonly LinkedList<CommandSession> _byUse = [];
    private ulong _hashSum;

    /// <summary>The counter from which the next session's number is made. It starts at 1.</summary>
    public ulong NextId { get; private set; } = 1;

    public int Count => _byId.Count;

    /// <summary>Bytes of memory that are allocated for replies, including free blocks.</summary>
    public long BytesHeld => _replies.BytesHeld;

    /// <summary>Bytes of the replies that are kept.</summary>
    public long Bytes => _replies.BytesUsed;

    public ulong Digest => StateHash.Mix(_hashSum, NextId);

    /// <summary>
    /// The number of stored replies in which this replica lacked a payload, because its copy was damaged. Their hashes differ from those of
    /// other replicas.
    /// </summary>
    public int IncompleteReplies { get; private set; }

    /// <summary>All sessions, the longest idle first.</summary>
    public IEnumerable<CommandSession> All => _byUse;

    /// <summary>Opens a session.</summary>
    /// <param name="clock">The replicated time.</param>
    /// <param name="secret">
    /// A random number from the client. The upper 40 bits of the session's number are taken from it, so that others cannot guess the number
    /// and use the session. If it is 0, the session gets the next sequential number.
    /// </param>
    /// <param name="account">The account that opens the session; 0 for the cluster itself.</param>
    public CommandSession Open(ulong clock, ulong secret = 0, uint account = 0)
    {
        EndOldestOf(account);
        if (_byId.Count == QueueLimits.SessionsMax)
        {
            End(_byUse.First!.Value);
        }

        var id = secret == 0 ? NextId++ : (secret & ~CounterMask) | (NextId++ & CounterMask);
        while (_byId.ContainsKey(id))
        {
            id = NextId++;
        }

        return Restore(id, clock, account);
    }

    public bool Close(ulong id)
    {
        if (!_byId.TryGetValue(id, out var session))
        {
            return false;
        }

        End(session);
        return true;
    }

    /// <summary>Ends the sessions that have been idle for too long.</summary>
    public void Expire(ulong clock)
    {
        while (_byUse.First?.Value is { } oldest && oldest.LastUsed + QueueLimits.SessionIdleMilliseconds <= clock)
        {
            End(oldest);
        }
    }

    public CommandSession? Find(ulong id) => _byId.GetValueOrDefault(id);

    /// <summary>Records the use of a session.</summary>
    public void Use(CommandSession session, ulong clock)
    {
        Invariant.Check(clock >= session.LastUsed);
        Unlink(session);
        Append(session);
        session.LastUsed = clock;
        _hashSum += session.Seal();
    }

    /// <summary>The stored reply in a place of the session's window.</summary>
    public ReadOnlySpan<byte> Reply(CommandSession session, int place) => _replies.Read(session.Replies[place]);

    /// <summary>
    /// Stores a reply. It replaces the older reply in the same place of the session's window, which is the sequence number modulo the
    /// window size.
    /// </summary>
    /// <param name="session">The session.</param>
    /// <param name="sequence">The number of the command.</param>
    /// <param name="reply">Its reply.</param>
    /// <param name="endsSessions">
    /// False if replicas can have replies of different sizes. At the limit on bytes, a session then loses only its replies, which read as
    /// empty. If it ended on one replica alone, that one would refuse a command that the others apply.
    /// </param>
    public void Keep(CommandSession session, ulong sequence, ReadOnlySpan<byte> reply, bool endsSessions = true)
    {
        var place = (int)(sequence % QueueLimits.SessionWindow);
        Invariant.Check(session.Sequences[place] < sequence);
        Store(session, place, sequence, reply);
        while (_replies.BytesUsed > QueueLimits.SessionBytesTotalMax)
        {
            ShrinkLargestAccount(endsSessions);
        }
    }

    /// <summary>Returns a copy that any thread can read until <see cref="Release"/>. There can be one copy at a time.</summary>
    public FrozenSessions Freeze(ColdStore.Frozen cold)
    {
        _owner.Freeze();
        return new(this, _replies.Freeze(cold));
    }

    /// <summary>Ends the use of the frozen copy.</summary>
    public void Release()
    {
        _owner.Release();
        _replies.Release();
    }

    /// <inheritdoc cref="Arena.Trim"/>
    public void Trim() => _replies.Trim();

    /// <summary>Recomputes the totals and the hashes from the sessions, and checks their order. It reads all stored replies.</summary>
    public void CheckInvariants()
    {
        var bytes = 0L;
        var hashSum = 0UL;
        CommandSession? older = null;
        foreach (var session in _byUse)
        {
            Invariant.Check(Find(session.Id) == session && (older is null || older.LastUsed <= session.LastUsed));
            for (var place = 0; place < QueueLimits.SessionWindow; place++)
            {
                var reply = Reply(session, place);
                Invariant.Check(session.Sequences[place] == 0 ? reply.IsEmpty : session.ReplyHashes[place] == StateHash.Of(reply));
                bytes += reply.Length;
            }

            hashSum += session.ComputeHash() + Link(older, session);
            older = session;
        }

        Invariant.Check(_byUse.Count == Count && bytes == Bytes && hashSum == _hashSum);
    }

    /// <summary>Restores the next session number from a snapshot. The caller then restores the sessions, the longest idle first.</summary>
    public void RestoreNextId(ulong nextId) => NextId = nextId;

    public CommandSession Restore(ulong id, ulong lastUsed, uint account)
    {
        var session = new CommandSession(id, account) { LastUsed = lastUsed };
        _byId.Add(id, session);
        Append(session);
        _hashSum += session.Seal();
        return session;
    }

    private void Store(CommandSession session, int place, ulong sequence, ReadOnlySpan<byte> reply)
    {
        if (_owner.IsShared(session.Epoch))
        {
            (session.Sequences, session.Replies, session.Epoch) = ([.. session.Sequences], [.. session.Replies], _owner.Epoch);
        }

        Free(session.Replies[place]);
        IncompleteReplies += ReplyWriter.IsIncomplete(reply) ? 1 : 0;
        session.Sequences[place] = sequence;
        session.Replies[place] = _replies.Store(reply);
        session.ReplyHashes[place] = StateHash.Of(reply);
        _hashSum += session.Seal();
    }

    /// <summary>Empties the replies of a session, the oldest first, until all stored replies fit into their limit.</summary>
    private void DropReplies(CommandSession session)
    {
        foreach (var place in Enumerable.Range(0, QueueLimits.SessionWindow).OrderBy(place => session.Sequences[place]))
        {
            if (session.Replies[place].Length > 0 && _replies.BytesUsed > QueueLimits.SessionBytesTotalMax)
            {
                Store(session, place, session.Sequences[place], []);
            }
        }
    }

    /// <summary>Ends an account's longest-idle session if the account has reached its limit of sessions.</summary>
    private void EndOldestOf(uint account)
    {
        CommandSession? first = null;
        var count = 0;
        for (var node = account == 0 ? null : _byUse.First; node is not null; node = node.Next)
        {
            if (node.Value.Account == account)
            {
                first ??= node.Value;
                count++;
            }
        }

        Invariant.Check(count <= QueueLimits.AccountSessionsMax);
        if (count == QueueLimits.AccountSessionsMax)
        {
            End(first!);
        }
    }

    /// <summary>
    /// Ends or empties the sessions of the account with the most bytes of replies, the longest idle first, until all stored replies fit
    /// into their limit or that account has none left.
    /// </summary>
    private void ShrinkLargestAccount(bool endsSessions)
    {
        var (totals, largest, most) = (new Dictionary<uint, long>(), 0u, 0L);
        foreach (var session in _byUse)
        {
            var total = totals[session.Account] = totals.GetValueOrDefault(session.Account) + session.Replies.Sum(static one => one.Length);
            (largest, most) = total > most ? (session.Account, total) : (largest, most);
        }

        Invariant.Check(most > 0);
        for (var next = _byUse.First; next?.Value is { } session && _replies.BytesUsed > QueueLimits.SessionBytesTotalMax; )
        {
            next = next.Next;
            if (session.Account == largest && endsSessions)
            {
                End(session);
            }
            else if (session.Account == largest)
            {
                DropReplies(session);
            }
        }
    }

    private void Free(in Block reply)
    {
        IncompleteReplies -= IncompleteReplies > 0 && ReplyWriter.IsIncomplete(_replies.Read(reply)) ? 1 : 0;
        _replies.Free(reply);
    }

    private void End(CommandSession session)
    {
        foreach (ref readonly var reply in session.Replies.AsSpan())
        {
            Free(reply);
        }

        _hashSum += session.Unseal();
        Unlink(session);
        _byId.Remove(session.Id);
    }

    /// <summary>
    /// The part of the digest (the hash of the replicated state) that comes from two neighbouring sessions in <c>_byUse</c>. The order of
    /// the list is replicated state: it determines which session ends first, also among sessions that were last used in the same
    /// millisecond.
    /// </summary>
    private static ulong Link(CommandSession? older, CommandSession? newer) =>
        older is null || newer is null ? 0 : StateHash.Mix(older.Id, newer.Id);

    private void Append(CommandSession session)
    {
        _hashSum += Link(_byUse.Last?.Value, session);
        _byUse.AddLast(session.Node);
    }

    private void Unlink(CommandSession session)
    {
        var (older, newer) = (session.Node.Previous?.Value, session.Node.Next?.Value);
        _hashSum += Link(older, newer) - Link(older, session) - Link(session, newer);
        _byUse.Remove(session.Node);
    }
}
