using System.Buffers;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Machine;
using Wetware.Queue.Repair;
using Wetware.Queue.Sessions;
using Wetware.Queue.Snapshots;
using Wetware.Queue.Storage;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue;

/// <summary>
/// The replicated state machine of the queues. Replicas that apply the same commands in the same order return the same replies and have the
/// same <see cref="Digest"/>. Every input has a reply, also malformed bytes. The machine's clock is the latest time of any command, which
/// the leader stamps. Deadlines, delays and sessions depend on this clock. Not safe for concurrent use.
/// </summary>
/// <remarks>
/// Invariants, between commands: each message is in exactly one state, and its queue counts it there. Each timer belongs to a queue in
/// service. The digest covers the current state, and does not depend on what a replica has in memory or on disk.
/// <see cref="CheckInvariants"/> checks this.
/// </remarks>
internal sealed class QueueMachine : IDisposable
{
    private readonly ReplyWriter _reply = new();
    private readonly QueryHandler _queries = new();
    private readonly QueryReads _reads = new();
    private readonly PrefetchBuffer _prefetched;

    // Replicas of all releases must refuse the same commands.
    private readonly MessageReader _incoming = new(new() { CountsRepeatedReads = true });
    private readonly byte[] _small = new byte[4096];
    private byte[]? _large;
    private readonly PayloadOptions _payloads;
    private QueueState _state;
    private SessionTable _sessions;
    private CommandHandler _commands;

    /// <summary>Makes an empty machine whose payloads are in memory.</summary>
    public QueueMachine()
        : this(PayloadOptions.InMemory) { }

    /// <summary>Makes an empty machine.</summary>
    /// <param name="payloads">Where it stores the payloads of its messages.</param>
    public QueueMachine(PayloadOptions payloads)
    {
        Limits.Check();
        ArgumentNullException.ThrowIfNull(payloads);
        _prefetched = new(payloads.PrefetchBytes);
        _payloads = payloads with { Queries = _reads, Prefetched = _prefetched };
        _state = new QueueState(_payloads);
        _sessions = NewSessions(_state);
        _commands = new CommandHandler(_state, _sessions, _reply, _incoming);
        Repair = new PayloadRepair(_state);
    }

    /// <summary>Finds and repairs damaged payloads. <see cref="Restore"/> replaces it.</summary>
    public PayloadRepair Repair { get; private set; }

    /// <summary>The log index of the last applied command.</summary>
    public LogIndex Applied { get; private set; }

    /// <summary>The replicated clock in Unix milliseconds.</summary>
    public ulong Clock => _state.Clock;

    /// <inheritdoc cref="QueueState.Work"/>
    internal long Work => _state.Work;

    /// <inheritdoc cref="ClockState"/>
    internal ClockState Dates => _state.Dates;

    /// <summary>The <see cref="Protocol.ClusterLevel"/> of the state. An empty machine has level 1.</summary>
    public int Level => _state.Level;

    /// <summary>
    /// A cluster level that a command has requested and that this release does not support; 0 if there is none. Replicas that support the
    /// level diverge from this replica at that command, so this replica must stop.
    /// </summary>
    public int UnsupportedLevel => _commands.UnsupportedLevel;

    /// <summary>A hash of the replicated state. Each command updates it, so reading it is free.</summary>
    public ulong Digest => StateHash.Mix(_state.Digest, _sessions.Digest);

    /// <summary>
    /// Whether <see cref="Digest"/> can be compared with that of other replicas. It cannot while a command session stores a reply, made at
    /// cluster level 1, in which this replica replaced a damaged payload by zeros. Such a reply changes nothing else, and later replies of
    /// the session replace it.
    /// </summary>
    public bool IsDigestComparable => _sessions.IncompleteReplies == 0;

    /// <summary>About how many bytes a snapshot of the state takes.</summary>
    public long SnapshotBytes => QueueSnapshot.Measure(_state, _sessions);

