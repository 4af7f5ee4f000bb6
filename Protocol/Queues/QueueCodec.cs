using System.Buffers;
using Wetware.Capnp;
using Wetware.Core;

namespace Wetware.Protocol.Queues;

/// <summary>
/// Encodes commands and queries, and decodes replies and answers: the client's part of <c>queue.capnp</c>.
/// </summary>
internal static class QueueCodec
{
    /// <summary>Sets the account on whose behalf an encoded command is executed.</summary>
    /// <param name="command">The command.</param>
    /// <param name="account">The number of the account; 0 for the cluster itself.</param>
    /// <returns>A copy of the command.</returns>
    /// <exception cref="DecodeException">The command is malformed.</exception>
    internal static byte[] ForAccount(ReadOnlyMemory<byte> command, uint account)
    {
        using var reader = new MessageReader();
        using var message = new MessageBuilder();
        reader.Open(command);
        var wire = message.InitRoot<Generated.Command.Builder>();
        wire.Raw.CopyFrom(reader.GetRoot<Generated.Command.Reader>().Raw);
        wire.Account = account;
        return message.ToArray();
    }

    /// <summary>Copies an encoded command, and marks it as one that a handler needs in order to finish its message.</summary>
    internal static byte[] AsConsuming(ReadOnlyMemory<byte> command)
    {
        using var reader = new ScratchReader(command);
        using var message = new MessageBuilder();
        var wire = message.InitRoot<Generated.Command.Builder>();
        wire.Raw.CopyFrom(reader.GetRoot<Generated.Command.Reader>().Raw);
        var inner = wire.Which == Generated.Command.Which.Idempotent ? wire.Idempotent.Command : wire;
        inner.IsConsuming = true;
        return message.ToArray();
    }

    /// <summary>
    /// Copies an encoded command into <c>copy</c>, which is cleared first, and sets the account on whose behalf it is executed. A batch
    /// also gets the account that owns its idempotency records.
    /// </summary>
    internal static ReadOnlyMemory<byte> ForAccount(ReadOnlyMemory<byte> command, uint account, uint recordOwner, PooledBuffer copy)
    {
        using var reader = new ScratchReader(command);
        using var message = ScratchBuilder.Begin();
        var wire = message.InitRoot<Generated.Command.Builder>();
        wire.Raw.CopyFrom(reader.GetRoot<Generated.Command.Reader>().Raw);
        wire.Account = account;
        if (wire.Which == Generated.Command.Which.Batch)
        {
            var batch = wire.Batch;
            batch.RecordOwner = recordOwner;
        }

        copy.Clear();
        message.WriteTo(copy);
        return copy.Written;
    }

    /// <summary>Encodes a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="session">The command session; 0 for none.</param>
    /// <param name="sequence">The number of the command in its session. The first is 1. A retry has the number of the first
    /// attempt.</param>
    /// <param name="output">Receives the bytes.</param>
    public static void Encode(QueueCommand command, ulong session, ulong sequence, IBufferWriter<byte> output)
    {
        ArgumentNullException.ThrowIfNull(command);
        ArgumentNullException.ThrowIfNull(output);
        using var message = new MessageBuilder();
        Encode(message.InitRoot<Generated.Command.Builder>(), command, session, sequence);
        message.WriteTo(output);
    }

    /// <summary>
    /// Encodes a command without an allocation. The bytes are not canonical: the division into Cap'n Proto segments depends on what the
    /// thread encoded before.
    /// </summary>
    internal static void EncodePooled(QueueCommand command, ulong session, ulong sequence, PooledBuffer output)
    {
        using var message = ScratchBuilder.Begin();
        Encode(message.InitRoot<Generated.Command.Builder>(), command, session, sequence);
        message.WriteTo(output);
    }

