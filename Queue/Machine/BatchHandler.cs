using System.Runtime.InteropServices;
using Wetware.Capnp;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Sessions;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Machine;

/// <summary>
/// Executes the independent commands of a batch. Each has the result, the effect and the revision that it would have in a log entry of its
/// own. They share the entry's time, its place in a command session, and its step of expiry and retention.
/// </summary>
/// <remarks>
/// A key has revision 5, and commands A and B both expect 5 and put a value. A succeeds with revision 6. B is checked after that, and is
/// refused. Command C, which puts the key without a condition, gets revision 7.
/// </remarks>
internal sealed class BatchHandler(
    QueueState state,
    ReplyWriter reply,
    MessageReader incoming,
    TransactHandler transact,
    LeaseHandler lease,
    IdempotencyRecords records
)
{
    private readonly List<OutcomeRange> _outcomes = [];

    /// <summary>
    /// The bytes that the batch may still store. Many operations can point to the same bytes of the entry, so the size of the entry is no
    /// limit. Once this is negative, the remaining commands are malformed.
    /// </summary>
    private long _bytesLeft;

    public void Execute(scoped in CommandReader command)
    {
        if (!TryRead(command, out var batch))
        {
            return;
        }

        state.Keys.Warmer.Warm(batch.Operations);
        _outcomes.Clear();
        _bytesLeft = QueueLimits.CommandBytesMax;
        var next = 0;
        foreach (var transaction in batch.Transactions)
        {
            ExecuteSingles(batch, next, transaction.First, command.Account);
            ExecuteTransaction(batch, transaction, command.Account);
            next = transaction.First + transaction.Count;
        }

        ExecuteSingles(batch, next, batch.Operations.Count, command.Account);
        if (batch.Lease is { } last)
        {
            lease.Lease(command.Part(last));
        }

        Reply(batch.Lease is not null);
    }

    /// <summary>Writes the reply to the last batch. If that has a lease, the current reply must be the one to the lease.</summary>
    public void Reply(bool hasLease) => reply.Batch(CollectionsMarshal.AsSpan(_outcomes), hasLease, state.Clock);

    /// <summary>Repeats a stored reply to a batch with a lease, and adds the payloads. Returns false for other commands and replies.</summary>
    public bool TryRepeatLease(scoped in CommandReader command, ReadOnlySpan<byte> stored)
    {
        using var message = new ScratchReader(stored.ToArray());
        var first = message.GetRoot<Wire.Reply.Reader>();
        if (
            first.Which != Wire.Reply.Which.Batch
            || !first.Batch.HasLease
            || !TryRead(command, out var batch)
            || batch.Lease is not { } last
        )
        {
            return false;
        }

        _outcomes.Clear();
        foreach (var one in first.Batch.Outcomes)
        {
            _outcomes.Add(new((OperationOutcome)one.Kind, one.Offset, one.Count, one.Stored, (QueueStatus)one.Status));
        }

        lease.Repeat(command.Part(last).LeaseQueue, first.Batch.Lease.Span);
        reply.Batch(CollectionsMarshal.AsSpan(_outcomes), hasLease: true, first.Clock);
        return true;
    }

    /// <inheritdoc cref="Idempotency.IsFinal"/>
    private static bool IsFinal(QueueStatus status, ReadOnlySpan<OutcomeRange> outcomes)
    {
        foreach (var outcome in outcomes)
        {
            if (outcome.Stored > 0 || outcome.Kind != OperationOutcome.LimitReached)
            {
                return true;
            }
        }

        return status is QueueStatus.KeyChanged or QueueStatus.OffsetDiffers;
    }

    private bool TryRead(scoped in CommandReader command, out BatchReader batch)
    {
        try
        {
            batch = new(command.Raw.Batch);
            return true;
        }
        catch (DecodeException)
        {
            reply.Status(QueueStatus.Malformed, 0, state.Clock);
            batch = default;
            return false;
        }
    }

    private void ExecuteSingles(in BatchReader batch, int start, int end, uint account)
    {
        for (var i = start; i < end; i++)
        {
            // If a whole run succeeds, each of its messages would have succeeded alone. So it is taken apart only after a refusal.
            var status = Transact(batch, i, i + 1, account, out var failed);
            if (status != QueueStatus.Ok)
            {
                TakeApart(new(batch.Operations[i]), status, status == QueueStatus.QueueMessagesFull ? failed : 0);
            }

            state.Keys.EndChange();
        }
    }

    private void TakeApart(in OperationReader refused, QueueStatus status, int fullInlet)
    {
        if (refused.Count > 1 && _bytesLeft >= 0)
        {
            _bytesLeft -= transact.ExecuteEach(refused, _outcomes);
            return;
        }

        for (var i = 0; i < Math.Max(1, refused.Count); i++)
        {
            _outcomes.Add(OutcomeRange.Refused(status, fullInlet));
        }
    }

    private void ExecuteTransaction(in BatchReader batch, Wire.Batch.Transaction.Reader transaction, uint account)
    {
        var end = transaction.First + transaction.Count;
        var status = transaction.HasKey
            ? TransactOnce(batch, transaction, account, out var failed)
            : Transact(batch, transaction.First, end, account, out failed);
        if (status != QueueStatus.Ok)
        {
            _outcomes.Add(OutcomeRange.Refused(status, failed, batch.CountSingles(transaction.First, end)));
        }

        state.Keys.EndChange();
    }

    private QueueStatus TransactOnce(in BatchReader batch, Wire.Batch.Transaction.Reader transaction, uint account, out int failed)
    {
        // The previous command may have used up the read limit of the message.
        incoming.ResetBudget();
        var request = transaction.Request.Span;
        var note = transaction.Note.Span;
        Span<byte> name = stackalloc byte[IdempotencyCodec.NameBytes];
        IdempotencyCodec.WriteName(batch.RecordOwner, transaction.Key.Span, name);
        failed = 0;
        var status = records.Check(name, replaces: 0, transaction.Lifetime, account);
        if (status != QueueStatus.Ok)
        {
            return status;
        }

        var before = _outcomes.Count;
        status = Transact(batch, transaction.First, transaction.First + transaction.Count, account, out failed);
        var outcomes = CollectionsMarshal.AsSpan(_outcomes)[before..];
        if (transaction.Lifetime > 0 && IsFinal(status, outcomes))
        {
            transact.Reply(status, failed, outcomes);
            records.Put(name, request, note, reply.Bytes, transaction.Lifetime);
        }

        return status;
    }

    private QueueStatus Transact(in BatchReader batch, int start, int end, uint account, out int failed)
    {
        if (_bytesLeft < 0)
        {
            failed = 0;
            return QueueStatus.Malformed;
        }

        var status = transact.Execute(batch.Operations, start, end, account, _outcomes, out failed);
        _bytesLeft -= status == QueueStatus.Ok ? transact.BytesChecked : 0;
        return status;
    }
}
