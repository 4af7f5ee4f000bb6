using Wetware.Capnp;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Sessions;

namespace Wetware.Queue.Machine;

/// <summary>
/// Executes commands and writes their replies. A command that a client repeats within its command session is not executed again: it gets
/// its first reply.
/// </summary>
/// <remarks>
/// A session keeps one reply for each of 16 places, and a command's place is its sequence number modulo 16. Command 5 is applied at entry
/// 100, its reply is lost, and the client sends it again as entry 103. Place 5 has sequence 5, so the stored reply is repeated. If a late
/// copy arrives after command 21 has taken that place, it is refused as stale: its reply is gone, and executing it would apply it twice.
/// </remarks>
/// <param name="state">The queues and messages.</param>
/// <param name="sessions">The sessions and their replies.</param>
/// <param name="reply">Receives the reply.</param>
/// <param name="incoming">The message that contains the command.</param>
internal sealed class CommandHandler(QueueState state, SessionTable sessions, ReplyWriter reply, MessageReader incoming)
{
    private readonly TransactHandler _transact = new(state, reply, incoming, new Transaction(state));
    private readonly LeaseHandler _lease = new(state, reply);
    private readonly IdempotencyRecords _records = new(state);

    /// <inheritdoc cref="QueueMachine.UnsupportedLevel"/>
    public int UnsupportedLevel { get; private set; }

    private BatchHandler Batches => field ??= new(state, reply, incoming, _transact, _lease, _records);

    /// <summary>Executes a command, or repeats the reply if the session has sent the command before.</summary>
    /// <param name="command">The command.</param>
    /// <param name="isAwaited">Whether anyone reads the reply. If nobody does, the reply to a lease command may omit the payloads.</param>
    public void Execute(scoped in CommandReader command, bool isAwaited)
    {
        if (command.Session == 0)
        {
            DispatchOnce(command);
            return;
        }

        if (sessions.Find(command.Session) is not { } session)
        {
            Refuse(QueueStatus.SessionUnknown);
            return;
        }

        if (command.Sequence == 0)
        {
            Refuse(QueueStatus.Malformed);
            return;
        }

        sessions.Use(session, state.Clock);
        var place = (int)(command.Sequence % QueueLimits.SessionWindow);
        if (session.Sequences[place] == command.Sequence)
        {
            Repeat(command, sessions.Reply(session, place));
        }
        else if (session.Sequences[place] > command.Sequence)
        {
            Refuse(QueueStatus.SessionStale);
        }
        else
        {
            DispatchOnce(command);
            if (command.Kind != CommandKind.CloseSession)
            {
                sessions.Keep(session, command.Sequence, reply.Bytes);
            }

            if (_lease.AddPayloads(isAwaited) && command.IsBatch)
            {
                Batches.Reply(hasLease: true);
            }
        }
    }

    /// <summary>Replies with a status other than Ok: the command changed nothing.</summary>
    public void Refuse(QueueStatus status) => reply.Status(status, 0, state.Clock);

    /// <summary>
    /// Repeats a stored reply, unless it is too large for this kind of command. Nodes budget memory by the kind, so a small command that
    /// reuses a lease's sequence number must not receive the lease's large reply.
    /// </summary>
    private void Repeat(scoped in CommandReader command, ReadOnlySpan<byte> stored)
    {
        const int SmallBytes = 4096;
        const int OutcomeBytes = 32;
        if (command.IsBatch && Batches.TryRepeatLease(command, stored))
        {
            return;
        }

        var isRedrive = command.Kind == CommandKind.Redrive && state.IsBounded;
        var operations = isRedrive ? QueueLimits.RedriveCountMax : command.CountOperations(hasRuns: command.IsBatch);
        if (command.Kind == CommandKind.Lease)
        {
            _lease.Repeat(command.LeaseQueue, stored);
        }
        else if (stored.Length <= SmallBytes + (operations * OutcomeBytes))
        {
            reply.Repeat(stored);
        }
        else
        {
            Refuse(QueueStatus.Malformed);
        }
    }

