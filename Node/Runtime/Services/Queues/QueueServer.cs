using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues.Access;
using Wetware.Host.Services.Queues.Recurring;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using Outcome = Wetware.Protocol.Outcome;
using QueueWire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues;

/// <summary>The replicated queues, for clients.</summary>
/// <remarks>
/// Invariants: a command has at most one special route: as a lease, through the directory of queues, or through outboxes. A transaction
/// across groups is proposed only after it was rewritten for a single group.
/// </remarks>
/// <param name="queues">The groups.</param>
/// <param name="homes">Knows the group of each queue.</param>
/// <param name="outboxes">Buffer the messages that transactions publish to other groups.</param>
/// <param name="probes">Know which groups answer.</param>
/// <param name="warnings">Log dead-letter settings that cannot work.</param>
/// <param name="failures">Shortens the records of failures under an alarm.</param>
/// <param name="gate">Decides which queues can be used.</param>
/// <param name="idempotent">Answers repeated commands that have an idempotency key.</param>
/// <param name="limiter">Limits the commands in flight.</param>
/// <param name="recurring">Answers the calls about recurring publishes.</param>
/// <param name="rights">The rights of the session.</param>
internal sealed class QueueServer(
    IGroupRouter queues,
    QueueDirectory homes,
    Outboxes outboxes,
    GroupProbes probes,
    DeadLetterWarnings warnings,
    FailureDetail failures,
    QueueGate gate,
    IdempotentProposals idempotent,
    CommandLimiter limiter,
    RecurringHandler recurring,
    SessionRights rights
) : QueueService.IServer, ILocalQueues
{
    /// <summary>The longest query, in bytes. It contains at most two keys.</summary>
    private const int QueryBytesMax = 64 << 10;

    /// <summary>
    /// For each group, the turn of this session's last transaction from that group to other groups. A turn completes when its transaction
    /// has been sent or has failed, and the next transaction waits for that. Invariant: a turn completes only after all earlier turns.
    /// </summary>
    private readonly ConcurrentDictionary<GroupId, StrongBox<Task>> _lastAcross = new(concurrencyLevel: 1, capacity: 1);

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    public async ValueTask ProposeAsync(CallContext<QueueService.ProposeParams.Reader, QueueService.ProposeResults.Builder> call)
    {
        var group = GroupOf(call.Params.Group);
        var reply = PooledBuffer.Rent();
        var sending = ProposeAsync(
            group,
            call.Params.Command.DangerousGetMemory(),
            key: null,
            RecipientOf(call.Borrowed, reply),
            call.BorrowedCancellation
        );
        var outcome = await sending.ConfigureAwait(false);
        OutcomeCodec.Write(call.Results.InitOutcome(), outcome);
        call.Results.Level = (ushort)queues.LevelOf(group);
        call.Results.Alarm = queues.HasAlarm(group);
        if (queues.LeaderOf(group) is { IsNone: false } leader)
        {
            call.Results.SetLeader(leader.Bytes);
        }
        reply.Return();
    }

    int ICommandTarget.LevelOf(GroupId group) => queues.LevelOf(GroupOf(group.Value));

    bool ICommandTarget.HasAlarm(GroupId group) => queues.HasAlarm(GroupOf(group.Value));

    ValueTask<Outcome> ICommandTarget.ProposeAsync(GroupId group, ReadOnlyMemory<byte> command, PooledBuffer reply, CancellationToken stop)
    {
        DirectCalls.RequireAlive(rights);
        return DirectCalls.AsCallAsync(
            ProposeAsync(GroupOf(group.Value), command, key: null, new Recipient(reply, Resumption.Alone), stop)
        );
    }

    ValueTask<ReadOnlyMemory<byte>> ILocalQueues.QueryAsync(
        GroupId group,
        bool isStale,
        ReadOnlyMemory<byte> query,
        PooledBuffer answer,
        CancellationToken stop
    )
    {
        DirectCalls.RequireAlive(rights);
        return DirectCalls.AsCallAsync(QueryAsync(GroupOf(group.Value), isStale, query, new Recipient(answer, Resumption.Alone), stop));
    }

    public async ValueTask CreateAsync(CallContext<QueueService.CreateParams.Reader, QueueService.CreateResults.Builder> call)
    {
        var spreads = call.Params.Spreads;
        var asked = call.Params.Group;
        var sent = Copy(call.Params.Command.Span);
        var (key, inner) = IdempotencyCodec.IsIn(sent) ? idempotent.Unwrap(sent) : default;
        var isRecorded = false;
        Func<QueueCommand, Task<bool>>? tryClaim = key is null
            ? null
            : async claim => isRecorded = await TryClaimAsync(claim, key).ConfigureAwait(false);
        var command = await gate.CheckAsync(GroupInfo.First, inner ?? sent).ConfigureAwait(false);
        var name = command.Opened ?? throw new WetwareException(FailureReason.Invalid, "the command creates no queue");
        QueueFailures.RequireName(name);
        GroupId? wanted = spreads || (asked == 0 && command.DeadLetters.Length > 0) ? null : GroupOf(asked);
        using var permit = await CreationPermitAsync(name, wanted, call.Cancellation).ConfigureAwait(false);
        var (group, reply) = await homes.CreateAsync(command, wanted, tryClaim, call.Cancellation).ConfigureAwait(false);
        if (QueueCodec.DecodeReply(reply).Status is QueueStatus.QueuesFull or QueueStatus.AccountFull)
        {
            await outboxes.SweepAsync(group, call.Cancellation).ConfigureAwait(false);
            (group, reply) = await homes.CreateAsync(command, wanted, tryClaim, call.Cancellation).ConfigureAwait(false);
        }

        gate.Learn(name, group, reply);
        if (command.DeadLetters.Length > 0 && QueueCodec.DecodeReply(reply).Status == QueueStatus.Ok)
        {
            await warnings.CheckAsync(name, group, call.Cancellation).ConfigureAwait(false);
        }

        call.Results.Group = group.Value;
        call.Results.SetReply(key is null || isRecorded ? reply.Span : IdempotencyCodec.EncodeRepeat([]));
    }

    public async ValueTask LocateAsync(CallContext<QueueService.LocateParams.Reader, QueueService.LocateResults.Builder> call)
    {
        var prefix = PeerText.Read(call.Params.Prefix);
        QueueFailures.RequireName(prefix);
        using var permit = await rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        var all = await homes.ListAsync(prefix).ConfigureAwait(false);
        var known = all.Where(queue => gate.IsKnown(queue.Name)).ToArray();
        var list = call.Results.InitHomes(known.Length);
        for (var i = 0; i < known.Length; i++)
        {
            var wire = list[i];
            wire.SetName(known[i].Name);
            wire.Queue = known[i].Id.Value;
            wire.Group = known[i].Id.Group.Value;
        }
    }

    public async ValueTask MovesAsync(CallContext<QueueService.MovesParams.Reader, QueueService.MovesResults.Builder> call)
    {
        var group = GroupOf(call.Params.Group);
        using var permit = await rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        var moves = (await QueueMove.ListAsync(queues, CancellationToken.None).ConfigureAwait(false)).FindAll(move =>
            move.From.Group == group && gate.IsKnown(move.Name)
        );
        var list = call.Results.InitHomes(moves.Count);
        for (var i = 0; i < moves.Count; i++)
        {
            var wire = list[i];
            wire.Queue = moves[i].To.Value;
            wire.Group = moves[i].To.Group.Value;
        }
    }

    public async ValueTask HasMovedAsync(CallContext<QueueService.HasMovedParams.Reader, QueueService.HasMovedResults.Builder> call)
    {
        var queue = new QueueId(call.Params.Queue) { Group = GroupOf(call.Params.Group) };
        using var permit = await rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        var former = await idempotent.Former.OfAsync(queue, CancellationToken.None).ConfigureAwait(false);
        call.Results.Moved = former.Length > 0;
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    public async ValueTask QueryAsync(CallContext<QueueService.QueryParams.Reader, QueueService.QueryResults.Builder> call)
    {
        var group = GroupOf(call.Params.Group);
        var reply = PooledBuffer.Rent();
        var asking = QueryAsync(
            group,
            call.Params.Stale,
            call.Params.Query.DangerousGetMemory(),
            RecipientOf(call.Borrowed, reply),
            call.BorrowedCancellation
        );
        var answer = await asking.ConfigureAwait(false);
        call.Results.SetReply(answer.Span);
        reply.Return();
    }

    public async ValueTask AwaitReadyAsync(CallContext<QueueService.AwaitReadyParams.Reader, QueueService.AwaitReadyResults.Builder> call)
    {
        var request = new GroupRequest(GroupOf(call.Params.Group), RequestKind.AwaitReady)
        {
            PrefersLeader = true,
            Subject = call.Params.Queue,
            WaitMilliseconds = call.Params.Milliseconds,
        };
        call.Results.Ready = await WaitAsync(request, call.BorrowedCancellation).ConfigureAwait(false);
    }

    public async ValueTask AwaitOffsetAsync(
        CallContext<QueueService.AwaitOffsetParams.Reader, QueueService.AwaitOffsetResults.Builder> call
    )
    {
        var request = new GroupRequest(GroupOf(call.Params.Group), RequestKind.AwaitOffset)
        {
            Subject = call.Params.Queue,
            Offset = call.Params.Offset,
            WaitMilliseconds = call.Params.Milliseconds,
        };
        call.Results.Reached = await WaitAsync(request, call.BorrowedCancellation).ConfigureAwait(false);
    }

    public async ValueTask AwaitChangesAsync(
        CallContext<QueueService.AwaitChangesParams.Reader, QueueService.AwaitChangesResults.Builder> call
    )
    {
        var request = new GroupRequest(GroupOf(call.Params.Group), RequestKind.AwaitChanges, Copy(call.Params.Query.Span))
        {
            WaitMilliseconds = call.Params.Milliseconds,
        };
        await gate.CheckQueryAsync(request.Group, request.Bytes).ConfigureAwait(false);
        if (request.WaitMilliseconds > 0)
        {
            // The reply is a narrowed query, which starts at the first revision that can match.
            var narrowed = (await queues.SendAsync(request, call.Cancellation).ConfigureAwait(false)).Reply;
            request = narrowed.IsEmpty ? request : request with { Bytes = narrowed };
        }

        using var permit = await rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        var answer = await FinishAsync(request with { WaitMilliseconds = 0 }).ConfigureAwait(false);
        call.Results.SetReply(answer.Reply.Span);
    }

    public ValueTask ListRecurringAsync(
        CallContext<QueueService.ListRecurringParams.Reader, QueueService.ListRecurringResults.Builder> call
    ) => recurring.ListAsync(call);

    public ValueTask ChangeRecurringAsync(
        CallContext<QueueService.ChangeRecurringParams.Reader, QueueService.ChangeRecurringResults.Builder> call
    ) => recurring.ChangeAsync(call);

    private static GroupId GroupOf(ulong number) =>
        number <= GroupInfo.GroupsMax
            ? new(Math.Max(1, number))
            : throw new WetwareException(FailureReason.NotFound, $"there is no group {number}");

    private static byte[] Copy(ReadOnlySpan<byte> query)
    {
        PeerText.Require("a query", query.Length, ExceededLimit.Of(QueryBytesMax));
        return query.ToArray();
    }

    private static bool IsForOneItem(ReadOnlyMemory<byte> query)
    {
        using var message = new ScratchReader(query);
        var wire = message.GetRoot<QueueWire.Query.Reader>();
        return wire.Which is QueueWire.Query.Which.Get or QueueWire.Query.Which.Find or QueueWire.Query.Which.Stats
            || (wire.Which == QueueWire.Query.Which.List && wire.List is { Bytes: 1, Ahead: 0 });
    }

    /// <summary>
    /// Completing an in-process call can run the application's code, so only remote calls are completed inline on the Raft loop.
    /// </summary>
    private static Recipient RecipientOf(CallContext call, PooledBuffer reply) =>
        new(reply, call.IsRemote ? Resumption.Inline : Resumption.Alone);

    private ValueTask<Outcome> ProposeOnceAsync(GroupId group, ReadOnlyMemory<byte> sent, Recipient recipient, CancellationToken stop) =>
        idempotent.ProposeAsync(
            group,
            sent,
            (command, key) => ProposeAsync(group, command, key, recipient with { Resumption = Resumption.Alone }, stop),
            stop
        );

    /// <summary>Claims the name of a new queue, and records its idempotency key. Returns false if it has done neither.</summary>
    private async Task<bool> TryClaimAsync(QueueCommand claim, Idempotency key)
    {
        var keyed = IdempotencyCodec.Wrap(
            key with
            {
                Provisional = [.. Enumerable.Range(0, claim.Operations.Count)],
            },
            GroupCalls.Encode(claim),
            rights.Number
        );
        try
        {
            return (await queues.ExecuteAsync(GroupInfo.First, keyed, CancellationToken.None).ConfigureAwait(false)).Status
                == QueueStatus.Ok;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Exhausted)
        {
            return false;
        }
    }

    private GroupRequest RequestOf(GroupId group, in CheckedCommand command)
    {
        Invariant.Check(command is { Targets: null, LacksAccount: false });
        var bytes = command.Idempotency is { } key ? IdempotencyCodec.Wrap(key, command.Bytes, rights.Number) : command.Bytes;
        return new(group, RequestKind.Command, bytes);
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<Outcome> ProposeAsync(
        GroupId group,
        ReadOnlyMemory<byte> sent,
        Idempotency? key,
        Recipient recipient,
        CancellationToken stop
    )
    {
        PeerText.Require("a command", sent.Length, ExceededLimit.Of(QueueLimits.CommandBytesMax));
        if (IdempotencyCodec.IsIn(sent))
        {
            return await ProposeOnceAsync(group, sent, recipient, stop).ConfigureAwait(false);
        }

        sent = failures.Fit(group, sent);
        var copy = PooledBuffer.Rent();
        var command = await gate.CheckAsync(group, sent).ConfigureAwait(false) with { Idempotency = key };
        Outcome outcome;
        using (command.IsLease ? await rights.Life.Limiter.ForItemAsync(stop).ConfigureAwait(false) : (AccountLimiter.Permit?)null)
        {
            // Only the reply to a small lease needs room, so it does not wait behind the session's large commands.
            var isSmallLease = command.IsLease && sent.Length <= CommandLimiter.SmallBytesMax;
            var room = isSmallLease ? default : await limiter.EnterAsync(sent.Length, stop).ConfigureAwait(false);
            try
            {
                command = gate.AddAccount(command, copy);
                var sending = command.IsLease
                    ? FinishAsync(RequestOf(group, command), recipient)
                    : SendAsync(group, command, recipient, stop);
                room.Sent();
                outcome = await sending.ConfigureAwait(false);
            }
            finally
            {
                room.End();
            }
        }

        copy.Return();
        return outcome;
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<ReadOnlyMemory<byte>> QueryAsync(
        GroupId group,
        bool isStale,
        ReadOnlyMemory<byte> query,
        Recipient recipient,
        CancellationToken stop
    )
    {
        PeerText.Require("a query", query.Length, ExceededLimit.Of(QueryBytesMax));
        var request = new GroupRequest(group, isStale ? RequestKind.StaleQuery : RequestKind.Query, query);
        await gate.CheckQueryAsync(group, query).ConfigureAwait(false);
        using var permit = await PermitAsync(request, stop).ConfigureAwait(false);
        return gate.Filter(group, (await FinishAsync(request, recipient).ConfigureAwait(false)).Reply);
    }

    private ValueTask<AccountLimiter.Permit> PermitAsync(GroupRequest request, CancellationToken stop) =>
        request.Kind == RequestKind.Query && request.Group != GroupInfo.First
            ? ProbedPermitAsync(request, stop)
            : PermitAsync(request.Bytes, stop);

    private async ValueTask<AccountLimiter.Permit> CreationPermitAsync(string name, GroupId? wanted, CancellationToken stop)
    {
        var group = (await homes.FindStaleAsync(name, stop).ConfigureAwait(false))?.Group ?? wanted ?? GroupInfo.First;
        return group == GroupInfo.First
            ? await TakeAsync().ConfigureAwait(false)
            : await probes.TakePermitAsync(group, TakeAsync, stop).ConfigureAwait(false);

        ValueTask<AccountLimiter.Permit> TakeAsync() => rights.Life.Limiter.ForListAsync(stop);
    }

    private ValueTask<AccountLimiter.Permit> ProbedPermitAsync(GroupRequest request, CancellationToken stop) =>
        probes.TakePermitAsync(request.Group, () => PermitAsync(request.Bytes, stop), stop);

    private ValueTask<AccountLimiter.Permit> PermitAsync(ReadOnlyMemory<byte> query, CancellationToken stop) =>
        IsForOneItem(query) ? rights.Life.Limiter.ForItemAsync(stop) : rights.Life.Limiter.ForListAsync(stop);

    private ValueTask<Outcome> SendAsync(GroupId group, CheckedCommand command, Recipient recipient, CancellationToken stop) =>
        command is { Opened: null, Deleted: null, Targets: null }
            ? queues.RequestAsync(RequestOf(group, command), recipient, stop)
            : new(command.Targets is null ? SendWithDirectoryAsync(group, command, stop) : SendAcrossAsync(group, command, stop));

    /// <summary>
    /// Sends a request while a permit is held, without cancellation. Cancelling would release the permit while the answer is still
    /// being built.
    /// </summary>
    private ValueTask<Outcome> FinishAsync(GroupRequest request, Recipient recipient = default) =>
        queues.RequestAsync(request, recipient, CancellationToken.None);

    private async Task<bool> WaitAsync(GroupRequest request, CancellationToken stop)
    {
        await gate.CheckAsync(new QueueId(request.Subject) { Group = request.Group }).ConfigureAwait(false);
        return !(await queues.SendAsync(request, stop).ConfigureAwait(false)).Reply.IsEmpty;
    }

    /// <summary>Sends a transaction that publishes to other groups, after the session's earlier ones from the same group.</summary>
    /// <remarks>
    /// A transaction that fails waits for its turn too. Say a session sends T1, T2 and T3. T1 is still looking up its target when T2 fails,
    /// because its queue was deleted. T3 waits only for T2. If T2 ended its turn at once, T3 would enter the log before T1.
    /// </remarks>
    private async Task<Outcome> SendAcrossAsync(GroupId group, CheckedCommand command, CancellationToken stop)
    {
        Invariant.Check(command is { Opened: null, Deleted: null });
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var earlier = Interlocked.Exchange(ref _lastAcross.GetOrAdd(group, static _ => new(Task.CompletedTask)).Value, turn.Task)!;
        Task<Outcome> sending;
        try
        {
            foreach (var target in command.Targets!)
            {
                await homes.RequireTargetAsync(target, await gate.NameAsync(target).ConfigureAwait(false), stop).ConfigureAwait(false);
            }

            var bytes = await outboxes.RedirectAsync(group, command.Bytes, command.Targets, rights.Number, stop).ConfigureAwait(false);
            await earlier.ConfigureAwait(false);
            sending = queues.RequestAsync(RequestOf(group, command with { Bytes = bytes, Targets = null }), default, stop).AsTask();
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Unavailable)
        {
            return Outcome.Dropped(failure.Message);
        }
        finally
        {
            await earlier.ConfigureAwait(false);
            turn.SetResult();
        }

        return await sending.ConfigureAwait(false);
    }

    /// <summary>Sends a command that opens or deletes a queue.</summary>
    private async Task<Outcome> SendWithDirectoryAsync(GroupId group, CheckedCommand command, CancellationToken stop)
    {
        Invariant.Check((command.Opened is null) != (command.Deleted is null));
        if (command.Opened is not null && group != GroupInfo.First)
        {
            throw new WetwareException(FailureReason.Invalid, "only the method 'create' opens a queue outside the first group");
        }

        string? deleted = null;
        try
        {
            if (command.DeadLetters.Length > 0)
            {
                await homes.RequireDeadLettersInFirstAsync(command, stop).ConfigureAwait(false);
            }
            else if (command.Deleted is { } queue && group != GroupInfo.First)
            {
                deleted = await gate.NameAsync(queue).ConfigureAwait(false);
                await homes.RequireNoDeadLettersForAsync(deleted, group, stop).ConfigureAwait(false);
            }
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Unavailable)
        {
            return Outcome.Dropped(failure.Message);
        }

        var outcome = await queues.RequestAsync(RequestOf(group, command), default, stop).ConfigureAwait(false);
        if (outcome.Kind == OutcomeKind.Committed && command.Opened is not null)
        {
            gate.Learn(command.Opened, group, outcome.Reply);
            if (command.DeadLetters.Length > 0 && QueueCodec.DecodeReply(outcome.Reply).Status == QueueStatus.Ok)
            {
                await warnings.CheckAsync(command.Opened, group, stop).ConfigureAwait(false);
            }
        }
        else if (outcome.Kind == OutcomeKind.Committed && deleted is not null)
        {
            // The lookup removes the deleted queue's directory key, which frees the name. If it fails, the next creation does that.
            await ((Task)homes.FindAsync(deleted, stop)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return outcome;
    }
}