    /// <summary>Encodes a transaction that stays within one placement group (shard), without an allocation.</summary>
    /// <param name="operations">Its operations.</param>
    /// <param name="session">The command session; 0 for none.</param>
    /// <param name="sequence">The number of the command in its session.</param>
    /// <param name="joins">
    /// Whether consecutive enqueues may be joined into one operation (a run), and consecutive acks into a range.
    /// </param>
    /// <param name="output">Receives the bytes.</param>
    /// <param name="key">Its idempotency key; null for none.</param>
    internal static void EncodePooled(
        ReadOnlySpan<QueueOperation> operations,
        ulong session,
        ulong sequence,
        bool joins,
        PooledBuffer output,
        Idempotency? key = null
    )
    {
        var count = CountEncoded(operations, joins);
        var hasRuns = count < operations.Length;
        using var message = ScratchBuilder.Begin();
        var wire = message.InitRoot<Generated.Command.Builder>();
        wire.Session = session;
        wire.Sequence = sequence;
        wire = key is null ? wire : IdempotencyCodec.Write(wire, key);
        Encode(wire.InitTransact(count), 0, operations, hasRuns);
        message.WriteTo(output);
    }

    /// <summary>The number of list elements that some operations take. With <c>joins</c>, a run or a range takes one.</summary>
    internal static int CountEncoded(ReadOnlySpan<QueueOperation> operations, bool joins)
    {
        var count = 0;
        for (var rest = operations; !rest.IsEmpty; count++)
        {
            rest = rest[(joins ? RunCodec.CountJoined(rest) : 1)..];
        }

        return count;
    }

    /// <summary>Encodes operations from the element <c>at</c> of a list on, and returns the index of the next free element.</summary>
    internal static int Encode(
        StructListBuilder<Generated.Operation.Builder> list,
        int at,
        ReadOnlySpan<QueueOperation> operations,
        bool joins
    )
    {
        for (; !operations.IsEmpty; at++)
        {
            var joined = joins ? RunCodec.CountJoined(operations) : 1;
            if (joined == 1)
            {
                Encode(list[at], operations[0]);
            }
            else
            {
                RunCodec.Write(list[at], operations[..joined]);
            }

            operations = operations[joined..];
        }

        return at;
    }

    private static void Encode(Generated.Command.Builder wire, QueueCommand command, ulong session, ulong sequence)
    {
        wire.Session = session;
        wire.Sequence = sequence;
        wire = command.Idempotency is { } key ? IdempotencyCodec.Write(wire, key) : wire;
        switch (command.Kind)
        {
            case CommandKind.Tick:
                wire.SetTick();
                break;
            case CommandKind.OpenSession:
                wire.SetOpenSession();
                break;
            case CommandKind.CloseSession:
                wire.SetCloseSession();
                break;
            case CommandKind.CreateQueue:
                Encode(wire.InitCreateQueue(), command);
                break;
            case CommandKind.Transact when command.IsAcross:
                Encode(wire.InitAcross(), command.Operations);
                break;
            case CommandKind.Transact:
                Encode(wire.InitTransact(command.Operations.Count), command.Operations);
                break;
            case CommandKind.Purge:
                var purge = wire.InitPurge();
                purge.Queue = command.Queue.Value;
                purge.Below = command.Below;
                break;
            case CommandKind.Discard:
                Encode(wire.InitDiscard(), command);
                break;
            case CommandKind.Pause:
                var pause = wire.InitPause();
                (pause.Queue, pause.IsPaused) = (command.Queue.Value, command.IsPaused);
                break;
            case CommandKind.Subscribe:
                Encode(wire.InitSubscribe(), command);
                break;
            case CommandKind.Declare:
                var declaration = wire.InitDeclare();
                declaration.Queue = command.Queue.Value;
                declaration.Use = (byte)command.Use;
                declaration.SetApplication(command.Application);
                break;
            case CommandKind.PassOn:
                wire.PassOn = command.Queue.Value;
                break;
            case CommandKind.UpdateQueue:
                Encode(wire.InitUpdateQueue(), command);
                break;
            case CommandKind.Redrive:
                Encode(wire.InitRedrive(), command);
                break;
            case CommandKind.DeleteQueue:
                wire.DeleteQueue = command.Queue.Value;
                break;
            case CommandKind.RaiseLevel:
                wire.RaiseLevel = (ushort)command.Level;
                break;
            case CommandKind.Lease:
                Encode(wire.InitLease(), command);
                break;
            default:
                Invariant.Fail($"QueueCodec.Encode has no case for the command {command.Kind}");
                break;
        }
    }