    private void DispatchOnce(scoped in CommandReader command)
    {
        if (command.IsBatch)
        {
            Batches.Execute(command);
        }
        else if (command.Idempotency is not { } key)
        {
            Dispatch(command);
        }
        else if (_records.Check(command, key) is not QueueStatus.Ok and var status)
        {
            Refuse(status);
        }
        else
        {
            Dispatch(command);
            _records.Keep(command.Kind, key, reply.Bytes);
        }
    }

    private void Dispatch(scoped in CommandReader command)
    {
        switch (command.Kind)
        {
            case CommandKind.Tick:
            case CommandKind.SetDate when ClockChanges.IsAllowed(state, command):
                reply.Status(QueueStatus.Ok, 0, state.Clock);
                break;
            case CommandKind.OpenSession:
                OpenSession(command.Session, command.Sequence, command.Account);
                break;
            case CommandKind.CloseSession:
                var closed = sessions.Close(command.Session);
                reply.Status(closed ? QueueStatus.Ok : QueueStatus.SessionUnknown, 0, state.Clock);
                break;
            case CommandKind.CreateQueue:
                var options = RetentionCodec.AtLevel(command.Options, state.Level);
                CreateQueue(command.Name, options, command.Account, command.Raw.CreateQueue.IsProvisional);
                break;
            case CommandKind.Transact:
                _transact.Transact(command.Operations, command.Account);
                break;
            case CommandKind.Lease:
                _lease.Lease(command);
                break;
            case CommandKind.Purge:
                Purge(command.PurgeQueue, command.PurgeBelow);
                break;
            case CommandKind.Discard when state.Level >= FeatureLevel.DamageTolerance:
                Discard(command.DiscardQueue, command.ReadDiscarded(state.Level));
                break;
            case CommandKind.Pause when state.Level >= FeatureLevel.Pauses:
                reply.Status(Pause(new(command.Raw.Pause.Queue), command.Raw.Pause.IsPaused), 0, state.Clock);
                break;
            case CommandKind.Subscribe when state.Level >= FeatureLevel.Subscribers:
                new SubscriptionHandler(state, reply).Subscribe(command.Raw);
                break;
            case CommandKind.PassOn when state.Level >= FeatureLevel.Subscribers:
                new SubscriptionHandler(state, reply).PassOn(new(command.Raw.PassOn));
                break;
            case CommandKind.Declare when state.Level >= FeatureLevel.QueueUses:
                reply.Status(UseRules.Declare(state, command.Raw, out var rival), (int)rival, state.Clock);
                break;
            case CommandKind.UpdateQueue when state.Level >= FeatureLevel.QueueUpdates:
                reply.Status(UpdateQueue(command.Raw), 0, state.Clock);
                break;
            case CommandKind.Redrive when state.Level >= FeatureLevel.DeadLetterRecords:
                new RedriveHandler(state, reply).Execute(command.Raw);
                break;
            case CommandKind.DeleteQueue:
                DeleteQueue(command.DeletedQueue);
                break;
            case CommandKind.Transfer:
                new TransferHandler(state, reply).Execute(command.Raw);
                break;
            case CommandKind.RaiseLevel when command.Account == 0:
                RaiseLevel(command.Level);
                break;
            default:
                Refuse(QueueStatus.Malformed);
                break;
        }
    }

    private void RaiseLevel(int level)
    {
        if (level > ClusterLevel.Max)
        {
            UnsupportedLevel = level;
            Refuse(QueueStatus.LevelUnsupported);
            return;
        }

        state.RaiseLevel(level);
        reply.Status(QueueStatus.Ok, 0, state.Clock);
    }

