using System.Runtime.InteropServices;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Keys;
using Wetware.Queue.Messages;
using Wetware.Queue.Sessions;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Machine;

/// <summary>Executes transactions in two passes: the first checks all operations, the second performs them.</summary>
/// <param name="state">The queues and messages.</param>
/// <param name="reply">Receives the outcomes.</param>
/// <param name="incoming">The Cap'n Proto message that contains the operations.</param>
/// <param name="transaction">Checks the operations on messages, and performs the enqueues.</param>
internal sealed class TransactHandler(QueueState state, ReplyWriter reply, MessageReader incoming, Transaction transaction)
{
    private readonly Transaction _transaction = transaction;
    private readonly RunOperations _runs = new(state, transaction);
    private readonly KeyOperations _keys = new(state, KeyLimits.Account);
    private readonly List<OutcomeRange> _outcomes = [];

    /// <summary>
    /// Whether the transaction uses a client's key that is bound to no queue, and so would stay in this Raft group when a split moves
    /// queues to another one.
    /// </summary>
    private bool _hasKeys;

    /// <summary>The bytes of the messages, keys and values that the last transaction has checked.</summary>
    public long BytesChecked => _transaction.BytesAdded + _keys.BytesAdded + _keys.LargeBytesAdded;

    /// <summary>Performs all operations, or none. If none is performed, the reply names the one that failed.</summary>
    /// <param name="operations">The operations.</param>
    /// <param name="account">The account that gave the command; 0 for the cluster itself.</param>
    public void Transact(StructListReader<Wire.Operation.Reader> operations, uint account)
    {
        if (operations.Count > QueueLimits.OperationsMax)
        {
            reply.Status(QueueStatus.Malformed, 0, state.Clock);
            return;
        }

        state.Keys.Warmer.Warm(operations);
        _outcomes.Clear();
        var status = Execute(operations, 0, operations.Count, account, _outcomes, out var failed);
        Reply(status, failed, CollectionsMarshal.AsSpan(_outcomes));
    }

    /// <summary>Writes the reply to a transaction.</summary>
    public void Reply(QueueStatus status, int failed, ReadOnlySpan<OutcomeRange> outcomes)
    {
        if (status == QueueStatus.Ok)
        {
            reply.Outcomes(outcomes, state.Clock);
        }
        else
        {
            reply.Status(status, failed, state.Clock);
        }
    }

    /// <summary>
    /// Performs all operations from <c>start</c> up to <c>end</c>, and appends their outcomes. Or it performs none, and <c>failed</c> is the
    /// position of the refused one among them.
    /// </summary>
    public QueueStatus Execute(
        in StructListReader<Wire.Operation.Reader> operations,
        int start,
        int end,
        uint account,
        List<OutcomeRange> outcomes,
        out int failed
    )
    {
        _keys.Begin(account);
        _hasKeys = false;
        var status = CheckAll(operations, start, end, out failed);
        if (status != QueueStatus.Ok)
        {
            return status;
        }

        // The second pass reads the same bytes as the first, so with a fresh budget it cannot exceed the read limit of the message.
        incoming.ResetBudget();
        for (var i = start; i < end; i++)
        {
            var operation = new OperationReader(operations[i]);
            if (operation.IsRun)
            {
                var stored = _runs.Enqueue(operation.Queue, operation.Run, out var first);
                outcomes.Add(new(OperationOutcome.LimitReached, first, operation.Count, stored));
            }
            else if (operation.Kind == OperationKind.MarkDead)
            {
                outcomes.Add(new(DeadLetterMarks.Perform(state, operation, enqueued: outcomes[^1]), 0));
            }
            else if (operation.IsAckRange)
            {
                _runs.Ack(operation.Queue, operation.Token.Offset, operation.Count);
                outcomes.Add(new(OperationOutcome.Done, 0, operation.Count));
            }
            else
            {
                var outcome = Perform(operation, out var offset);
                outcomes.Add(new(outcome, offset));
            }

            if (_hasKeys || (operation.IsTied && state.Level >= FeatureLevel.TiedQueues))
            {
                state.Queues.Find(operation.Queue)?.IsUsedWithKeys = true;
            }
        }

        _transaction.EndChanges();
        return QueueStatus.Ok;
    }

    /// <inheritdoc cref="RunOperations.ExecuteEach"/>
    public int ExecuteEach(in OperationReader operation, List<OutcomeRange> outcomes)
    {
        incoming.ResetBudget();
        return _runs.ExecuteEach(operation, outcomes);
    }