    /// <summary>
    /// The part of <see cref="SnapshotBytes"/> that is in files already, so that a snapshot written to an <see cref="IPartWriter"/> refers
    /// to those files and does not write these bytes again.
    /// </summary>
    /// <remarks>
    /// Keys in existing parts (files that snapshots share) are not counted, so that disk space stays reserved for rewriting them all: a
    /// thousand deletions can outdate a gibibyte of parts. New key parts of a snapshot in progress are counted, because they have already
    /// used their reserved space.
    /// </remarks>
    public long SharedBytes =>
        (_state.Payloads.IsLarge ? _state.Payloads.BytesStored + (_state.Messages.Parts.Count * SavedMessageFormat.BytesUsual) : 0)
        + Math.Min(_state.KeyParts.WrittenBytes, QueueSnapshot.Measure(_state.Keys));

    /// <summary>
    /// Bytes of memory that the machine uses for messages, keys and replies, including free blocks. A machine that is restored from a
    /// snapshot uses only what its state needs.
    /// </summary>
    public long BytesHeld =>
        _state.Payloads.BytesHeld
        + _state.Cold.BytesHeld
        + _state.IndexBytes
        + _state.Letters.Pager.CachedBytes
        + _state.Dirty.PackedBytes
        + _state.Keys.BytesHeld
        + _sessions.BytesHeld
        + _state.Payloads.SpareBytes;

    /// <inheritdoc cref="Queue.DiskUse"/>
    internal DiskUse DiskUse =>
        _state.Payloads is { IsLarge: true } large
            ? new(large.UnwrittenBytes, large.GarbageBytes, _state.Cold.GarbageBytes, large.CopiedBytes)
            : new(0, 0, _state.Cold.GarbageBytes, _state.Payloads.CopiedBytes);

    /// <summary>Bytes of the replies that command sessions keep.</summary>
    public long ReplyBytes => _sessions.Bytes;

    /// <summary>
    /// About how many bytes of memory the keys, the dedupe keys and the index of messages need. Payloads, the cache of keys and what is on
    /// disk are not counted.
    /// </summary>
    public long BytesNeeded => _state.Keys.BytesNeeded + _state.IndexBytes;

    /// <summary>
    /// About how many bytes of memory lanes (rate-limited sub-queues) and packed queues (which store many small messages together in
    /// blocks) need, in addition to <see cref="BytesNeeded"/>.
    /// </summary>
    public long PackedBytes => _state.Dirty.PackedBytes;

    /// <summary>The queues that the last command changed. Valid until the next command.</summary>
    public IReadOnlyList<QueueId> Changed => _state.Dirty.Sealed;

    /// <summary>The number of keys in the key-value store, which excludes dedupe keys. Any thread can read it.</summary>
    public int KeyCount => _state.Keys.Count;

    /// <inheritdoc cref="StateLimits.Fullest"/>
    internal Protocol.Health.LimitUse FullestLimit => StateLimits.Fullest(_state);

    /// <inheritdoc cref="Messages.UnloggedDeaths"/>
    internal Messages.UnloggedDeaths UnloggedDeaths
    {
        get => _state.Letters.Unlogged;
        set => _state.Letters.Unlogged = value;
    }

    /// <summary>The highest number that a queue has had. Later queues get higher ones.</summary>
    public QueueId LastQueue => new((uint)_state.Queues.LastNumber);

    /// <summary>The revision of the last change of any key.</summary>
    public ulong Revision => _state.Keys.Revision;

    /// <summary>
    /// When the next lease, delay or wait for a rate limit ends, or the next message or key expires, in Unix milliseconds; 0 if there is
    /// none. It takes effect with the first command at or after this time. From cluster level 2 on, a command does a limited amount of this
    /// work. While some is overdue, this time is not after <see cref="Clock"/>, and each <see cref="QueueCommand.Tick"/> does more.
    /// </summary>
    public ulong NextDue => Retention.NextDue(_state);

