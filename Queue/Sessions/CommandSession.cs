using Wetware.Protocol.Queues;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Sessions;

/// <summary>
/// A command session, which lets a client retry commands without applying them twice. It stores the latest reply for each place of its
/// window. The place of a sequence number is its remainder by the window size. A client must have at most one command in flight for each
/// place. With a window of 16, command 17 overwrites the reply to command 1, so it must wait until command 1 needs no retry.
/// </summary>
internal sealed class CommandSession(ulong id, uint account)
{
    public readonly ulong Id = id;

    /// <summary>The account that opened the session; 0 for the cluster itself.</summary>
    public readonly uint Account = account;
    public ulong[] Sequences = new ulong[QueueLimits.SessionWindow];
    public Block[] Replies = new Block[QueueLimits.SessionWindow];
    public readonly ulong[] ReplyHashes = new ulong[QueueLimits.SessionWindow];

    /// <summary>
    /// The copy-on-write epoch in which <see cref="Sequences"/> and <see cref="Replies"/> were allocated. It tells whether a copy that was
    /// captured for a snapshot shares them.
    /// </summary>
    public int Epoch = 1;

    /// <summary>The time of the session's latest command, in milliseconds on the replicated clock.</summary>
    public ulong LastUsed;
    private ulong _hash;

    /// <summary>The session's node in the LRU list of sessions. It is reused, so that a command allocates nothing.</summary>
    public LinkedListNode<CommandSession> Node => field ??= new(this);

    /// <summary>Computes the session's part of the digest (the hash of the replicated state) from its fields.</summary>
    public ulong ComputeHash()
    {
        var hash = StateHash.Mix(Id, LastUsed ^ ((ulong)Account << 32));
        for (var i = 0; i < QueueLimits.SessionWindow; i++)
        {
            hash = StateHash.Mix(hash ^ Sequences[i], ReplyHashes[i]);
        }

        return hash;
    }

    /// <summary>Updates the session's part of the digest, and returns the new part minus the old one.</summary>
    public ulong Seal()
    {
        var hash = ComputeHash();
        var moved = hash - _hash;
        _hash = hash;
        return moved;
    }

    /// <summary>Returns the change of the digest when the session is removed.</summary>
    public ulong Unseal() => 0 - _hash;
}