    /// <summary>Encodes a query.</summary>
    public static void Encode(QueueQuery query, IBufferWriter<byte> output)
    {
        ArgumentNullException.ThrowIfNull(query);
        ArgumentNullException.ThrowIfNull(output);
        using var message = new MessageBuilder();
        var wire = message.InitRoot<Generated.Query.Builder>();
        switch (query.Kind)
        {
            case QueryKind.Find:
                wire.SetFind(query.Name);
                break;
            case QueryKind.Stats:
                wire.Stats = query.Queue.Value;
                break;
            case QueryKind.Queues:
                wire.SetQueues();
                TextList.Write(wire.InitKeyPatterns(query.KeyPatterns.Count), query.KeyPatterns);
                break;
            case QueryKind.Lanes:
                var lanes = wire.InitLanes();
                lanes.SetKey(query.Key.Span);
                (lanes.Queue, lanes.Count) = (query.Queue.Value, (uint)query.Count);
                break;
            case QueryKind.Get:
                wire.SetGet(query.Key.Span);
                break;
            case QueryKind.List:
                var list = wire.InitList();
                list.SetPrefix(query.Key.Span);
                list.SetAfter(query.After.Span);
                list.Bytes = (uint)query.BytesMax;
                list.Reserved = query.IsReserved;
                (list.Token, list.Ahead) = query.Window;
                break;
            case QueryKind.Changes:
                var changes = wire.InitChanges();
                changes.SetPrefix(query.Key.Span);
                changes.From = query.From;
                (changes.Token, changes.Ahead) = query.Window;
                changes.Bytes = (uint)query.BytesMax;
                break;
            case QueryKind.Scan:
                var scan = wire.InitScan();
                scan.Queue = query.Queue.Value;
                scan.From = query.From;
                scan.Count = (uint)query.Count;
                scan.Bytes = (uint)query.BytesMax;
                (scan.DeadOnly, scan.Letters) = (query.DeadOnly, query.IncludesLetters);
                scan.Since = query.Since;
                scan.Index = (byte)query.Index;
                scan.SetSource(query.Name);
                break;
            default:
                Invariant.Fail($"QueueCodec.Encode has no case for the query {query.Kind}");
                break;
        }

        message.WriteTo(output);
    }

    /// <summary>Decodes the reply to a command.</summary>
    /// <exception cref="DecodeException">The bytes are malformed.</exception>
    public static QueueReply DecodeReply(ReadOnlyMemory<byte> bytes)
    {
        using var message = new ScratchReader(bytes);
        var wire = message.GetRoot<Generated.Reply.Reader>();
        var reply = new QueueReply
        {
            Status = (QueueStatus)wire.Status,
            Failed = (int)wire.Failed,
            Clock = wire.Clock,
        };
        return wire.Which switch
        {
            Generated.Reply.Which.Session => reply with { Session = wire.Session },
            Generated.Reply.Which.Queue => reply with { Queue = new QueueId(wire.Queue) },
            Generated.Reply.Which.Outcomes => reply with { Outcomes = Decode(wire.Outcomes) },
            Generated.Reply.Which.Batch => reply with
            {
                Outcomes = Decode(wire.Batch.Outcomes),
                HasRefusals = BatchCodec.HasRefusals(wire.Batch),
            },
            Generated.Reply.Which.Messages => reply with { Messages = Decode(wire.Messages) },
            Generated.Reply.Which.Record => reply with { Record = wire.Record.ToArray() },
            Generated.Reply.Which.Purged => reply with { Purged = (int)Math.Min(wire.Purged, QueueLimits.PurgeCountMax) },
            _ => reply,
        };
    }

    /// <summary>Decodes the answer to a query. The result does not refer to the bytes, so the caller can reuse them.</summary>
    /// <exception cref="DecodeException">The bytes are malformed.</exception>
    public static QueueAnswer DecodeAnswer(ReadOnlyMemory<byte> bytes)
    {
        using var message = new MessageReader();
        message.Open(bytes);
        var wire = message.GetRoot<Generated.Answer.Reader>();
        var answer = new QueueAnswer { Status = (QueueStatus)wire.Status, Clock = wire.Clock };
        return wire.Which switch
        {
            Generated.Answer.Which.Queue => answer with { Queue = Decode(wire.Queue) },
            Generated.Answer.Which.Stats => answer with
            {
                Stats = Decode(wire.Stats),
                IsHeldBack = wire.IsHeldBack,
                IsSource = wire.IsSource,
            },
            Generated.Answer.Which.Entries => answer with
            {
                Entries = Decode(wire.Entries.List),
                Next = wire.Entries.Next,
                Recovery = new(wire.Recoveries, wire.ReusedFrom),
                IssuedFrom = wire.IssuedFrom,
                IsSource = wire.IsSource,
                Total = wire.IsIndexed ? wire.Total : null,
                Holders = FailureCodec.Read(wire.Holders),
            },
            Generated.Answer.Which.Queues => answer with
            {
                Queues = Decode(wire.Queues),
                KeyBytes = wire.KeyBytes,
                MovedLetters = Decode(wire.MovedLetters),
            },
            Generated.Answer.Which.Lanes => answer with { Stats = Decode(wire.Lanes.Stats), Lanes = LaneCodec.Read(wire.Lanes) },
            Generated.Answer.Which.Keys => answer with
            {
                Keys = Decode(wire.Keys.List),
                Revision = wire.Keys.Revision,
                IsLast = wire.Keys.IsLast,
            },
            _ => answer,
        };
    }

