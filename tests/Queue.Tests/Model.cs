using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>A simple model of the queue: lists, linear searches, and a full copy before each transaction.</summary>
internal class Model
{
    private List<ModelQueue> _queues = [];
    private Dictionary<ulong, ModelSession> _sessions = [];
    private ulong _nextSession = 1;
    private int _lastNumber;
    private int _level = 1;

    public ulong Clock { get; private set; }

    public IReadOnlyList<ModelQueue> Queues => _queues;

    public ModelKeys Keys { get; private set; } = new();

    public Model Copy()
    {
        var copy = (Model)MemberwiseClone();
        copy._queues = _queues.ConvertAll(queue => queue.Copy());
        copy._sessions = _sessions.ToDictionary(session => session.Key, session => session.Value.Copy());
        return copy;
    }

    public QueueReply Apply(QueueCommand command, ulong time, ulong session, ulong sequence)
    {
        Advance(time);
        _queues.ForEach(queue => queue.ForgetKeys(Clock));
        if (_level > 1)
        {
            Retain(dropsOldest: false);
        }

        var reply = Answer(command, session, sequence);
        Retain(dropsOldest: true);
        return reply;
    }

    /// <summary>Whether a message has expired, but its timer has not run yet. Reads leave it out.</summary>
    public bool IsOverdue(ModelMessage message) => _level > 1 && DueOf(message) > 0 && DueOf(message) <= Clock;

    /// <summary>Whether a token belongs to the current lease of the message.</summary>
    protected virtual bool IsHeld(ModelMessage? message, LeaseToken token) =>
        message is { State: MessageState.Leased } or { IsLent: true } && message.Lease == token.Lease;

    /// <summary>Acks the messages of a run before a lent one.</summary>
    protected virtual void AckEarlier(ModelQueue queue, ModelMessage message)
    {
        while (message.IsLent)
        {
            queue.Acked++;
            Remove(queue, queue.LeaderOf(message.Group));
        }
    }

    /// <summary>Whether an expired lease does not count as an attempt, because its consumer also held other messages.</summary>
    protected virtual bool IsExcused(ModelMessage message) =>
        message.IsSuspect ? message.CohortMax > 1 : message.Sharing is LeaseSharing.Idle or LeaseSharing.Busy;

    /// <summary>The queues that get a copy of each new message of a queue.</summary>
    protected virtual List<ModelQueue> SubscribersOf(ModelQueue source) =>
        source.Subscribers.ConvertAll(number => _queues.Single(queue => queue.Number == number));

    private void Retain(bool dropsOldest)
    {
        foreach (var queue in _queues)
        {
            while (
                (
                    dropsOldest
                    && queue.Options.DropsOldest
                    && ((ulong)queue.Messages.Count > queue.MessagesMax || queue.Bytes > queue.BytesMax)
                ) || (queue is { Options.RetentionMilliseconds: > 0, Messages: [var oldest, ..] } && queue.IsTooOld(oldest, Clock))
            )
            {
                queue.Dropped++;
                Remove(queue, queue.Messages[0]);
            }
        }
    }

    private QueueReply Answer(QueueCommand command, ulong session, ulong sequence)
    {
        foreach (var idle in _sessions.Where(s => s.Value.LastUsed + QueueLimits.SessionIdleMilliseconds <= Clock).ToList())
        {
            _sessions.Remove(idle.Key);
        }

        if (session == 0)
        {
            return Do(command, 0);
        }

        if (!_sessions.TryGetValue(session, out var known))
        {
            return Status(QueueStatus.SessionUnknown);
        }

        known.LastUsed = Clock;
        if (known.Replies.TryGetValue(sequence, out var kept))
        {
            return _level > 1 ? kept with { Messages = [.. kept.Messages.Select(message => AsRepeated(command.Queue, message))] } : kept;
        }

        if (known.Replies.Keys.Any(k => k > sequence && k % QueueLimits.SessionWindow == sequence % QueueLimits.SessionWindow))
        {
            return Status(QueueStatus.SessionStale);
        }

        foreach (
            var passed in known.Replies.Keys.Where(k => k % QueueLimits.SessionWindow == sequence % QueueLimits.SessionWindow).ToList()
        )
        {
            known.Replies.Remove(passed);
        }

        var reply = Do(command, session);
        known.Replies[sequence] = reply;
        return reply;
    }

    /// <summary>From level 2 on, sessions keep no payloads. A retry gets those of the messages that still exist.</summary>
    private LeasedMessage AsRepeated(QueueId id, LeasedMessage message) =>
        _queues.Exists(queue => queue.Number == id.Value && queue.Messages.Exists(one => one.Offset == message.Token.Offset))
            ? message
            : message with
            {
                Payload = default,
                Headers = default,
            };