    /// <inheritdoc cref="Keys.KeyTable.Changes"/>
    internal Keys.ChangeLog KeyChanges => _state.Keys.Changes;

    /// <summary>Returns the machine's pooled memory, and deletes its files unless a capture needs them.</summary>
    public void Dispose()
    {
        _state.Dispose();
        _reply.Dispose();
        _queries.Dispose();
        _incoming.Dispose();
    }

    /// <summary>Applies a command.</summary>
    /// <param name="index">The log index of the command, greater than that of the previous command.</param>
    /// <param name="time">
    /// When the leader received the command, in Unix milliseconds. An earlier time than the clock's leaves the clock unchanged.
    /// </param>
    /// <param name="command">The encoded command. The machine does not keep it.</param>
    /// <param name="reply">Receives the encoded reply, at most <see cref="QueueLimits.ReplyBytesMax"/> bytes.</param>
    public void Apply(LogIndex index, ulong time, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        ArgumentNullException.ThrowIfNull(reply);
        Apply(new CommittedCommand(index, time, Copy(command)), reply);
    }

    /// <summary>Applies a command without copying it.</summary>
    internal void Apply(in CommittedCommand command, IBufferWriter<byte> reply)
    {
        Invariant.Check(command.Index > Applied);
        Applied = command.Index;
        _state.Payloads.Applying = command;
        if (TryOpen(command.Bytes, out var reader) && command.Time <= QueueLimits.TimeMillisecondsMax)
        {
            if (ClockChanges.IsAllowed(_state, reader))
            {
                ClockChanges.SetDate(_state, command.Time, reader);
            }

            var step = TimerProcessor.Advance(_state, command.Time, isTick: reader.Kind == CommandKind.Tick);
            _sessions.Expire(_state.Clock);
            Retention.ForgetKeys(_state);
            _commands.Execute(reader, command.IsAwaited);
            if (_state.Queues.Retaining.Count > 0)
            {
                // Each operation of a transaction lets retention remove one more message. So a queue that drops its oldest messages keeps
                // up with its publishers.
                Retention.Run(_state, step + reader.CountOperations(_state.HasRuns));
            }
        }
        else
        {
            _commands.Refuse(QueueStatus.Malformed);
        }

        _state.Payloads.Applying = default;
        Close();
        _state.Seal();
        Compaction.Run(_state);
        _state.CompactIndexes();
        _prefetched.EndCommand();
        Invariant.Check(_reply.Bytes.Length <= QueueLimits.ReplyBytesMax);
        reply.Write(_reply.Bytes);
    }

    /// <summary>
    /// Returns the disk reads that the next command is likely to need. The caller performs them and calls again, until none are returned.
    /// This is optional: the caller can apply the command at any time, with the same result.
    /// </summary>
    internal ColdRead[] Prefetch(in CommittedCommand command)
    {
        if (!_prefetched.IsActive)
        {
            return [];
        }

        Prefetcher.CompactEarly(_state);
        try
        {
            _incoming.Open(command.Bytes);
            var reader = CommandReader.Read(_incoming, _state.Level);
            Prefetcher.RequestMessages(_state, reader, command.IsAwaited);
            if (_prefetched.WantsBlocks)
            {
                _state.Keys.Warmer.Warm(reader.Operations);
                _incoming.ResetBudget();
                Prefetcher.RequestKeys(_state, command.Time, reader);
            }
        }
        catch (Exception failure) when (failure is DecodeException or IOException)
        {
            // Errors of a prefetch are ignored. If the command needs those bytes, it meets the same error when it is applied.
        }
        finally
        {
            Close();
        }

        return _prefetched.TakeMissing();
    }