    private static void Encode(Generated.Command.CreateQueue.Builder wire, QueueCommand command)
    {
        wire.SetName(command.Name);
        wire.Dedupe = command.Options.Dedupe;
        wire.AttemptsMax = command.Options.AttemptsMax;
        wire.AcceptedMax = command.Options.AcceptedMax;
        wire.MessagesMax = command.Options.MessagesMax;
        wire.IsProvisional = command.IsProvisional;
        if (RetentionCodec.IsNeeded(command.Options))
        {
            RetentionCodec.WriteGuarded(wire.InitRetention(), command.Options);
        }
    }

    private static void Encode(Generated.Subscription.Builder wire, QueueCommand command)
    {
        wire.Queue = command.Queue.Value;
        wire.Ends = command.Ends;
        wire.IsTrial = command.IsTrial;
        wire.SetApplication(command.Application);
        command.Subscribers[0].Write(wire.InitSubscriber());
        var more = wire.InitMore(command.Subscribers.Length - 1);
        for (var i = 1; i < command.Subscribers.Length; i++)
        {
            command.Subscribers[i].Write(more[i - 1]);
        }
    }

    private static void Encode(Generated.Update.Builder wire, QueueCommand command)
    {
        wire.Queue = command.Queue.Value;
        wire.KnowsLeaseLimits = true;
        OptionsCodec.Write(wire.InitExpected(), command.Expected);
        OptionsCodec.Write(wire.InitOptions(), command.Options);
    }

    private static void Encode(Generated.Command.Discard.Builder wire, QueueCommand command)
    {
        (wire.Queue, wire.Offset) = (command.Queue.Value, command.Offset);
        if (command.Offsets.Count > 0)
        {
            var more = wire.InitMore(command.Offsets.Count);
            for (var i = 0; i < command.Offsets.Count; i++)
            {
                more[i] = command.Offsets[i];
            }
        }
    }

    private static void Encode(Generated.Redrive.Builder wire, QueueCommand command)
    {
        (wire.Queue, wire.Source) = (command.Queue.Value, command.Source.Value);
        var offsets = wire.InitOffsets(command.Offsets.Count);
        for (var i = 0; i < command.Offsets.Count; i++)
        {
            offsets[i] = command.Offsets[i];
        }
    }

    private static void Encode(Generated.Command.Across.Builder wire, IReadOnlyList<QueueOperation> operations)
    {
        Encode(wire.InitOperations(operations.Count), operations);
        var groups = wire.InitGroups(operations.Count);
        for (var i = 0; i < operations.Count; i++)
        {
            groups[i] = operations[i].Queue.Group.Value;
        }
    }

    internal static void Encode(Generated.Command.Lease.Builder wire, QueueCommand command)
    {
        wire.Queue = command.Queue.Value;
        wire.Count = (uint)command.Count;
        wire.Visibility = command.VisibilityMilliseconds;
        wire.IdleOnly = command.IsIdleOnly;
        wire.Sharing = (byte)command.Sharing;
        wire.ReportsBacklog = command.ReportsBacklog;
        wire.MayWait = command.MayWait;
        wire.RunLength = command.RunLength;
        wire.Application = command.Tag;
        wire.Bytes = (uint)command.BytesMax;
    }

    private static void Encode(StructListBuilder<Generated.Operation.Builder> list, IReadOnlyList<QueueOperation> operations)
    {
        for (var i = 0; i < operations.Count; i++)
        {
            Encode(list[i], operations[i]);
        }
    }