    private QueueStatus CheckAll(in StructListReader<Wire.Operation.Reader> operations, int start, int end, out int failed)
    {
        failed = 0;
        incoming.ResetBudget();
        _transaction.Begin();
        int? refused = null;
        var isWhole = false;
        try
        {
            for (var i = start; i < end; i++)
            {
                var operation = new OperationReader(operations[i]);
                if (operation.Kind == OperationKind.MarkDead && (i == start || !DeadLetterMarks.Follows(operation, new(operations[i - 1]))))
                {
                    return QueueStatus.Malformed;
                }

                var status = Check(operation, ref failed, out var beyond);
                if (status != QueueStatus.Ok)
                {
                    return status;
                }

                refused ??= beyond;
                isWhole |= operation.Kind == OperationKind.Ack || operation.IsAckRange || (beyond is not null && operation.IsRequired);
            }
        }
        catch (DecodeException)
        {
            return QueueStatus.Malformed;
        }
        finally
        {
            _transaction.EndChecks();
        }

        if (refused is { } first && (isWhole || _hasKeys))
        {
            failed = first;
            return QueueStatus.QueueAcceptedFull;
        }

        var room = _transaction.CheckRoom(_keys.BytesAdded, _keys.LargeBytesAdded);
        failed = _transaction.FullInlet;
        return room;
    }

    /// <param name="operation">The operation.</param>
    /// <param name="place">Counts the single operations that have passed their checks.</param>
    /// <param name="beyond">
    /// The position, among the transaction's single operations, of this operation's first message beyond the queue's lifetime limit on
    /// accepted messages; null for none.
    /// </param>
    private QueueStatus Check(in OperationReader operation, ref int place, out int? beyond)
    {
        beyond = null;
        if (state.HasRuns && (operation.Count == 0 || place + operation.Count > QueueLimits.OperationsMax))
        {
            return QueueStatus.Malformed;
        }

        if (state.HasRuns && operation.IsRun)
        {
            return _runs.CheckEnqueue(operation.Queue, operation.Run, ref place, out beyond);
        }

        if (state.HasRuns && operation.IsAckRange)
        {
            return _runs.CheckAck(operation.Queue, operation.Token, operation.Count, ref place);
        }

        var status = Check(operation);
        if (status == QueueStatus.Ok)
        {
            beyond = operation.Kind == OperationKind.Enqueue && _transaction.IsBeyondAccepted ? place : null;
            place++;
        }

        return status;
    }

    private QueueStatus Check(in OperationReader operation) =>
        operation.Kind switch
        {
            OperationKind.Enqueue => _transaction.CheckEnqueue(
                operation.Queue,
                operation.HasKey,
                operation.Key,
                operation.MessageIn(state)
            ),
            OperationKind.Ack => _transaction.CheckAck(operation.Queue, operation.Token),
            OperationKind.Nack => CheckNack(operation),
            OperationKind.Extend => operation.Visibility is 0 or > QueueLimits.DelayMillisecondsMax
                ? QueueStatus.Malformed
                : _transaction.CheckKeep(operation.Queue, operation.Token, operation.Visibility),
            OperationKind.Revive when IsForRetry(operation) => Enum.IsDefined(operation.RetryAction)
                ? _transaction.CheckPending(operation.Queue, operation.Offset)
                : QueueStatus.Malformed,
            OperationKind.Revive => _transaction.CheckDead(operation.Queue, operation.Offset, leaves: false),
            OperationKind.Drop when IsCancellation(operation) => _transaction.CheckUndelivered(operation.Queue, operation.Offset),
            OperationKind.Drop => _transaction.CheckDead(operation.Queue, operation.Offset, leaves: true),
            OperationKind.Expect or OperationKind.Put or OperationKind.Delete => CheckKey(operation),
            OperationKind.MarkDead when state.Level >= FeatureLevel.FailureRecords => DeadLetterMarks.Check(state, operation),
            OperationKind.Pace => CheckPace(operation),
            OperationKind.ExpectOffset when state.Level >= FeatureLevel.ExpectedOffsets => CheckOffset(operation),
            _ => QueueStatus.Malformed,
        };

    private QueueStatus CheckNack(in OperationReader operation)
    {
        // Reading the error text throws if it is malformed. That must happen in the first pass, before anything has changed.
        _ = ErrorOf(operation);
        return _transaction.CheckKeep(operation.Queue, operation.Token, operation.NackDelay);
    }

    private AttemptFailure ErrorOf(in OperationReader operation) =>
        new(state.IsBounded ? operation.Error : default, state.Level >= FeatureLevel.FailureRecords ? operation.Stack : default)
        {
            IsLogged = operation.ReportsFate,
            IsUnrecorded = operation.IsUnrecordedAt(state.Level),
            IsFinal = operation.IsFinal && state.Level >= FeatureLevel.Verdicts,
        };

    private bool IsCancellation(in OperationReader drop) => drop.Cancels && state.Level >= FeatureLevel.Verdicts;

    private bool IsForRetry(in OperationReader revive) => revive.RetryAction != RetryAction.None && state.Level >= FeatureLevel.Verdicts;