    /// <summary>Executes a query on the current state, without changing it.</summary>
    /// <param name="query">The encoded query. The machine does not keep it.</param>
    /// <param name="answer">Receives the encoded answer.</param>
    /// <exception cref="DamagedPayloadException">The answer needs a damaged payload. Nothing was written.</exception>
    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer)
    {
        ArgumentNullException.ThrowIfNull(answer);
        try
        {
            Open(Copy(query));
            _queries.Answer(_state, _incoming.GetRoot<Wire.Query.Reader>(), answer);
        }
        catch (DecodeException)
        {
            _queries.Refuse(_state, QueueStatus.Malformed, answer);
        }
        catch (DamagedRecordException damage) when (damage.Record.Queue != ColdStore.Queue)
        {
            throw new DamagedPayloadException(Repair.Describe(damage.Record));
        }
        finally
        {
            Close();
        }
    }

    /// <summary>
    /// Like <see cref="Query"/>, but never waits for the disk. If the query needs bytes that are not in memory, it writes no answer and
    /// returns the disk read, which the caller performs before it tries again.
    /// </summary>
    /// <param name="query">The encoded query.</param>
    /// <param name="answer">Receives the encoded answer.</param>
    /// <param name="fetched">The reads that earlier attempts returned, now completed; null to wait for the disk after all.</param>
    internal ColdRead? TryQuery(ReadOnlySpan<byte> query, IBufferWriter<byte> answer, List<ColdRead>? fetched)
    {
        _reads.Fetched = fetched;
        try
        {
            Query(query, answer);
            return null;
        }
        catch (ColdReadException miss)
        {
            return miss.Read;
        }
        finally
        {
            _reads.Fetched = null;
        }
    }

    /// <summary>Finds a queue by its name. Returns <see cref="QueueId.None"/> if there is none.</summary>
    public QueueId Find(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return new QueueId((uint)(_state.Queues.Find(System.Text.Encoding.UTF8.GetBytes(name))?.Number ?? 0));
    }

    /// <summary>The name of a queue in UTF-8; empty if it does not exist.</summary>
    public ReadOnlySpan<byte> NameOf(QueueId queue) => _state.Queues.Find(queue)?.Name;

    /// <summary>The revision of the last change of a key; 0 if it does not exist.</summary>
    public ulong RevisionOf(ReadOnlySpan<byte> key) => _state.Keys.Find(key, _state.Clock).Revision;

    /// <summary>
    /// Whether a watcher would get an answer: a key with the prefix has changed at or after a revision, or the history no longer reaches
    /// back that far.
    /// </summary>
    /// <param name="prefix">The start of the keys.</param>
    /// <param name="from">The first revision.</param>
    public bool HasChanges(ReadOnlySpan<byte> prefix, ulong from)
    {
        var log = _state.Keys.Changes;
        if (from <= log.Forgotten)
        {
            return true;
        }

        for (var index = log.Find(from); log.At(index) is { } change; index++)
        {
            if (log.Matches(change, prefix))
            {
                return true;
            }
        }

        return false;
    }

    /// <inheritdoc cref="QueueState.IsQueued"/>
    internal bool? IsQueued(ReadOnlySpan<byte> prefix, ulong token, int ahead) => _state.IsQueued(prefix, token, ahead);

    /// <summary>How often a new message of a queue is stored: once, or once for each subscriber.</summary>
    internal int CopiesOf(QueueId queue) => Math.Max(1, _state.Queues.Find(queue)?.Subscribers.Length ?? 0);

    /// <summary>Whether a queue has messages that its leader must pass on to its subscribers.</summary>
    internal bool HasBacklog(QueueId queue) => _state.Queues.Find(queue) is { IsSource: true } source && source.Ready + source.Delayed > 0;

    /// <summary>Whether a queue holds a dead letter that its own queue could never take as a message.</summary>
    internal bool HasUndeliverable(QueueId queue) =>
        _state.Queues.Find(queue) is { UndeliverableBytes: > 0 } or { UndeliverableLetters: > 0 };

    /// <summary>
    /// Whether copying a message of a queue for its subscribers can count as a move. Either there is one copy, or the consumers of the
    /// subscribers have taken all that they had, and so wait for the copies in order to free room.
    /// </summary>
    internal bool CanMoveToSubscribers(QueueId queue) =>
        _state.Queues.Find(queue) is not { Subscribers.Length: > 1 } source
        || Array.TrueForAll(source.Subscribers, subscription => subscription.InletIn(_state.Queues) is null or { Ready: 0 });

    /// <summary>An upper bound for the bytes that <see cref="QueueCommand.PassOn"/> would copy; 0 if the index cannot be read.</summary>
    internal long BytesToPass(QueueId queue)
    {
        try
        {
            return _state.Queues.Find(queue) is { } source ? SubscriptionHandler.BytesToPass(_state, source) : 0;
        }
        catch (IOException)
        {
            return 0;
        }
    }

    /// <summary>The bytes of a message's payload and headers; 0 if it does not exist, or its index cannot be read.</summary>
    internal int BytesOf(QueueId queue, ulong offset)
    {
        try
        {
            return _state.Queues.Find(queue)?.Index.Find(offset) is { } slot and not 0 ? _state.Messages.Read(slot).Payload.Length : 0;
        }
        catch (IOException)
        {
            return 0;
        }
    }

    /// <summary>Whether a failure of a leased message would move it to a dead-letter queue; false if its index cannot be read.</summary>
    internal bool WouldMove(QueueId id, ulong offset, bool isFinal)
    {
        try
        {
            return _state.Queues.Find(id) is { DeadLetters.Length: > 0 } queue
                && queue.Index.Find(offset) is not 0 and var slot
                && (isFinal || _state.Lifecycle.IsLastAttempt(queue, slot));
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>The number of messages that are leased or delayed. It looks at each queue, and allocates nothing.</summary>
    internal long CountLeasedOrDelayed()
    {
        var count = 0UL;
        for (var i = 0; i < _state.Queues.All.Count; i++)
        {
            count += _state.Queues.All[i].Leased + _state.Queues.All[i].Delayed;
        }

        return (long)count;
    }

    /// <summary>The counts of a queue, or null if the queue does not exist.</summary>
    public QueueStats? Stats(QueueId queue) => _state.Queues.Find(queue)?.Stats;

    /// <summary>The number of messages that a consumer can get now, or null if the queue does not exist.</summary>
    internal ulong? CountLeasable(QueueId queue) => _state.Queues.Find(queue)?.Leasable(Clock);

    /// <summary>
    /// Whether the lane (rate-limited sub-queue) that is served next has no leased message. True for a queue without lanes.
    /// </summary>
    public bool HasIdleLane(QueueId queue) => _state.Queues.Find(queue)?.Lanes?.HasIdle != false;

    /// <summary>
    /// Whether a queue was deleted, or a split has taken it to another Raft group. A queue that a lagging replica does not know yet has not
    /// left.
    /// </summary>
    public bool HasLeft(QueueId queue) =>
        _state.Queues.FindAny(queue) is { } known ? known.Phase == QueuePhase.Leaving : queue.Value <= _state.Queues.LastNumber;

    /// <summary>The memory and disk space that a queue uses on this replica; null if the queue is not in service here.</summary>
    public QueueUsage? UsageOf(QueueId queue) => _state.Queues.Find(queue) is { } found ? QueueUsage.Of(_state, found) : null;

    /// <summary>
    /// Removes the damaged messages and keys. Use it only on the last copy of a state, because the result differs from other replicas.
    /// </summary>
    /// <param name="replay">Applies the rest of the log to this machine.</param>
    /// <param name="lostKeys">Receives the removed keys.</param>
    /// <returns>How many messages were removed from which queue.</returns>
    /// <exception cref="IOException">The rest of the log needs a damaged block of a packed queue.</exception>
    public IReadOnlyDictionary<string, ulong> DropDamaged(Action replay, ICollection<string> lostKeys)
    {
        ArgumentNullException.ThrowIfNull(replay);
        ArgumentNullException.ThrowIfNull(lostKeys);

        // The log is replayed before anything is removed, because its commands would have other effects without the damaged messages.
        replay();
        return Salvage.Run(_state, Repair, lostKeys);
    }

    /// <summary>
    /// Empties the packed queues with a damaged block that a command could read, so that the rest of the log can be applied. The result
    /// differs from other replicas.
    /// </summary>
    /// <param name="keepsMissing">Whether to keep the blocks in a missing file, which may come back.</param>
    /// <returns>How many messages were removed from which queue.</returns>
    public IReadOnlyDictionary<string, ulong> DropDamagedBlocks(bool keepsMissing) => Salvage.DropBlocks(_state, Repair, keepsMissing);

    /// <summary>
    /// Makes later changes of keys get revisions above <c>revision</c>, and makes existing watchers start over. Use it only on the first
    /// replica of a new cluster, because the result differs from other replicas.
    /// </summary>
    public void SkipRevisions(ulong revision)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(revision, Revision);
        _state.Keys.RestoreRevision(revision);
    }

    /// <summary>Skips the next <c>count</c> queue numbers. Use it only on the first replica of a recovered group.</summary>
    internal void SkipQueueNumbers(int count) => _state.Queues.RestoreLastNumber(_state.Queues.LastNumber + count);

    /// <summary>Skips the next <c>count</c> offsets of a queue. Use it only on the first replica of a recovered group.</summary>
    internal void SkipOffsets(QueueId id, ulong count)
    {
        var queue = _state.Queues.Find(id)!;
        queue.NextOffset += count;
        queue.Dropped += count;
        _state.Dirty.Add(queue);
        _state.Seal();
    }

    /// <inheritdoc cref="RecoveryMarks.MarkQueues"/>
    internal void MarkRecovery() => RecoveryMarks.MarkQueues(_state);

    /// <inheritdoc cref="RecoveryMarks.FenceReaders"/>
    internal void FenceReaders() => RecoveryMarks.FenceReaders(_state);

    /// <summary>
    /// Empties the packed queues to free their memory. Queries then see them as moving to another Raft group. No command may be applied
    /// afterwards.
    /// </summary>
    internal void ShedPacked()
    {
        foreach (var queue in _state.Queues.All.Where(static queue => queue.Backlog is not null))
        {
            _state.Lifecycle.Purge(queue, ulong.MaxValue, int.MaxValue);
            queue.Phase = QueuePhase.Leaving;
        }

        _state.Seal();
    }

    /// <summary>Writes the replicated state as a snapshot.</summary>
    public void Snapshot(IBufferWriter<byte> output)
    {
        var capture = Capture();
        capture.Write(output);
        capture.Release();
    }

    /// <summary>
    /// Captures the current state, so that another thread can write it while this one applies commands. There can be one capture at a time.
    /// </summary>
    /// <returns>The capture, which must be released on this thread.</returns>
    public QueueCapture Capture() => new(Applied, Digest, _state, _sessions);

    /// <summary>Replaces the state by that of a snapshot.</summary>
    /// <param name="snapshot">Disposed of by the machine, when it does not need the payloads in it any more.</param>
    /// <exception cref="QueueSnapshotException">The snapshot is damaged. The machine is unchanged.</exception>
    /// <exception cref="IOException">The snapshot cannot be read. The machine is unchanged.</exception>
    public void Restore(IStoredBytes snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        var state = new QueueState(_payloads);
        var sessions = NewSessions(state);
        var replaced = state;
        try
        {
            state.Payloads.Attach(snapshot);
            var fields = _payloads.IsLastCopy ? new UnverifiedBytes(snapshot) : snapshot;
            var (applied, digest) = new SnapshotLoader(fields, state, sessions, _payloads.CacheBytes).Load();
            if (digest is { } expected && StateHash.Mix(state.Digest, sessions.Digest) != expected)
            {
                throw new QueueSnapshotException("the snapshot's digest does not match its content");
            }

            state.CheckTotals();
            state.Payloads.DetachUnused();
            (replaced, _state, Applied) = (_state, state, applied);
        }
        finally
        {
            replaced.Dispose();
        }

        _sessions = sessions;
        _commands = new CommandHandler(state, sessions, _reply, _incoming);
        Repair = new PayloadRepair(state);
    }

    /// <summary>
    /// Reads and verifies all payloads and large values, including those still in the snapshot. Payloads that are already marked as lost
    /// cause no error.
    /// </summary>
    /// <exception cref="IOException">A payload or value is damaged, or cannot be read.</exception>
    public void VerifyPayloads() => Compaction.ReadAll(_state, areMoved: false, skipsDamagedFiles: false);

    /// <summary>
    /// Recounts the messages, timers and command sessions, and compares the result with the counters. Simulators and tests call it between
    /// commands. Its time is proportional to the state in memory. It changes nothing, and does not read the disk.
    /// </summary>
    /// <exception cref="InvariantException">The state contradicts itself.</exception>
    internal void CheckInvariants()
    {
        StateRecount.Check(_state);
        _sessions.CheckInvariants();
    }

    /// <summary>Frees some memory and disk, as each command does. Call it while no commands come. It changes no replicated state.</summary>
    /// <returns>Whether another call can free more.</returns>
    public bool Compact()
    {
        _state.Payloads.EndWrites();
        _state.Cold.EndWrites();
        var hasMore = Compaction.Run(_state);
        return _state.CompactIndexes() || hasMore;
    }

    /// <summary>Sets how much more compaction may copy, and how much garbage it may leave. It changes no replicated state.</summary>
    internal void LimitCompaction(long copyBytes, long garbageBytesMax)
    {
        _state.Payloads.CopyBytesLeft = copyBytes;
        _state.Payloads.GarbageBytesMax = garbageBytesMax;
        _state.Cold.LimitGarbage(garbageBytesMax);
    }

    /// <summary>Releases the memory that a busy machine keeps for its next commands.</summary>
    public void Trim()
    {
        _state.Payloads.Trim();
        _state.Messages.Trim();
        _state.Cold.Trim();
        _state.Keys.Changes.Trim();
        _sessions.Trim();
    }

    private SessionTable NewSessions(QueueState state) => new(new(state.Cold, () => _payloads.CacheBytes / Limits.ReplyCachePart));

    private bool TryOpen(ReadOnlyMemory<byte> command, out CommandReader reader)
    {
        try
        {
            Open(command);
            reader = CommandReader.Read(_incoming, _state.Level);
            return true;
        }
        catch (DecodeException)
        {
            reader = default;
            return false;
        }
    }

    private void Close()
    {
        _incoming.Close();
        if (_large is not null)
        {
            ByteArrays.Return(_large);
            _large = null;
        }
    }

    private void Open(ReadOnlyMemory<byte> message)
    {
        if (message.Length > QueueLimits.CommandBytesMax)
        {
            throw new DecodeException("the message exceeds the limit for commands");
        }

        _incoming.Open(message);
    }

    /// <summary>
    /// Copies a message to a buffer that stays valid until <see cref="Close"/>, because the reader keeps a reference to it. An oversized
    /// message yields an empty buffer, which is then rejected as malformed.
    /// </summary>
    private ReadOnlyMemory<byte> Copy(ReadOnlySpan<byte> message)
    {
        if (message.Length > QueueLimits.CommandBytesMax)
        {
            return default;
        }

        // Large buffers are rented, because a node can have thousands of QueueMachines, too many to keep a buffer for the largest command
        // in each.
        var copy = message.Length <= _small.Length ? _small : _large = ByteArrays.Rent(message.Length);
        message.CopyTo(copy);
        return copy.AsMemory(0, message.Length);
    }
}