    private static void Encode(Generated.Operation.Builder wire, in QueueOperation operation)
    {
        wire.Queue = operation.Queue.Value;
        switch (operation.Kind)
        {
            case OperationKind.Enqueue:
                Encode(wire.InitEnqueue(), operation);
                wire.IsRequired = operation.IsRequired;
                wire.IsDelivery = operation.IsDelivery;
                wire.Checksum = Crc32C.Of(operation.Payload.Span);
                break;
            case OperationKind.Ack:
                wire.IsTied = operation.IsTied;
                var ack = wire.InitAck();
                ack.Offset = operation.Token.Offset;
                ack.Lease = operation.Token.Lease;
                break;
            case OperationKind.Nack:
                wire.IsTied = operation.IsTied;
                FailureCodec.Write(wire.InitNack(), operation);
                break;
            case OperationKind.MarkDead:
                FailureCodec.Write(wire.InitMarkDead(), operation);
                break;
            case OperationKind.Extend:
                var extend = wire.InitExtend();
                extend.Offset = operation.Token.Offset;
                extend.Lease = operation.Token.Lease;
                extend.Visibility = operation.Visibility;
                break;
            case OperationKind.Expect:
                var expect = wire.InitExpect();
                expect.SetKey(operation.Key!.Value.Span);
                expect.Revision = operation.Revision;
                break;
            case OperationKind.Put:
                var put = wire.InitPut();
                put.SetKey(operation.Key!.Value.Span);
                put.SetValue(operation.Payload.Span);
                wire.Checksum = Crc32C.Of(operation.Payload.Span);
                put.TimeToLive = operation.TimeToLiveMilliseconds;
                break;
            case OperationKind.Delete:
                wire.SetDelete(operation.Key!.Value.Span);
                break;
            case OperationKind.Pace:
                LaneCodec.Write(wire.InitPace(), operation.NewPace!);
                break;
            case OperationKind.ExpectOffset:
                wire.ExpectOffset = operation.ExpectedOffset;
                break;
            case OperationKind.Revive:
                wire.Revive = operation.DeadOffset;
                wire.PendingRetry = (byte)operation.RetryAction;
                break;
            default:
                wire.Drop = operation.DeadOffset;
                wire.Cancels = operation.Cancels;
                break;
        }
    }

    private static void Encode(Generated.Operation.Enqueue.Builder wire, in QueueOperation operation)
    {
        wire.Delay = (uint)operation.DelayOrDate;
        wire.DelayHigh = (uint)(operation.DelayOrDate >> 32);
        wire.TimeToLive = operation.TimeToLiveMilliseconds;
        (wire.IsScheduled, wire.IsHeld) = (operation.IsScheduled, operation.IsHeld);
        wire.Priority = operation.Priority;
        wire.Group = operation.Group;
        wire.SetPayload(operation.Payload.Span);
        if (operation.Key is { } key)
        {
            wire.SetKey(key.Span);
        }

        if (!operation.Headers.IsEmpty)
        {
            wire.SetHeaders(operation.Headers.Span);
        }
    }

    private static OperationResult[] Decode(StructListReader<Generated.Reply.Outcome.Reader> list)
    {
        var results = new OperationResult[RunCodec.CountOutcomes(list)];
        RunCodec.ReadOutcomes(list, results);
        return results;
    }

    private static LeasedMessage[] Decode(StructListReader<Generated.Reply.Message.Reader> list)
    {
        var messages = new LeasedMessage[Bounded(list.Count, QueueLimits.LeaseCountMax)];
        for (var i = 0; i < messages.Length; i++)
        {
            var message = Borrow(list[i]);
            messages[i] = message with { Payload = LargeArrays.Copy(message.Payload.Span), Headers = message.Headers.ToArray() };
        }

        return messages;
    }

    /// <summary>Decodes a leased message without copying. Its payload and headers point into the reply's memory.</summary>
    internal static LeasedMessage Borrow(Generated.Reply.Message.Reader wire) =>
        new(new LeaseToken(wire.Offset, wire.Lease), wire.Attempts, wire.Deadline, wire.Payload.Memory, wire.Headers.Memory, wire.Priority)
        {
            IsLeftOut = wire.Large,
            IsAlone = wire.Alone,
            AckCanWait = wire.AckCanWait,
            IsLimited = wire.IsLimited,
            IsAwaited = wire.IsAwaited,
            Follows = wire.Follows,
            StartWithin = wire.StartWithin,
        };

