using Wetware.Core;

namespace Wetware.Raft.Consensus;

/// <summary>
/// The reads that wait for a proof that this leader still leads, and the heartbeat rounds that prove it. A round is one heartbeat to every
/// member. Rounds are numbered from 1 in each term. A read waits for the first round that starts after its arrival. A round is confirmed
/// when a quorum of voters has answered it or a later one. Numbers are never reused, so late, repeated or reordered answers cannot confirm
/// a wrong round.
/// </summary>
internal sealed class ReadIndexes
{
    private const int RoundsRemembered = 64;

    private readonly Queue<(NodeId From, ulong Context)> _postponed = new();
    private readonly Queue<(NodeId From, ulong Context, LogIndex Index, ulong Round)> _waiting = new();
    private readonly ulong[] _sentAt = new ulong[RoundsRemembered];
    private bool _isRoundUnsent;

    /// <summary>The last round started; 0 before the first.</summary>
    public ulong Round { get; private set; }

    /// <summary>Whether reads wait for a round to be confirmed.</summary>
    public bool IsWaiting => _waiting.Count > 0;

    /// <summary>Whether no read waits.</summary>
    public bool IsIdle => _waiting.Count + _postponed.Count == 0;

    /// <summary>
    /// Whether the current round's heartbeats have not been given to the caller for sending yet. Further reads can then share the round.
    /// </summary>
    public bool IsRoundUnsent => _isRoundUnsent;

    /// <summary>Whether the number of waiting and postponed reads is below its limit, so that another read can be added.</summary>
    public bool HasRoom => _waiting.Count + _postponed.Count < Limits.PendingReadsMax;

    /// <summary>Starts a round at the given tick.</summary>
    public ulong StartRound(ulong tick)
    {
        Round++;
        _sentAt[Round % RoundsRemembered] = tick;
        _isRoundUnsent = true;
        return Round;
    }

    /// <summary>Records that the heartbeats have been given to the caller for sending.</summary>
    public void Sent() => _isRoundUnsent = false;

    /// <summary>Returns the tick at which a round started; false if it is no longer known.</summary>
    public bool TrySentAt(ulong round, out ulong tick)
    {
        tick = _sentAt[round % RoundsRemembered];
        return round > 0 && round <= Round && Round - round < RoundsRemembered;
    }

    /// <summary>The number of reads that arrived before anything in this term was committed.</summary>
    public int Postponed => _postponed.Count;

    /// <summary>Adds a read that arrived before anything in this term was committed.</summary>
    public void Postpone(NodeId from, ulong context) => _postponed.Enqueue((from, context));

    /// <summary>Removes and returns the oldest postponed read; false if there is none.</summary>
    public bool TryResume(out NodeId from, out ulong context)
    {
        var found = _postponed.TryDequeue(out var read);
        (from, context) = read;
        return found;
    }

    /// <summary>Adds a read that can be answered with <paramref name="index"/> once the current round is confirmed.</summary>
    public void Wait(NodeId from, ulong context, LogIndex index)
    {
        Invariant.Check(Round > 0);
        _waiting.Enqueue((from, context, index, Round));
    }

    /// <summary>Returns the next read that the confirmation of <paramref name="round"/> answers.</summary>
    public bool TryRelease(ulong round, out NodeId from, out ulong context, out LogIndex index)
    {
        (from, context, index) = (default, 0, default);
        if (_waiting.Count == 0 || _waiting.Peek().Round > round)
        {
            return false;
        }

        (from, context, index, _) = _waiting.Dequeue();
        return true;
    }

    /// <summary>Discards all reads and rounds after a change of term or role. The requesters will ask again.</summary>
    public void Reset()
    {
        _postponed.Clear();
        _waiting.Clear();
        (Round, _isRoundUnsent) = (0, false);
    }
}