    private QueueReply Status(QueueStatus status, int failed = 0) =>
        new()
        {
            Status = status,
            Failed = failed,
            Clock = Clock,
        };

    private void Advance(ulong time)
    {
        if (time <= Clock && _level == 1)
        {
            return;
        }

        Clock = Math.Max(Clock, time);
        while (
            _queues
                .SelectMany(queue => queue.Messages.Select(message => (Queue: queue, Message: message)))
                .Where(x => DueOf(x.Message) > 0 && DueOf(x.Message) <= Clock)
                .OrderBy(x => DueOf(x.Message))
                .ThenBy(x => x.Queue.Number)
                .ThenBy(x => x.Message.Offset)
                .FirstOrDefault()
                is { Message: { } message } due
        )
        {
            Due(due.Queue, message);
        }

        Keys = Keys.Expire(Clock);
    }

    private ulong DueOf(ModelMessage message) =>
        _level >= 10 && message is { State: MessageState.Delayed, Expires: > 0 } ? Math.Min(message.At, message.Expires) : message.At;

    private QueueReply Do(QueueCommand command, ulong session)
    {
        switch (command.Kind)
        {
            case CommandKind.OpenSession when session == 0:
                _sessions[_nextSession] = new ModelSession { LastUsed = Clock };
                return new QueueReply { Clock = Clock, Session = _nextSession++ };
            case CommandKind.CloseSession:
                return Status(_sessions.Remove(session) ? QueueStatus.Ok : QueueStatus.SessionUnknown);
            case CommandKind.CreateQueue:
                var found = _queues.Find(t => t.Name == command.Name);
                if (found is null)
                {
                    found = new ModelQueue
                    {
                        Name = command.Name,
                        Options = command.Options,
                        Number = ++_lastNumber,
                    };
                    _queues.Add(found);
                }

                return found.Options == command.Options
                    ? new QueueReply { Clock = Clock, Queue = new QueueId((uint)found.Number) }
                    : Status(QueueStatus.QueueDiffers);
            case CommandKind.Lease:
                return Lease(command);
            case CommandKind.Transact:
                return Transact(command.Operations);
            case CommandKind.Purge:
                return Purge(command);
            case CommandKind.Discard when _level > 1:
                return Discard(command);
            case CommandKind.UpdateQueue when _level > 1:
                return Status(Update(command));
            case CommandKind.Redrive when _level > 1:
                return Redrive(command);
            case CommandKind.Pause when _level >= 9:
                var paused = _queues.Find(t => t.Number == command.Queue.Value);
                paused?.IsPaused = command.IsPaused;
                return Status(paused is null ? QueueStatus.QueueUnknown : QueueStatus.Ok);
            case CommandKind.Subscribe when _level >= 10:
                return Status(Subscribe(command));
            case CommandKind.PassOn when _level >= 10:
                return PassOn(command);
            case CommandKind.DeleteQueue:
                _queues.ForEach(source => source.Subscribers.Remove((int)command.Queue.Value));
                return Status(_queues.RemoveAll(t => t.Number == (int)command.Queue.Value) > 0 ? QueueStatus.Ok : QueueStatus.QueueUnknown);
            case CommandKind.RaiseLevel:
                _level = Math.Max(_level, command.Level);
                return Status(QueueStatus.Ok);
            case CommandKind.Tick:
                return Status(QueueStatus.Ok);
            default:
                return Status(QueueStatus.Malformed);
        }
    }