    private QueueStatus CheckKey(in OperationReader operation)
    {
        var key = operation.Key;
        _hasKeys |= operation.Queue == QueueId.None && !key.StartsWith(QueueLimits.ReservedNames);
        return operation.Kind switch
        {
            _ when operation.Queue != QueueId.None && state.Queues.Find(operation.Queue) is null => state.Queues.WhyAbsent(operation.Queue),
            OperationKind.Expect when operation.Revision == 0 && IsNameTaken(key) => QueueStatus.KeyChanged,
            OperationKind.Expect => _keys.CheckExpect(key, operation.Revision),
            OperationKind.Put when IsNewReaderOfSource(operation) => QueueStatus.QueueHasSubscribers,
            OperationKind.Put => _keys.CheckPut(key, operation.Value.Length, operation.TimeToLive),
            _ => _keys.CheckDelete(key),
        };
    }

    private bool IsNewReaderOfSource(in OperationReader put) =>
        put.Queue != QueueId.None && state.Queues.Find(put.Queue) is { IsSource: true } && put.Key.StartsWith("readers/"u8);

    /// <summary>
    /// Whether a key would register a queue of another Raft group under the name of a queue in this one. If so, a condition that expects
    /// the key to be absent fails. So a single transaction checks that the name is neither registered for another group nor used by a queue
    /// here.
    /// </summary>
    private bool IsNameTaken(ReadOnlySpan<byte> key) =>
        state.Level >= FeatureLevel.IdempotencyInAllGroups
        && key.StartsWith(QueueLimits.HomeKeys)
        && state.Queues.Find(key[QueueLimits.HomeKeys.Length..]) is not null;

    private QueueStatus CheckOffset(in OperationReader operation) =>
        state.Queues.Find(operation.Queue) is not { } queue ? state.Queues.WhyAbsent(operation.Queue)
        : queue.Accepted == operation.ExpectedOffset ? QueueStatus.Ok
        : QueueStatus.OffsetDiffers;

    private QueueStatus CheckPace(in OperationReader operation)
    {
        var pace = operation.Pace;
        var isValid =
            pace is { LeasesMax: <= int.MaxValue, Counts.Count: <= QueueLimits.LaneCounters }
            && Math.Max(pace.Delay, pace.Rest) <= QueueLimits.DelayMillisecondsMax;
        return state.Queues.Find(operation.Queue) is not { } queue ? QueueStatus.QueueUnknown
            : isValid && queue.Lanes is not null ? QueueStatus.Ok
            : QueueStatus.Malformed;
    }

    private OperationOutcome Perform(in OperationReader operation, out ulong offset)
    {
        offset = 0;
        switch (operation.Kind)
        {
            case OperationKind.Enqueue:
                return _transaction.Enqueue(operation.Queue, operation.HasKey, operation.Key, operation.MessageIn(state), out offset);
            case OperationKind.Put:
                return _keys.Put(operation.Key, operation.Value, operation.TimeToLive, out offset);
            case OperationKind.Delete:
                return _keys.Delete(operation.Key, out offset);
            case OperationKind.Pace:
                state.Queues.Find(operation.Queue)!.Lanes!.Pace(operation.Pace);
                break;
            case OperationKind.Expect or OperationKind.ExpectOffset:
                break;
            default:
                offset = (ulong)ChangeMessage(operation);
                break;
        }

        return OperationOutcome.Done;
    }

    private NackFate ChangeMessage(in OperationReader operation)
    {
        var queue = state.Queues.Find(operation.Queue)!;
        var slot = queue.Index.Find(operation.Offset);
        switch (operation.Kind)
        {
            case OperationKind.Ack:
                state.Lifecycle.Ack(queue, slot);
                break;
            case OperationKind.Nack when operation.IsUnseen && state.Level >= FeatureLevel.UnseenReturns && queue.Lanes is null:
                state.Lifecycle.Return(queue, slot, operation.KeepsPlace, isUnseen: true);
                break;
            case OperationKind.Nack when operation.KeepsPlace && state.Level >= FeatureLevel.PrefetchWindows && queue.Lanes is null:
                state.Lifecycle.Return(queue, slot, keepsPlace: true, isUnseen: false);
                break;
            case OperationKind.Nack:
                var fate = state.Lifecycle.Nack(queue, slot, operation.NackDelay, operation.GivesBack, ErrorOf(operation));
                return operation.ReportsFate && state.Level >= FeatureLevel.FailureRecords ? fate : NackFate.Unknown;
            case OperationKind.Extend:
                state.Lifecycle.Extend(queue, slot, operation.Visibility);
                break;
            case OperationKind.Revive when IsForRetry(operation):
                state.Lifecycle.EndRetryWait(queue, slot, givesUp: operation.RetryAction == RetryAction.GiveUp);
                break;
            case OperationKind.Drop when IsCancellation(operation):
                state.Lifecycle.Discard(queue, slot);
                break;
            case OperationKind.Revive:
                state.Lifecycle.Revive(queue, slot);
                break;
            default:
                Invariant.Check(operation.Kind == OperationKind.Drop);
                state.Lifecycle.Drop(queue, slot);
                break;
        }

        return NackFate.Unknown;
    }
}
