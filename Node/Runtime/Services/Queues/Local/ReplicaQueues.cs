using System.Buffers;
using System.Runtime.CompilerServices;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>The queues and keys of one group, through this node's replica. Safe for concurrent use.</summary>
/// <param name="replica">Replicates commands, and confirms reads.</param>
/// <param name="state">The queues.</param>
/// <param name="repair">Replaces damaged payloads.</param>
internal sealed class ReplicaQueues(GroupReplica replica, ReplicatedQueues state, IPayloadRepair repair) : IGroupService
{
    /// <summary>
    /// The maximum number of checks per second on the Raft loop, for all callers of <see cref="WhenChangedAsync"/> together. Beyond that,
    /// the callers learn of a change later.
    /// </summary>
    private const int KeyChecksPerSecondMax = 1000;

    /// <summary>
    /// The most tick commands for one read; see <see cref="OverdueTicks"/>. The second one replaces a command that was lost with its leader.
    /// </summary>
    private const int TicksMax = 2;

    /// <summary>The reply to a long poll if a message is available. Otherwise, the reply is empty.</summary>
    private static readonly byte[] s_yes = [1];

    private readonly LongPolls _polls = new(replica.Loop, replica.Group.Id, state, replica.Loop.Time);
    private readonly OverdueTicks _ticks = new(replica);
    private readonly TokenBucketLimiter _keyChecks = new(KeyChecksPerSecondMax, burst: KeyChecksPerSecondMax, replica.Loop.Time);

    public GroupReplica Replica => replica;

    public RaftGroup Group => replica.Group;

    /// <summary>Must be used on the Raft loop.</summary>
    public ReplicatedQueues State => state;

    public ValueTask<Outcome> ServeAsync(GroupRequest request, Recipient recipient, CancellationToken stop)
    {
        if (replica.AwaitsRaise && NeedsRaise(request))
        {
            return ServeAfterRaiseAsync(request, recipient, stop);
        }

        if (request.Kind == RequestKind.Command)
        {
            return replica.ProposeAsync(request.Bytes, recipient, stop);
        }

        if (request.Kind == RequestKind.Query && Group.Id == GroupInfo.First && recipient.Reply is { } answer)
        {
            return AnswerInPlaceAsync(request.Bytes, answer, recipient.Resumption);
        }

        // Copy the query, because the Raft loop may read it after its caller has stopped waiting.
        var copy = request with { Bytes = request.Bytes.ToArray() };
        return new(Group.Id == GroupInfo.First ? AnswerAsync(copy, stop) : AnswerOrDropAsync(copy, stop));
    }

    /// <summary>Answers a query of the node itself.</summary>
    /// <param name="query">The query.</param>
    /// <param name="isLinear">Whether the leader must confirm that the state is current.</param>
    /// <exception cref="WetwareException">No leader confirmed the read in time, or it needs a payload of which there is no sound copy.</exception>
    public async Task<byte[]> QueryAsync(ReadOnlyMemory<byte> query, bool isLinear)
    {
        var answer = PooledBuffer.Rent();
        await ReadAsync(query, isLinear, answer, Resumption.Alone).ConfigureAwait(false);
        var copy = answer.Written.ToArray();
        answer.Return();
        return copy;
    }

    /// <summary>Runs a function with the queue state on the Raft loop. It must not change the replicated state.</summary>
    /// <exception cref="WetwareException">The Raft loop has ended.</exception>
    public Task<T> CallAsync<T>(Func<QueueMachine, T> call) => replica.Loop.CallAsync(GroupInfo.First, () => call(state.Current));