    private QueueReply Lease(QueueCommand command)
    {
        var queue = _queues.Find(t => t.Number == (int)command.Queue.Value);
        if (queue is null)
        {
            return Status(QueueStatus.QueueUnknown);
        }

        var ready = queue
            .Messages.Where(m => m.State == MessageState.Ready)
            .OrderByDescending(m => m.Priority)
            .ThenBy(m => m.IsReturned || m.CohortMax > 1 ? -(long)m.Order : (long)m.Order)
            .ToList();
        var taken = ready.Take(command.Count).TakeWhile((_, i) => queue.Allows(i + 1, Clock)).ToList();
        var isLimited = queue.Options.ConcurrencyMax > 0 || queue.Options.RateMax > 0;
        if (_level >= 11 && isLimited && command is { MayWait: true, ReportsBacklog: true })
        {
            // The limits of the programs are so small that they are always near.
            taken = [];
        }

        var sharing = _level > 1 ? command.Sharing : LeaseSharing.Unknown;
        if (sharing != LeaseSharing.Unknown && taken is [var first, ..])
        {
            if (first.IsSuspect && sharing == LeaseSharing.Busy)
            {
                return Status(QueueStatus.Ok, QueueReply.NeedsIdleMark);
            }

            var half = Math.Max(1, ready.TakeWhile(m => m.CohortMax > 1 && m.Priority == first.Priority).Count() / 2);
            taken = [.. taken.TakeWhile(m => m.IsSuspect == first.IsSuspect)];
            while (first.IsSuspect && taken.Exists(m => taken.Count > (m.CohortMax == ModelMessage.Unhalved ? half : m.CohortMax)))
            {
                taken.RemoveAt(taken.Count - 1);
            }
        }

        taken.ForEach(m => m.CohortMax = 1);
        foreach (var member in taken.Where(m => m.IsSuspect && sharing != LeaseSharing.Unknown))
        {
            while (member.CohortMax < taken.Count)
            {
                member.CohortMax *= 2;
            }
        }

        var hasRuns = _level >= 11 && command.MayWait && sharing != LeaseSharing.Unknown && taken.Count == ready.Count;
        var all = hasRuns ? WithRuns(queue, taken, command) : taken;
        if (sharing == LeaseSharing.Window)
        {
            var isDrained = queue.Messages.Count(m => m.State == MessageState.Ready) == taken.Count;
            sharing = _level >= 9 && isDrained ? LeaseSharing.Batch : LeaseSharing.Idle;
        }

        foreach (var message in taken)
        {
            message.Sharing = sharing == LeaseSharing.Batch && all.Count > 1 ? LeaseSharing.Busy : sharing;
            message.State = MessageState.Leased;
            message.At = Clock + command.VisibilityMilliseconds;
            message.IsReturned = false;
            message.Lease++;
            queue.Start(Clock);
            message.Attempts++;
        }

        var hasRoom = (ulong)queue.Messages.Count * 2 < queue.MessagesMax && queue.Bytes * 2 < queue.BytesMax;
        var acksCanWait = _level >= 10 && command.ReportsBacklog && hasRoom && queue.Options.ConcurrencyMax == 0;
        var isFull = !queue.Options.DropsOldest && (ulong)queue.Messages.Count >= queue.MessagesMax;
        var isAwaited =
            _level >= 11
            && command.ReportsBacklog
            && (
                (queue.Options.ConcurrencyMax > 0 && queue.Count(MessageState.Leased) >= queue.Options.ConcurrencyMax)
                || (queue.Count(MessageState.Ready) == 0 && (queue.Count(MessageState.Waiting) > 0 || isFull))
            );
        return new QueueReply { Clock = Clock, Messages = [.. all.Select(Leased)] };

        LeasedMessage Leased(ModelMessage message, int place) =>
            new(
                new LeaseToken(message.Offset, message.Lease),
                message.Attempts + (message.IsLent ? 1u : 0),
                Clock + command.VisibilityMilliseconds,
                message.Payload,
                message.Headers,
                message.Priority
            )
            {
                IsAlone = message.IsSuspect,
                AckCanWait = acksCanWait && !message.IsSuspect && (message.Group == 0 || all.ElementAtOrDefault(place + 1)?.IsLent == true),
                IsLimited = isLimited,
                IsAwaited = isAwaited,
                Follows = message.IsLent,
            };
    }

    /// <summary>Lends a run with each message that has never failed. The runs share the room that is left.</summary>
    private List<ModelMessage> WithRuns(ModelQueue queue, List<ModelMessage> taken, QueueCommand command)
    {
        var leaders = taken.FindAll(m => m is { Attempts: 0, IsSuspect: false, HasExpired: false } && queue.WaitingIn(m.Group).Count > 0);
        var room = command.Count - taken.Count;
        List<ModelMessage> all = [];
        foreach (var message in taken)
        {
            var share = leaders.Contains(message) ? Math.Min(command.RunLength, room / leaders.Count) : 0;
            leaders.Remove(message);
            var run = queue
                .WaitingIn(message.Group)
                .TakeWhile(m => !m.HasExpired && (m.Expires == 0 || m.Expires > Clock + command.VisibilityMilliseconds))
                .Take(share)
                .ToList();
            run.ForEach(m => (m.IsLent, m.Lease) = (true, m.Lease + 1));
            room -= run.Count;
            all.AddRange([message, .. run]);
        }

        return all;
    }

    /// <summary>Takes back the lent messages from one on, or all behind a leased one.</summary>
    private static void EndRun(ModelQueue queue, ModelMessage from, bool isUnseen = false, bool hasExpired = false)
    {
        foreach (var lent in queue.WaitingIn(from.Group).SkipWhile(m => from.IsLent && m != from).Where(m => m.IsLent).ToList())
        {
            lent.IsLent = false;
            lent.Lease -= isUnseen ? 1u : 0;
            lent.HasExpired = hasExpired;
        }
    }