    private void OpenSession(ulong within, ulong secret, uint account)
    {
        // This command must not itself belong to a session. Opening one can end the session that was idle longest, which could be its own.
        if (within != 0)
        {
            Refuse(QueueStatus.Malformed);
            return;
        }

        reply.Session(sessions.Open(state.Clock, secret, account).Id, state.Clock);
    }

    private void CreateQueue(ReadOnlySpan<byte> name, in QueueOptions options, uint account, bool isProvisional)
    {
        if (name.Length is 0 or > QueueLimits.QueueNameBytesMax || !System.Text.Unicode.Utf8.IsValid(name) || !AreValid(options, account))
        {
            Refuse(QueueStatus.Malformed);
        }
        else if (state.Queues.Find(name) is { } queue)
        {
            if (queue.Options == options && queue.IsServing)
            {
                reply.Queue((uint)queue.Number, state.Clock);
            }
            else
            {
                Refuse(queue.IsServing ? QueueStatus.QueueDiffers : QueueStatus.QueueMoving);
            }
        }
        else if (state.Keys.Find([.. QueueLimits.HomeKeys, .. name]).Exists)
        {
            Refuse(QueueStatus.QueueElsewhere);
        }
        else if (state.Queues.All.Count >= QueueLimits.QueuesMax - PlacesKeptFrom(name))
        {
            Refuse(QueueStatus.QueuesFull);
        }
        else if (account != 0 && state.Queues.CountOf(account) >= QueueLimits.AccountQueuesMax)
        {
            Refuse(QueueStatus.AccountFull);
        }
        else if (UseRules.AreDefeated(state, queue: null, options))
        {
            Refuse(QueueStatus.QueueHasSubscribers);
        }
        else
        {
            var added = state.AddQueue(state.Queues.NextNumber(), name, options, account);
            if (state.Level >= FeatureLevel.QueueUses && added.IsOfClients)
            {
                added.Uses = new() { Since = state.Clock, Traits = isProvisional ? QueueTraits.Provisional : QueueTraits.None };
            }

            reply.Queue((uint)added.Number, state.Clock);
        }
    }

    /// <summary>
    /// How many of the allowed queues stay reserved for the policy and revocation queues. So operators can still lock out a client that has
    /// created all the others.
    /// </summary>
    private int PlacesKeptFrom(ReadOnlySpan<byte> name) => PlaceKept("ww/policy"u8, name) + PlaceKept("ww/revocations"u8, name);

    private int PlaceKept(ReadOnlySpan<byte> kept, ReadOnlySpan<byte> name) =>
        name.SequenceEqual(kept) || state.Queues.Find(kept) is not null ? 0 : 1;

    private static bool AreValid(in QueueOptions options, uint account) =>
        options.RetentionMilliseconds <= QueueLimits.TimeToLiveMillisecondsMax
        && options.DedupeMilliseconds <= QueueLimits.TimeToLiveMillisecondsMax
        && (options.Lanes is null || (account == 0 && options is { Dedupe: true, DedupeMilliseconds: 0, AttemptsMax: 0 }))
        && (!options.IsPacked || (account == 0 && options is { BytesMax: 0, MessagesMax: 0, RetentionMilliseconds: 0 }))
        && (options.IsPacked ? options.Dedupe == options.Lanes.HasValue : !options.IsCompressed)
        && (options.Dedupe || options.DedupeMilliseconds == 0)
        && (!options.HasLeaseLimits || options is { Lanes: null, IsPacked: false, HasPeriodWithoutRate: false })
        && System.Text.Encoding.UTF8.GetByteCount(options.DeadLetters) <= QueueLimits.QueueNameBytesMax
        && (!options.DropsOldest || options.MessagesMax > 0 || options.BytesMax > 0);

