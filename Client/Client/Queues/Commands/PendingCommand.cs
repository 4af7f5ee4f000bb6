using System.Diagnostics;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;

namespace Wetware.Client;

/// <summary>
/// The base class of a command that is being batched, sent and retried, for queues and for application state machines alike.
/// </summary>
/// <remarks>Invariant: a command is in at most one batch, and gets exactly one result or failure there before its caller resumes.</remarks>
/// <typeparam name="TStatus">The status of its reply.</typeparam>
internal abstract class PendingCommand<TStatus> : Completion<TStatus>
{
    private PooledBuffer? _replyBuffer;
    private BatchStage _batchStage;

    private enum BatchStage : byte
    {
        /// <summary>No batcher has the command. It belongs to its caller or its pool.</summary>
        Outside,

        /// <summary>It waits for a batch, or its batch is in flight.</summary>
        Joined,

        /// <summary>It has its result or failure, and its caller resumes when the batch ends.</summary>
        Answered,
    }

    /// <summary>The token of the caller while the command waits for a batch.</summary>
    public CancellationToken Cancellation { get; set; }

    /// <summary>The activity of the caller while the command waits for a batch.</summary>
    public Activity? Trace { get; set; }

    /// <summary>Whether it is a consumer's ack or lease that shares the batch of a publish, if one is being put together.</summary>
    public bool Rides { get; set; }

    /// <summary>Memory for the reply of an attempt.</summary>
    public PooledBuffer ReplyBuffer => _replyBuffer ??= PooledBuffer.Rent();

    /// <summary>
    /// Whether a repetition does no harm. Then it needs no command session (by which the cluster recognizes retries), and its outcome is
    /// never in doubt.
    /// </summary>
    public abstract bool IsIdempotent { get; }

    /// <summary>Encodes the command. The bytes are valid until the next call.</summary>
    /// <param name="session">Its command session; 0 if it <see cref="IsIdempotent"/>.</param>
    /// <param name="number">Its number in that session.</param>
    /// <exception cref="WetwareException">The command is too large.</exception>
    public abstract ReadOnlyMemory<byte> Encode(ulong session, ulong number);

    /// <summary>Reads the cluster's reply into this command, and returns its status.</summary>
    /// <exception cref="Capnp.DecodeException">The reply is malformed.</exception>
    public abstract TStatus ReadReply(ReadOnlyMemory<byte> reply);

    /// <summary>Hands the command to a batcher.</summary>
    public void JoinBatch() => Advance(BatchStage.Outside, BatchStage.Joined);

    /// <summary>Gives a batched command its result.</summary>
    public void Answer(TStatus status)
    {
        Advance(BatchStage.Joined, BatchStage.Answered);
        SetResult(status);
    }

    /// <summary>Gives a batched command its failure.</summary>
    public void Fail(Exception failure)
    {
        Advance(BatchStage.Joined, BatchStage.Answered);
        SetException(failure);
    }

    /// <summary>Hands the command back, just before its caller resumes. Without a result, the caller would see a success.</summary>
    public void LeaveBatch() => Advance(BatchStage.Answered, BatchStage.Outside);

    /// <summary>Prepares the object for its pool.</summary>
    protected void Reset()
    {
        Invariant.Check(_batchStage == BatchStage.Outside);
        _replyBuffer?.Return();
        (_replyBuffer, Cancellation, Trace) = (null, default, null);
        Rides = false;
    }

    private void Advance(BatchStage from, BatchStage to)
    {
        Invariant.Check(_batchStage == from);
        _batchStage = to;
    }
}