    private QueueStatus Update(QueueCommand command)
    {
        var (queue, options) = (_queues.Find(t => t.Number == (int)command.Queue.Value), command.Options);
        if (queue is null || queue.Options != command.Expected)
        {
            return queue is null ? QueueStatus.QueueUnknown : QueueStatus.QueueDiffers;
        }

        if (
            options.Dedupe != queue.Options.Dedupe
            || options is { RateMax: 0, RatePeriodMilliseconds: not 1_000 }
            || (_level < 10 && (options.ConcurrencyMax > 0 || options.RateMax > 0))
            || options is { Dedupe: false, DedupeMilliseconds: > 0 } or { DropsOldest: true, MessagesMax: 0, BytesMax: 0 }
        )
        {
            return QueueStatus.Malformed;
        }

        queue.KeysSince = options.DedupeMilliseconds == queue.Options.DedupeMilliseconds ? queue.KeysSince : Clock;
        queue.Change(options);
        return QueueStatus.Ok;
    }

    /// <summary>The model has one group, so a subscriber is always one of its queues.</summary>
    private QueueStatus Subscribe(QueueCommand command)
    {
        if (_queues.Find(t => t.Number == command.Queue.Value) is not { } source)
        {
            return QueueStatus.QueueUnknown;
        }

        var subscriber = _queues.Find(t => t.Name == command.Subscribers[0].Name);
        if (subscriber == source && !command.Ends)
        {
            return QueueStatus.Malformed;
        }

        source.Subscribers.Remove(subscriber?.Number ?? 0);
        if (!command.Ends)
        {
            source.Subscribers.Add(subscriber!.Number);
        }

        return QueueStatus.Ok;
    }

    private QueueReply PassOn(QueueCommand command)
    {
        if (_queues.Find(t => t.Number == command.Queue.Value) is not { } source)
        {
            return Status(QueueStatus.QueueUnknown);
        }

        var subscribers = SubscribersOf(source);
        var moved = 0;
        foreach (var message in source.Messages.ToList())
        {
            var hasExpired = message.Expires > 0 && message.Expires <= Clock;
            if (subscribers.Count == 0 || message.State is not (MessageState.Ready or MessageState.Delayed) || hasExpired)
            {
                continue;
            }

            var full = subscribers.Find(t => !HasRoom(t, message) || (t.Options.AcceptedMax > 0 && t.NextOffset >= t.Options.AcceptedMax));
            if (full is not null)
            {
                return moved > 0 ? new QueueReply { Clock = Clock, Purged = moved } : Status(QueueStatus.QueueMessagesFull, full.Number);
            }

            var delay = message is { State: MessageState.Delayed, Group: 0 } ? message.At - Clock : 0;
            subscribers.ForEach(subscriber => AddCopy(subscriber, message, delay));
            source.Acked++;
            Remove(source, message);
            moved++;
        }

        return new QueueReply { Clock = Clock, Purged = moved };
    }

    private void AddCopy(ModelQueue subscriber, ModelMessage message, ulong delay)
    {
        var copy = new ModelMessage
        {
            Offset = subscriber.NextOffset++,
            Payload = message.Payload,
            Headers = message.Headers,
            Priority = message.Priority,
            Group = message.Group,
            Expires = message.Expires,
        };
        subscriber.Times.Add(Clock);
        subscriber.Messages.Add(copy);
        ScheduleInOrder(subscriber, copy, delay);
    }

    /// <summary>The subscribers that get copies from an operation, judged by the state before its transaction.</summary>
    private List<ModelQueue> ReachedBy(QueueOperation operation) =>
        _queues.Find(t => t.Number == operation.Queue.Value) is { } queue && IsNew(operation, queue) ? SubscribersOf(queue) : [];

    private static bool IsNew(QueueOperation operation, ModelQueue before) =>
        operation.Kind == OperationKind.Enqueue
        && !(operation.Key is { } key && before.Keys.Concat(before.OldKeys).Contains(Convert.ToHexString(key.Span)))
        && (before.Options.AcceptedMax == 0 || before.NextOffset < before.Options.AcceptedMax);