    /// <summary>
    /// Waits until the revision of any of the given keys changes. Unlike a client's watch, this also works for reserved keys.
    /// </summary>
    /// <exception cref="WetwareException">The node is stopping.</exception>
    public async Task WhenChangedAsync(IReadOnlyList<KeyValue> keys, CancellationToken cancellationToken)
    {
        Group.Waiters.Enter();
        try
        {
            for (var changed = Group.Changed; !await CallAsync(HasChanged).ConfigureAwait(false); changed = Group.Changed)
            {
                await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
                await _keyChecks.WaitAsync(1, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            Group.Waiters.Leave();
        }

        bool HasChanged(QueueMachine machine) => keys.Any(key => machine.RevisionOf(key.Key.Span) != key.Revision);
    }

    /// <summary>Called on the Raft loop after each change of the state.</summary>
    public void WakeWaiters(QueueMachine machine) => _polls.Observe(machine);

    /// <summary>Stale reads and long polls need no leader, and so show any state, as they do while a replica replays its log.</summary>
    private static bool NeedsRaise(in GroupRequest request)
    {
        if (request.Kind != RequestKind.Command)
        {
            return request.Kind == RequestKind.Query;
        }

        try
        {
            using var message = new MessageReader();
            message.Open(request.Bytes);
            return message.GetRoot<Wire.Command.Reader>().Which != Wire.Command.Which.RaiseLevel;
        }
        catch (DecodeException)
        {
            return true;
        }
    }

    /// <summary>Nobody repeats a query of group 1, so it waits as long as for a leader. Other requests are dropped, and come again.</summary>
    private async ValueTask<Outcome> ServeAfterRaiseAsync(GroupRequest request, Recipient recipient, CancellationToken stop)
    {
        var isOnlyAttempt = request.Kind == RequestKind.Query && Group.Id == GroupInfo.First;
        if (await replica.AwaitRaiseAsync(isPatient: isOnlyAttempt, stop).ConfigureAwait(false))
        {
            return await ServeAsync(request, recipient, stop).ConfigureAwait(false);
        }

        if (!isOnlyAttempt)
        {
            return replica.WithoutRaise();
        }

        replica.RequireServing();
        throw new WetwareException(FailureReason.Unavailable, replica.WithoutRaise().Reason);
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<Outcome> AnswerInPlaceAsync(ReadOnlyMemory<byte> query, PooledBuffer answer, Resumption resumption)
    {
        replica.RequireServing();
        await ReadAsync(query, isLinear: true, answer, resumption).ConfigureAwait(false);

        // The replica may have been deleted before it answered.
        replica.RequireServing();
        return Outcome.Committed(LogIndex.Zero, answer.Written);
    }

    /// <summary>Answers a request, but drops it if the replica is removed or the leader changes, so that another member is asked.</summary>
    private async Task<Outcome> AnswerOrDropAsync(GroupRequest request, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop, replica.Ended, Group.Leadership);
        try
        {
            return await AnswerAsync(request, limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException { Reason: FailureReason.Unavailable } or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();

            // A long poll need not fail: after an empty reply, its caller simply polls again.
            return request.Kind is RequestKind.AwaitReady or RequestKind.AwaitOffset
                ? Outcome.Committed(LogIndex.Zero, default)
                : Outcome.Dropped($"group {request.Group}: {(failure is WetwareException ? failure.Message : "its leader has changed")}");
        }
    }

    private async Task<Outcome> AnswerAsync(GroupRequest request, CancellationToken stop)
    {
        replica.RequireServing();
        var answering =
            request.Kind == RequestKind.Query
                ? QueryAsync(request.Bytes, isLinear: true).WaitAsync(stop)
                : AnswerLocallyAsync(request, stop);
        var reply = await answering.ConfigureAwait(false);

        // The replica may have been deleted before it answered.
        replica.RequireServing();
        return Outcome.Committed(LogIndex.Zero, reply);
    }

    /// <summary>
    /// Answers a request that sees only this replica's state. While the request waits, the leader tells this replica of each commit at
    /// once, instead of with a later message.
    /// </summary>
    private async Task<byte[]> AnswerLocallyAsync(GroupRequest request, CancellationToken stop)
    {
        var queue = new QueueId(request.Subject);
        Group.Waiters.Enter();
        try
        {
            return request.Kind switch
            {
                RequestKind.StaleQuery => await QueryAsync(request.Bytes, isLinear: false).WaitAsync(stop).ConfigureAwait(false),
                RequestKind.AwaitReady when request.WantsIdleLane => Reply(
                    await _polls.AwaitIdleLaneAsync(queue, request.Wait, stop).ConfigureAwait(false)
                ),
                RequestKind.AwaitReady => Reply(await _polls.Consumers.WaitAsync(queue, request.Wait, stop).ConfigureAwait(false)),
                RequestKind.AwaitOffset => Reply(
                    await _polls.AwaitOffsetAsync(queue, request.Offset, request.Wait, stop).ConfigureAwait(false)
                ),
                RequestKind.AwaitChanges => await AwaitChangesAsync(request, stop).ConfigureAwait(false),
                _ => throw new WetwareException(FailureReason.Invalid, "the request is of an unknown kind"),
            };
        }
        finally
        {
            Group.Waiters.Leave();
        }

        static byte[] Reply(bool hasMessage) => hasMessage ? s_yes : [];
    }

    /// <summary>Answers a query. Each damaged payload that it meets is repaired first, as long as there is time.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask ReadAsync(ReadOnlyMemory<byte> query, bool isLinear, PooledBuffer answer, Resumption resumption)
    {
        var started = replica.Loop.Time.GetTimestamp();
        var asked = Pool<LoopQuery>.Rent();
        asked.Request = (state, query, answer);
        asked.Ticks = isLinear ? _ticks : null;
        var ticks = 0;
        while (true)
        {
            if (isLinear)
            {
                await replica.ReadAsync(asked.Ask, resumption).ConfigureAwait(false);
            }
            else
            {
                await AskLocallyAsync(asked).ConfigureAwait(false);
            }

            // Asking again after the fetch needs no new confirmation from the leader: the read stays linearizable if it sees a later state
            // than the confirmed one.
            while (asked.Missing is { } missing)
            {
                asked.EndFetch(await replica.Loop.Readers.TryQueryAsync(missing.TryFetch, replica.Loop.Time).ConfigureAwait(false));
                await AskLocallyAsync(asked).ConfigureAwait(false);
            }

            if (asked.NeedsTick && ticks++ < TicksMax)
            {
                var tick = await _ticks.TickAsync().ConfigureAwait(false);
                if (tick == OutcomeKind.Committed)
                {
                    // The leader has stamped it during this read. A key that is left was alive then, whatever this replica's clock says.
                    asked.Ticks = null;
                }

                if (tick != OutcomeKind.Refused)
                {
                    continue;
                }
            }

            if (asked.Damaged is not { } damaged)
            {
                var showsExpired = asked.ShowsExpired;
                asked.Return();
                if (showsExpired)
                {
                    throw new WetwareException(
                        FailureReason.Unavailable,
                        $"a key has expired, and group {Group.Id} cannot store that; see 'ww health'"
                    );
                }

                return;
            }

            // The repair must not begin on the Raft loop.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            if (!await repair.RepairForQueryAsync(this, damaged).ConfigureAwait(false))
            {
                throw new WetwareException(FailureReason.Storage, $"{damaged.Name} is damaged, and no member has provided a sound copy");
            }

            if (replica.Loop.Time.GetElapsedTime(started) > replica.Timeout)
            {
                throw new WetwareException(FailureReason.Unavailable, "the node is repairing the damaged payloads that the query needs");
            }
        }
    }

    private Task<bool> AskLocallyAsync(LoopQuery asked) => replica.Loop.CallAsync(Group.Id, () =>
        {
            asked.Ask();
            return true;
        });

    private async Task<byte[]> AwaitChangesAsync(GroupRequest request, CancellationToken stop)
    {
        var changes = ReadChanges(request.Bytes);
        if (request.WaitMilliseconds == 0)
        {
            return await QueryAsync(request.Bytes, isLinear: false).ConfigureAwait(false);
        }

        // Reply with a narrowed query, which starts at the first revision that can match.
        var first = await _polls.Keys.WaitAsync(changes, request.Wait, stop).ConfigureAwait(false);
        var narrowed = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(QueueQuery.Changes(changes.Key, first, changes.BytesMax) with { Window = changes.Window }, narrowed);
        return narrowed.WrittenSpan.ToArray();
    }

    private static QueueQuery ReadChanges(ReadOnlyMemory<byte> query)
    {
        using var message = new MessageReader();
        message.Open(query);
        var wire = message.GetRoot<Wire.Query.Reader>();
        return wire.Which == Wire.Query.Which.Changes
            ? QueueQuery.Changes(
                wire.Changes.Prefix.ToArray(),
                wire.Changes.From,
                (int)Math.Min(wire.Changes.Bytes, QueueLimits.ScanBytesMax)
            ) with
            {
                Window = (wire.Changes.Token, wire.Changes.Ahead),
            }
            : throw new WetwareException(FailureReason.Invalid, "only a query for changes can wait for them");
    }
}
