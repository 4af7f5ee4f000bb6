using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Joins small transactions into one. If the joined transaction is refused, it had no effect, and each part is sent alone. Safe for
/// concurrent use.
/// </summary>
/// <remarks>
/// Invariants: a batch has only puts, only updates, or only operations on messages. A joined transaction has the operations of its commands
/// in their order, at most <see cref="OperationsMax"/>, and each of its outcomes goes to exactly one command.
/// </remarks>
/// <param name="sender">Sends the commands.</param>
/// <param name="allInFlight">The number of batches in flight for all placement groups (shards) of the client.</param>
internal sealed class TransactionBatcher(QueueSender sender, StrongBox<int> allInFlight)
    : CommandBatcher<PooledCommand, QueueStatus>(allInFlight, GatheredMax)
{
    /// <summary>With this many waiting transactions, a batch starts without waiting for more.</summary>
    public const int GatheredMax = 128;

    /// <summary>The maximum number of operations in a batch. A replica applies that many in a fraction of a millisecond.</summary>
    private const int OperationsMax = 512;

    /// <summary>The maximum bytes of payloads in a batch. A larger transaction is sent alone.</summary>
    private const int PayloadBytesMax = 256 << 10;

    // The hashes of the keys of the batch that is being formed.
    private readonly HashSet<uint> _keys = [];

    // The number of operations of the batch that is being formed. Guarded by the lock of the base class.
    private int _operations;

    protected override bool CouldOvertake => !sender.KeepsOrder;

    /// <summary>
    /// Whether a command is a single put. Puts are not batched with messages, because a queue that has shared a transaction with a key is
    /// left behind when its placement group is split.
    /// </summary>
    public static bool IsPut(PooledCommand command) => command.Operations is [{ Kind: OperationKind.Put }];

    /// <summary>
    /// Whether a command is a compare-and-swap of an existing key. These have their own batcher, so that their conflicts delay no put. The
    /// conditional creation of a key is never batched: the waiters of a lock are ordered by the revision that created their keys, and all
    /// commands of a batch share one revision.
    /// </summary>
    public static bool IsUpdate(PooledCommand command) =>
        command.Operations
            is [{ Kind: OperationKind.Expect, Revision: > 0, Key: { } expected }, { Kind: OperationKind.Put, Key: { } put, Queue.Value: 0 }]
        && expected.Span.SequenceEqual(put.Span);

    public static bool CanJoin(PooledCommand command)
    {
        var isOfMessages = true;
        foreach (ref readonly var operation in command.Operations)
        {
            isOfMessages &=
                operation.Kind
                    is OperationKind.Enqueue
                        or OperationKind.Ack
                        or OperationKind.Nack
                        or OperationKind.Extend
                        or OperationKind.Pace;
        }

        return command.Operations.Length is > 0 and < OperationsMax
            && command.Bytes < PayloadBytesMax
            && (isOfMessages || IsPut(command) || IsUpdate(command));
    }

    /// <summary>Sends a command that <see cref="CanJoin"/>.</summary>
    public override ValueTask<QueueStatus> JoinAsync(PooledCommand command, CancellationToken cancellationToken)
    {
        if (cancellationToken.CanBeCanceled)
        {
            command.Stabilize();
        }

        return base.JoinAsync(command, cancellationToken);
    }

    protected override int SizeOf(PooledCommand request) => (int)request.Bytes;

    protected override bool Fits(List<PooledCommand> batch, PooledCommand next, long bytes)
    {
        _operations = (batch.Count == 1 ? batch[0].Operations.Length : _operations) + next.Operations.Length;
        return _operations <= OperationsMax && bytes <= PayloadBytesMax && !(IsPut(next) && RepeatsKey(batch, next));
    }

    private bool RepeatsKey(List<PooledCommand> batch, PooledCommand put)
    {
        if (batch.Count == 1)
        {
            _keys.Clear();
            _keys.Add(Crc32C.Of(KeyOf(batch[0])));
        }

        return !_keys.Add(Crc32C.Of(KeyOf(put))) && HasKeyOf(CollectionsMarshal.AsSpan(batch), put);
    }

    protected override ValueTask SendAsync(List<PooledCommand> batch) =>
        batch.Count == 1 ? SendAloneAsync(batch[0])
        : HasRivals(batch) ? new(SendEachAsync(batch))
        : SendTogetherAsync(batch);

    private Task SendEachAsync(List<PooledCommand> batch) => Task.WhenAll(batch.ConvertAll(command => SendAloneAsync(command).AsTask()));

    /// <summary>Whether a batch has two updates of the same key.</summary>
    /// <remarks>
    /// All conditions of a transaction are checked against the state before it. If A and B both expect revision 5 of a key, both would
    /// succeed in one transaction, although only one may.
    /// </remarks>
    private static bool HasRivals(List<PooledCommand> batch)
    {
        if (!IsUpdate(batch[0]))
        {
            return false;
        }

        Span<uint> hashes = stackalloc uint[batch.Count];
        for (var i = 0; i < batch.Count; i++)
        {
            hashes[i] = Crc32C.Of(KeyOf(batch[i]));
            if (hashes[..i].Contains(hashes[i]) && HasKeyOf(CollectionsMarshal.AsSpan(batch)[..i], batch[i]))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Whether a batch already writes the key of a put. Two values of one key need two revisions, and so two transactions.
    /// </summary>
    private static bool HasKeyOf(ReadOnlySpan<PooledCommand> batch, PooledCommand put)
    {
        var key = KeyOf(put);
        foreach (var other in batch)
        {
            if (KeyOf(other).SequenceEqual(key))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsOnKey(OperationKind kind) => kind is OperationKind.Put or OperationKind.Expect;

    /// <summary>Gives each command its outcomes from the reply to the joined transaction, which has succeeded.</summary>
    private static void ShareOutcomes(PooledCommand joined, List<PooledCommand> batch)
    {
        var first = 0;
        foreach (var command in batch)
        {
            command.ReadReply(joined, first);
            first += command.Operations.Length;
        }

        Invariant.Check(first == joined.Outcomes.Length);
    }

    private static ReadOnlySpan<byte> KeyOf(PooledCommand put) => put.Operations[0].Key.GetValueOrDefault().Span;

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask SendAloneAsync(PooledCommand command)
    {
        try
        {
            command.Answer(await sender.SendAsync(command, command.Cancellation).ConfigureAwait(false));
        }
        catch (Exception failure)
        {
            command.Fail(failure);
        }
    }

    /// <summary>
    /// Sends the commands as one transaction. If that is refused, perhaps because of a single caller's command, each command is sent alone.
    /// </summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask SendTogetherAsync(List<PooledCommand> batch)
    {
        var joined = PooledCommand.Transact(OperationsMax);
        var firstKind = batch[0].Operations[0].Kind;
        foreach (var command in batch)
        {
            // Only a put starts with Put, and only an update with Expect.
            var kind = command.Operations[0].Kind;
            Invariant.Check(kind == firstKind || !(IsOnKey(kind) || IsOnKey(firstKind)));
            joined.Add(command.Operations);
        }

        Invariant.Check(joined.Operations.Length <= OperationsMax);
        bool isRefused;
        try
        {
            isRefused = await sender.SendAsync(joined, CancellationToken.None).ConfigureAwait(false) != QueueStatus.Ok;
            if (!isRefused)
            {
                ShareOutcomes(joined, batch);
            }

            joined.Return();

            // This comes last, so that the handler below finds no command that has an answer.
            for (var i = 0; !isRefused && i < batch.Count; i++)
            {
                batch[i].Answer(QueueStatus.Ok);
            }
        }
        catch (Exception failure)
        {
            isRefused =
                failure
                    is WetwareException
                    {
                        Reason: FailureReason.Denied or FailureReason.TooLarge or FailureReason.Exhausted or FailureReason.Invalid,
                    };
            for (var i = 0; !isRefused && i < batch.Count; i++)
            {
                batch[i].Fail(failure);
            }
        }

        if (isRefused)
        {
            await SendEachAsync(batch).ConfigureAwait(false);
        }
    }
}