    /// <summary>Whether a subscriber lacks room for all that a transaction gives it. What the transaction removes there makes room.</summary>
    private bool IsFull(ModelQueue subscriber, IReadOnlyList<QueueOperation> operations)
    {
        var copies = operations.Where(one => ReachedBy(one).Contains(subscriber)).Select(one => NewMessage(subscriber, one)).ToList();
        var own = operations.Where(one => one.Queue.Value == subscriber.Number).ToList();
        var direct = own.Where(one => IsNew(one, subscriber)).Select(one => NewMessage(subscriber, one)).ToList();
        var kept = subscriber.Messages.FindAll(m =>
            !own.Exists(one => one.Kind is OperationKind.Ack or OperationKind.Drop && one.Token.Offset == m.Offset)
        );
        var added = (ulong)(copies.Count + direct.Count);
        var bytes = kept.Concat(copies).Concat(subscriber.Subscribers.Count == 0 ? direct : []).Sum(m => (long)m.Bytes);
        var overflows = (ulong)kept.Count + added > subscriber.MessagesMax || (ulong)bytes > subscriber.BytesMax;
        return (overflows && !subscriber.Options.DropsOldest)
            || copies.Exists(copy => copy.Bytes > subscriber.BytesMax)
            || (subscriber.Options.AcceptedMax > 0 && subscriber.NextOffset + added > subscriber.Options.AcceptedMax);
    }

    private QueueReply Redrive(QueueCommand command)
    {
        var (queue, source) = (_queues.Find(t => t.Number == command.Queue.Value), _queues.Find(t => t.Number == command.Source.Value));
        if (queue is null || source is null || queue == source)
        {
            return Status(queue is null || source is null ? QueueStatus.QueueUnknown : QueueStatus.Malformed);
        }

        var results = new List<OperationResult>();
        foreach (var offset in command.Offsets)
        {
            var letter = queue.Messages.Find(m => m.Offset == offset && m.Letter?.Queue == source.Name && m.State != MessageState.Leased);
            var isFull = results.Exists(result => result.Outcome == OperationOutcome.LimitReached);
            results.Add(
                letter is null ? new(OperationOutcome.Absent, 0)
                : isFull || !HasRoom(source, letter) ? new(OperationOutcome.LimitReached, 0)
                : new(OperationOutcome.Done, Move(queue, letter, source).Offset)
            );
        }

        return new QueueReply { Clock = Clock, Outcomes = results };
    }

    private QueueReply Discard(QueueCommand command)
    {
        if (_queues.Find(t => t.Number == (int)command.Queue.Value) is not { } queue)
        {
            return Status(QueueStatus.QueueUnknown);
        }

        var message = queue.Messages.Find(m => m.Offset == command.Offset);
        if (message is not null)
        {
            queue.Dropped++;
            Remove(queue, message);
        }

        return new QueueReply { Clock = Clock, Purged = message is null ? 0 : 1 };
    }

    private QueueReply Purge(QueueCommand command)
    {
        if (_queues.Find(t => t.Number == (int)command.Queue.Value) is not { } queue)
        {
            return Status(QueueStatus.QueueUnknown);
        }

        var purged = 0;
        for (; queue.Messages.Count > 0 && queue.Messages[0].Offset < command.Below; purged++)
        {
            queue.Dropped++;
            Remove(queue, queue.Messages[0]);
        }

        return new QueueReply { Clock = Clock, Purged = purged };
    }

    private QueueReply Transact(IReadOnlyList<QueueOperation> operations)
    {
        // Every operation uses the state before the transaction. No two operations may use the same message.
        var claimed = new HashSet<(QueueId, ulong)>();
        for (var i = 0; i < operations.Count; i++)
        {
            var status = Judge(operations[i], claimed);
            if (status != QueueStatus.Ok)
            {
                return Status(status, i);
            }
        }

        _queues.ForEach(t => (t.Grew, t.Moved) = (false, default));
        var before = _queues.ConvertAll(t => t.Copy());
        var keysBefore = Keys;
        var fullSubscribers = operations.SelectMany(ReachedBy).Where(t => IsFull(t, operations)).ToList();
        var touched = operations
            .SelectMany(operation => _queues.Where(t => t.Number == operation.Queue.Value).Concat(ReachedBy(operation)))
            .ToList();
        var results = operations.Select(operation => Perform(operation, keysBefore.Revision + 1)).ToList();
        var refused = results.FindIndex(result => result.Outcome == OperationOutcome.LimitReached);
        if (
            _level >= 5
            && refused >= 0
            && operations.Any(one => one.Kind is OperationKind.Ack or OperationKind.Expect or OperationKind.Put or OperationKind.Delete)
        )
        {
            (_queues, Keys) = (before, keysBefore);
            return Status(QueueStatus.QueueAcceptedFull, refused);
        }

        foreach (var (operation, result) in operations.Zip(results))
        {
            if (result.Outcome is OperationOutcome.Duplicate or OperationOutcome.LimitReached)
            {
                ChargeLeftOut(operation, before.Find(t => t.Number == (int)operation.Queue.Value)!);
            }
        }

        if (touched.Find(queue => fullSubscribers.Contains(queue) || queue.Room != QueueStatus.Ok) is { } full)
        {
            (_queues, Keys) = (before, keysBefore);
            return fullSubscribers.Contains(full) ? Status(QueueStatus.QueueMessagesFull, full.Number) : Status(full.Room);
        }

        return new QueueReply { Clock = Clock, Outcomes = results };
    }