    private static ScannedMessage[] Decode(StructListReader<Generated.Answer.Entry.Reader> list)
    {
        var entries = new ScannedMessage[Bounded(list.Count, QueueLimits.ScanCountMax)];
        for (var i = 0; i < entries.Length; i++)
        {
            var wire = list[i];
            entries[i] = new ScannedMessage(
                wire.Offset,
                (MessageState)wire.State,
                wire.Attempts,
                LargeArrays.Copy(wire.Payload.Span),
                wire.Headers.ToArray(),
                wire.Priority
            )
            {
                DeadLetter = wire.HasDeadLetter ? FailureCodec.Read(wire.DeadLetter) : null,
                Retry = wire.HasLastFailure ? FailureCodec.Read(wire.LastFailure, wire.Due) : null,
                Terms = wire.HasTerms ? new(wire.Terms.Group, wire.Terms.Due, wire.Terms.TimeToLive) : null,
            };
        }

        return entries;
    }

    private static KeyValue[] Decode(StructListReader<Generated.KeyValue.Reader> list)
    {
        var keys = new KeyValue[Bounded(list.Count, QueueLimits.KeyAnswerCountMax)];
        for (var i = 0; i < keys.Length; i++)
        {
            var wire = list[i];
            keys[i] = new KeyValue(wire.Key.ToArray(), LargeArrays.Copy(wire.Value.Span), wire.Revision, wire.Expires, wire.IsDeleted)
            {
                IsOverdue = wire.IsOverdue,
                PostponedSeconds = wire.PostponedSeconds,
            };
        }

        return keys;
    }

    private static QueueInfo[] Decode(StructListReader<Generated.Answer.QueueInfo.Reader> list)
    {
        var queues = new QueueInfo[Bounded(list.Count, QueueLimits.QueuesMax)];
        for (var i = 0; i < queues.Length; i++)
        {
            queues[i] = Decode(list[i]);
        }

        return queues;
    }

    private static QueueInfo Decode(Generated.Answer.QueueInfo.Reader wire)
    {
        var options = new QueueOptions(wire.Dedupe, wire.AcceptedMax, wire.AttemptsMax, wire.MessagesMax);
        return new(new QueueId(wire.Id), wire.Name.ToString(), RetentionCodec.Read(wire.Retention, options), Decode(wire.Stats))
        {
            IsUsedWithKeys = wire.IsUsedWithKeys,
            DedupeKeys = wire.DedupeKeys,
            IsPaused = wire.IsPaused,
            MovedDead = wire.MovedDead,
            RetryCount = wire.Retrying,
            Received = wire.Received,
            Level = wire.Level,
            Subscribers = Subscriber.Read(wire.Subscribers),
            Traits = (QueueTraits)wire.Traits,
            Consumers = wire.HasConsumers ? TextList.Read(wire.Consumers) : [],
        };
    }

    private static QueueStats Decode(Generated.Stats.Reader wire) =>
        new()
        {
            Ready = wire.Ready,
            Delayed = wire.Delayed,
            Leased = wire.Leased,
            Dead = wire.Dead,
            Accepted = wire.Accepted,
            Acked = wire.Acked,
            Dropped = wire.Dropped,
            Duplicates = wire.Duplicates,
            Refused = wire.Refused,
            Expired = wire.Expired,
            Nacked = wire.Nacked,
            Bytes = wire.Bytes,
            Oldest = wire.Oldest,
            Waiting = wire.Waiting,
        };

    // A list of empty structs takes no memory in a message, so a small message can claim any length.
    private static int Bounded(int count, int most) =>
        count <= most ? count : throw new DecodeException("a list exceeds the limits of the queues");

    private static (string, string, ulong)[] Decode(StructListReader<Generated.Answer.MovedLetters.Reader> wire)
    {
        var all = wire.Count == 0 ? [] : new (string, string, ulong)[wire.Count];
        for (var i = 0; i < all.Length; i++)
        {
            all[i] = (wire[i].Source.ToString(), wire[i].Holder.ToString(), wire[i].Bytes);
        }

        return all;
    }
}