    private QueueStatus UpdateQueue(Protocol.Queues.Generated.Command.Reader command)
    {
        QueueId id;
        QueueOptions expected;
        QueueOptions options;
        bool knowsLimits;
        try
        {
            var wire = command.UpdateQueue;
            (id, expected, options) = (
                new(wire.Queue),
                OptionsCodec.Read(wire.Expected, state.Level),
                OptionsCodec.Read(wire.Options, state.Level)
            );
            knowsLimits = wire.KnowsLeaseLimits;
        }
        catch (DecodeException)
        {
            return QueueStatus.Malformed;
        }

        if (state.Queues.Find(id) is not { } queue)
        {
            return state.Queues.WhyAbsent(id);
        }

        // A client of an earlier release cannot see the limits on leases. It must neither remove them, nor fail to match them for ever.
        if (!knowsLimits)
        {
            expected = expected.WithLeaseLimitsOf(queue.Options);
            options = options.WithLeaseLimitsOf(queue.Options);
        }

        if (queue.Options != expected)
        {
            return QueueStatus.QueueDiffers;
        }

        var isPlain = queue is { Lanes: null, Backlog: null } && options is { Lanes: null, IsPacked: false };
        var canGetKeys = options.Dedupe && queue.Uses.Has(QueueTraits.Provisional);
        if (!isPlain || (options.Dedupe != expected.Dedupe && !canGetKeys) || !AreValid(options, queue.Account))
        {
            return QueueStatus.Malformed;
        }

        if (UseRules.AreDefeated(state, queue, options))
        {
            return QueueStatus.QueueHasSubscribers;
        }

        state.SetOptions(queue, options);
        if (options.DedupeMilliseconds != expected.DedupeMilliseconds)
        {
            // The existing dedupe keys get the new window, counted from now.
            queue.Keys!.RestoreSince(options.DedupeMilliseconds == 0 ? 0 : state.Clock);
        }

        return QueueStatus.Ok;
    }

    private void Purge(QueueId id, ulong below)
    {
        if (state.Queues.Find(id) is { } queue)
        {
            reply.Purged((uint)state.Lifecycle.Purge(queue, below, QueueLimits.PurgeCountMax), state.Clock);
        }
        else
        {
            Refuse(state.Queues.WhyAbsent(id));
        }
    }

    private QueueStatus Pause(QueueId id, bool isPaused)
    {
        if (state.Queues.Find(id) is not { } queue)
        {
            return state.Queues.WhyAbsent(id);
        }

        if (!queue.IsOfClients)
        {
            return QueueStatus.Malformed;
        }

        if (isPaused && queue.IsSource)
        {
            return QueueStatus.QueueHasSubscribers;
        }

        queue.IsPaused = isPaused;
        state.Dirty.Add(queue);
        return QueueStatus.Ok;
    }

    private void Discard(QueueId id, ulong[]? offsets)
    {
        if (offsets is null)
        {
            Refuse(QueueStatus.Malformed);
            return;
        }

        if (state.Queues.Find(id) is not { } queue)
        {
            Refuse(state.Queues.WhyAbsent(id));
            return;
        }

        var removed = 0U;
        foreach (var offset in offsets)
        {
            if (queue.Index.Find(offset) is not 0 and var slot)
            {
                state.Lifecycle.Discard(queue, slot);
                removed++;
            }
        }

        reply.Purged(removed, state.Clock);
    }

    private void DeleteQueue(QueueId id)
    {
        if (state.Queues.Find(id) is not { } queue)
        {
            Refuse(state.Queues.WhyAbsent(id));
        }
        else if (queue.Live + (ulong)(queue.Backlog?.Blocks.Count ?? 0) > QueueLimits.PurgeCountMax)
        {
            Refuse(QueueStatus.QueueNotEmpty);
        }
        else
        {
            state.Lifecycle.Purge(queue, queue.Accepted, QueueLimits.PurgeCountMax);
            SubscriptionHandler.EndAllInto(state, queue);
            state.RemoveQueue(queue);
            reply.Status(QueueStatus.Ok, 0, state.Clock);
        }
    }
}