    /// <summary>
    /// A skipped message still counts toward the limits if it was skipped only because of an earlier message in the same transaction.
    /// </summary>
    private void ChargeLeftOut(QueueOperation operation, ModelQueue before)
    {
        if (IsNew(operation, before))
        {
            var queue = _queues.Find(t => t.Number == before.Number)!;
            queue.Moved = (queue.Moved.Messages - 1, queue.Moved.Bytes - (int)NewMessage(queue, operation).Bytes);
        }
    }

    private QueueStatus Judge(QueueOperation operation, HashSet<(QueueId, ulong)> claimed)
    {
        if (operation.Kind is OperationKind.Expect or OperationKind.Put or OperationKind.Delete)
        {
            return operation.Kind == OperationKind.Expect && Keys.RevisionOf(ModelKeys.Text(operation.Key!.Value)) != operation.Revision
                ? QueueStatus.KeyChanged
                : QueueStatus.Ok;
        }

        var queue = _queues.Find(t => t.Number == (int)operation.Queue.Value);
        if (queue is null)
        {
            return QueueStatus.QueueUnknown;
        }

        if (operation.Kind == OperationKind.Enqueue)
        {
            return (operation.Key is null) == queue.Options.Dedupe ? QueueStatus.KeyMismatch
                : NewMessage(queue, operation).Bytes > queue.BytesMax ? QueueStatus.QueueBytesFull
                : QueueStatus.Ok;
        }

        var message = queue.Messages.Find(m => m.Offset == operation.Token.Offset);
        if (_level >= 10 && (operation.RetryAction != RetryAction.None || operation.Cancels))
        {
            var fits = operation.Cancels
                ? message is { Lease: 0 }
                : message is { State: MessageState.Delayed, Lease: > 0 } or { State: MessageState.Ready, LastError: not null };
            if (!fits)
            {
                return QueueStatus.NotDead;
            }

            return claimed.Add((operation.Queue, operation.Token.Offset)) ? QueueStatus.Ok : QueueStatus.Conflict;
        }

        var wantsDead = operation.Kind is OperationKind.Revive or OperationKind.Drop;
        if (wantsDead && message?.State != MessageState.Dead)
        {
            return QueueStatus.NotDead;
        }

        if (!wantsDead && !IsHeld(message, operation.Token))
        {
            return QueueStatus.LeaseLost;
        }

        var offset = message!.IsLent ? queue.LeaderOf(message.Group).Offset : message.Offset;
        return claimed.Add((operation.Queue, offset)) ? QueueStatus.Ok : QueueStatus.Conflict;
    }

    private OperationResult Perform(QueueOperation operation, ulong revision)
    {
        var key = ModelKeys.Text(operation.Key ?? default);
        switch (operation.Kind)
        {
            case OperationKind.Expect:
                return default;
            case OperationKind.Put:
                var time = operation.TimeToLiveMilliseconds;
                Keys = Keys.Put(key, operation.Payload.ToArray(), time == 0 ? 0 : Clock + time, revision);
                return new OperationResult(OperationOutcome.Done, revision);
            case OperationKind.Delete when !Keys.All.ContainsKey(key):
                return new OperationResult(OperationOutcome.Absent, 0);
            case OperationKind.Delete:
                Keys = Keys.Delete(key, revision);
                return new OperationResult(OperationOutcome.Done, revision);
        }

        var queue = _queues.Find(t => t.Number == (int)operation.Queue.Value)!;
        if (operation.Kind == OperationKind.Enqueue)
        {
            return Enqueue(queue, operation);
        }

        var message = queue.Messages.Find(m => m.Offset == operation.Token.Offset)!;
        var isReturn =
            operation is { Kind: OperationKind.Nack, GivesBack: true, Milliseconds: 0 } and ({ IsUnseen: true } or { KeepsPlace: true });
        if (isReturn && message.IsLent)
        {
            EndRun(queue, message, operation.IsUnseen);
            return default;
        }

        if (operation.Kind is OperationKind.Ack or OperationKind.Nack)
        {
            AckEarlier(queue, message);
        }

        if (operation.Kind == OperationKind.Nack)
        {
            EndRun(queue, message, isReturn && operation.IsUnseen);
        }

        switch (operation.Kind)
        {
            case OperationKind.Ack:
                queue.Acked++;
                Remove(queue, message);
                break;
            case OperationKind.Nack when _level >= 10 && operation is { IsUnseen: true, GivesBack: true, Milliseconds: 0 }:
                message.IsReturned = operation.KeepsPlace && !message.IsSuspect;
                message.Lease--;
                End(queue, message, 0, givesBack: true, "");
                break;
            case OperationKind.Nack when _level >= 9 && operation is { KeepsPlace: true, GivesBack: true, Milliseconds: 0 }:
                message.IsReturned = !message.IsSuspect;
                End(queue, message, 0, givesBack: true, "");
                break;
            case OperationKind.Nack:
                queue.Nacked++;
                if (_level >= 10 && message.IsSuspect && operation is { GivesBack: false } or { Milliseconds: > 0 })
                {
                    (message.IsSuspect, message.HasExpired, message.CohortMax) = (false, true, 1);
                }

                if (_level >= 9 && operation is { Error: not null } or { Milliseconds: > 0, GivesBack: false })
                {
                    message.LastError = operation.Error ?? "";
                }

                if (_level >= 10 && operation is { IsFinal: true, GivesBack: false })
                {
                    Kill(queue, message, operation.Error ?? "");
                    break;
                }

                End(queue, message, operation.Milliseconds, operation.GivesBack, operation.Error ?? "");
                break;
            case OperationKind.Extend:
                (message.IsLent ? queue.LeaderOf(message.Group) : message).At = Clock + operation.Milliseconds;
                break;
            case OperationKind.Revive when _level >= 10 && operation.RetryAction == RetryAction.GiveUp:
                message.IsReturned = false;
                Kill(queue, message, message.LastError ?? "");
                break;
            case OperationKind.Revive when _level >= 10 && operation.RetryAction == RetryAction.RunNow:
                message.IsReturned = !message.IsSuspect;
                Line(queue, message, 0);
                break;
            case OperationKind.Revive:
                (message.Attempts, message.Expires, message.IsSuspect) = (0, 0, false);
                message.HasExpired = false;
                message.Letter = message.Letter?.Queue == queue.Name ? null : message.Letter;
                ScheduleInOrder(queue, message, 0);
                break;
            default:
                queue.Dropped++;
                Remove(queue, message);
                break;
        }

        return default;
    }

    private OperationResult Enqueue(ModelQueue queue, QueueOperation operation)
    {
        var key = operation.Key is { } bytes ? Convert.ToHexString(bytes.Span) : null;
        if (key is not null && (queue.Keys.Contains(key) || queue.OldKeys.Contains(key)))
        {
            queue.Duplicates++;
            return new OperationResult(OperationOutcome.Duplicate, 0);
        }

        if (queue.Options.AcceptedMax > 0 && queue.NextOffset >= queue.Options.AcceptedMax)
        {
            queue.Refused++;
            return new OperationResult(OperationOutcome.LimitReached, 0);
        }

        queue.Keys.Add(key ?? "");
        var message = NewMessage(queue, operation);
        queue.NextOffset++;
        queue.Times.Add(Clock);
        if (queue.Subscribers.Count > 0)
        {
            queue.Acked++;
            SubscribersOf(queue).ForEach(subscriber => AddCopy(subscriber, message, DelayOf(operation)));
            return new OperationResult(OperationOutcome.Done, message.Offset);
        }

        queue.Messages.Add(message);
        queue.Grew = true;
        ScheduleInOrder(queue, message, DelayOf(operation));
        return new OperationResult(OperationOutcome.Done, message.Offset);
    }

    private sealed class ModelSession
    {
        public ulong LastUsed { get; set; }

        public Dictionary<ulong, QueueReply> Replies { get; private init; } = [];

        public ModelSession Copy() => new() { LastUsed = LastUsed, Replies = [with(Replies)] };
    }

    private void Due(ModelQueue queue, ModelMessage message)
    {
        switch (message.State)
        {
            case MessageState.Leased:
                queue.Expired++;
                EndRun(queue, message, hasExpired: true);
                var isExcused = IsExcused(message);
                if (message.IsSuspect)
                {
                    message.CohortMax = Math.Max(1, message.CohortMax / 2);
                }
                else if (message.Sharing != LeaseSharing.Unknown && (_level < 9 || message.HasExpired))
                {
                    message.IsSuspect = true;
                    message.CohortMax = _level >= 10 && message.Sharing != LeaseSharing.Batch ? ModelMessage.Unhalved : 1;
                }

                message.HasExpired |= message.Sharing != LeaseSharing.Unknown;
                End(queue, message, 0, isExcused, "the lease expired");
                break;
            case MessageState.Delayed when _level < 10 || message.Expires == 0 || message.Expires > message.At:
                Line(queue, message, 0);
                break;
            default:
                queue.Dropped++;
                Remove(queue, message);
                break;
        }
    }

    private ulong DelayOf(QueueOperation operation) =>
        !operation.IsScheduled ? operation.Milliseconds
        : operation.Milliseconds > Clock ? operation.Milliseconds - Clock
        : 0;

    private ModelMessage NewMessage(ModelQueue queue, QueueOperation operation) =>
        new()
        {
            Offset = queue.NextOffset,
            Payload = operation.Payload.ToArray(),
            Headers = operation.Headers.ToArray(),
            Priority = operation.Priority,
            Group = operation.Group,
            Expires = operation.TimeToLiveMilliseconds == 0 ? 0 : Clock + operation.TimeToLiveMilliseconds,
        };

    private void End(ModelQueue queue, ModelMessage message, ulong delay, bool givesBack, string error)
    {
        givesBack |= queue.IsPaused;
        message.Attempts -= givesBack ? 1u : 0;
        if (!givesBack && queue.Options.AttemptsMax > 0 && message.Attempts >= queue.Options.AttemptsMax)
        {
            Kill(queue, message, error);
        }
        else
        {
            Line(queue, message, delay);
        }
    }

    private void Kill(ModelQueue queue, ModelMessage message, string error)
    {
        (message.State, message.At) = (MessageState.Dead, 0);
        message.LastError = null;
        Bury(queue, message, error);
        Pass(queue, message.Group);
    }

    private void Bury(ModelQueue queue, ModelMessage message, string error)
    {
        var time = DateTimeOffset.FromUnixTimeMilliseconds((long)Clock);
        var letter = new DeadLetter(queue.Name, message.Offset, message.Attempts, error, time) { Group = message.Group };
        var other = _queues.Find(t => t.Name == queue.Options.DeadLetters && t != queue && !t.Options.Dedupe);
        if (
            other is not null
            && HasRoom(other, message)
            && (other.Options.AcceptedMax == 0 || other.NextOffset < other.Options.AcceptedMax)
        )
        {
            message = Move(queue, message, other);
        }
        else if (message.Letter is { } first)
        {
            letter = letter with { Queue = first.Queue, Offset = first.Offset };
        }

        message.Letter = _level > 1 ? letter : null;
    }

    private static bool HasRoom(ModelQueue queue, ModelMessage message) =>
        queue.Options.DropsOldest
            ? message.Bytes <= queue.BytesMax
            : (ulong)queue.Messages.Count < queue.MessagesMax && queue.Bytes + message.Bytes <= queue.BytesMax;

    private ModelMessage Move(ModelQueue queue, ModelMessage message, ModelQueue other)
    {
        var moved = new ModelMessage
        {
            Offset = other.NextOffset++,
            Payload = message.Payload,
            Headers = message.Headers,
            Priority = message.Priority,
            Group = message.Group,
        };
        other.Times.Add(Clock);
        other.Messages.Add(moved);
        ScheduleInOrder(other, moved, 0);
        Remove(queue, message);
        queue.Dropped++;
        other.Moved = (other.Moved.Messages + 1, other.Moved.Bytes + (long)message.Bytes);
        queue.Moved = (queue.Moved.Messages - 1, queue.Moved.Bytes - (long)message.Bytes);
        return moved;
    }

    private void Line(ModelQueue queue, ModelMessage message, ulong delay)
    {
        message.State = delay > 0 ? MessageState.Delayed : MessageState.Ready;
        message.At = delay > 0 ? Clock + delay : message.Expires;
        message.Order = delay > 0 ? 0 : queue.NextOrder++;
    }

    private void Remove(ModelQueue queue, ModelMessage message)
    {
        queue.Messages.Remove(message);
        if (message.Leads && queue.WaitingIn(message.Group) is [{ IsLent: true } next, ..])
        {
            (next.State, next.At, next.Order, next.IsLent) = (MessageState.Leased, message.At, 0, false);
            next.Sharing = LeaseSharing.Busy;
            next.Attempts++;
        }
        else if (message.Leads)
        {
            Pass(queue, message.Group);
        }
    }

    /// <summary>Only one message of a group is active (ready, delayed or leased) at a time.</summary>
    private void ScheduleInOrder(ModelQueue queue, ModelMessage message, ulong delay)
    {
        if (message.Group > 0 && queue.Messages.Exists(other => other != message && other.Group == message.Group && other.Leads))
        {
            (message.State, message.At, message.Order) = (MessageState.Waiting, message.Expires, queue.NextOrder++);
        }
        else
        {
            Line(queue, message, delay);
        }
    }

    private void Pass(ModelQueue queue, ulong group)
    {
        var waiting = queue.Messages.Where(message => message.Group == group && message.State == MessageState.Waiting);
        if (group > 0 && waiting.MinBy(message => message.Order) is { } next)
        {
            Line(queue, next, 0);
        }
    }
}
