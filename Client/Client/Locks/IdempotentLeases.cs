using System.Security.Cryptography;
using System.Text;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Acquires or renews the lease of a lock only once, however often a request with an idempotency key is attempted. All attempts wait with
/// the same ticket (the key that marks a place in the lock's queue). When the lock is granted, the renewal that starts the ticket's time to
/// live also records the lease as the request's result. That renewal and the withdrawal of the ticket use the same idempotency key, so only
/// one of them takes effect.
/// </summary>
internal sealed class IdempotentLeases(ILockKeys keys, TimeProvider time, GroupId group, string name, string key)
{
    private readonly TicketStore _store = new(keys, group, name);
    private bool _hasCreated;

    /// <summary>Whether the returned lease is the recorded result of an earlier attempt.</summary>
    public bool IsReplayed { get; private set; }

    /// <summary>Acquires the lease. Returns null if the lock is not granted within <paramref name="wait"/>.</summary>
    /// <param name="wait">How long to wait for others.</param>
    /// <param name="options">The options. The owner can differ between attempts.</param>
    /// <param name="willRepeat">
    /// Cancelled if another attempt is sure to follow. The ticket then stays, so that the next attempt keeps its place.
    /// </param>
    /// <param name="stop">Stops waiting.</param>
    public async Task<LockLease?> TryLeaseAsync(TimeSpan wait, LockOptions options, CancellationToken willRepeat, CancellationToken stop)
    {
        options.Validate();
        var request = RequestHash.Of(key, "acquire", name, $"{options.TimeToLive.Ticks} {options.Permits}");
        using var timeout = new CancellationTokenSource(wait, time);
        while (true)
        {
            if (await RecallAsync(request, stop).ConfigureAwait(false) is { } earlier)
            {
                return earlier;
            }

            var sent = time.GetTimestamp();
            var keeper = new TicketKeeper(_store, await JoinAsync(request, options).ConfigureAwait(false), sent, time);
            var granting = new LockWaiter(_store, time).AwaitGrantAsync(keeper, timeout.Token, stop);
            await ((Task)granting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var isAlive = keeper.IsAlive;
            await keeper.StopAsync().ConfigureAwait(false);
            if (!granting.IsCompletedSuccessfully && !willRepeat.IsCancellationRequested)
            {
                await ((Task)WithdrawAsync(request, keeper)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            var isHeld = await granting.ConfigureAwait(false);
            var lease = await (
                isHeld ? ConfirmAsync(request, keeper.Ticket, CancellationToken.None) : WithdrawAsync(request, keeper)
            ).ConfigureAwait(false);
            if (lease is not null && lease.Id != keeper.Ticket.Lease.Id)
            {
                // Another attempt has acquired and released the lock meanwhile.
                await _store.RemoveAsync(keeper.Ticket.Lease.Id, stop).ConfigureAwait(false);
            }

            if (lease is not null || (isAlive && !isHeld))
            {
                return lease;
            }
        }
    }

    /// <exception cref="WetwareException">The lease has ended.</exception>
    public async Task<LockLease> RenewAsync(string id, CancellationToken stop)
    {
        var request = RequestHash.Of(key, "renew", name, id);
        return await ConfirmAsync(request, await _store.FindAsync(id, stop).ConfigureAwait(false), stop).ConfigureAwait(false)
            ?? await RecallAsync(request, stop).ConfigureAwait(false)
            ?? throw LockConditions.Lost(name);
    }

    /// <summary>
    /// Creates the request's ticket, or renews the one of an earlier attempt. The renewal keeps that attempt from withdrawing it.
    /// </summary>
    private async Task<Ticket> JoinAsync(Idempotency request, LockOptions options)
    {
        var joining = request with { Key = SHA256.HashData(request.Key.Span).AsMemory(0, Idempotency.HashBytes) };
        while (true)
        {
            var ticket = Ticket.New(group, name, Guid.NewGuid().ToString("N"), options);
            var reply = await WriteAsync(joining, ticket, CancellationToken.None).ConfigureAwait(false);
            QueueFailures.ThrowUnlessOk(reply.Status, _store.Prefix);
            _hasCreated = !reply.IsReplayed;
            if (_hasCreated)
            {
                return ticket.At(reply.Outcomes[^1].Revision);
            }

            var first = TicketOf(reply);
            if (await _store.RenewAsync(first, CancellationToken.None).ConfigureAwait(false) is { } renewed)
            {
                return renewed;
            }

            joining = joining with { Replaces = first.Revision };
        }
    }

    /// <summary>Renews a ticket, and records it as the result. Returns null if it is gone.</summary>
    private async Task<LockLease?> ConfirmAsync(Idempotency request, Ticket? ticket, CancellationToken stop)
    {
        for (; ticket is not null; ticket = await _store.FindAsync(ticket.Lease, stop).ConfigureAwait(false))
        {
            var reply = await WriteAsync(request with { Lifetime = ticket.Lease.TimeToLive }, ticket, stop).ConfigureAwait(false);
            if (reply.Status != QueueStatus.KeyChanged)
            {
                QueueFailures.ThrowUnlessOk(reply.Status, _store.Prefix);
                return ResultOf(reply) ?? ticket.Lease;
            }
        }

        return null;
    }

    /// <summary>
    /// Removes a ticket, unless another attempt has renewed it. Returns the lease if an attempt has acquired the lock; otherwise null.
    /// </summary>
    private async Task<LockLease?> WithdrawAsync(Idempotency request, TicketKeeper keeper)
    {
        var (isInDoubt, ticket) = (keeper.IsInDoubt, keeper.Ticket);

        // Keep an earlier attempt's ticket if it holds the lock: that attempt may have returned the lease so long ago that its idempotency
        // record has expired.
        if (
            !_hasCreated
            && Ticket
                .HoldersOf((await _store.ListAsync(CancellationToken.None).ConfigureAwait(false)).Tickets.Values)
                .Exists(one => one.Token == ticket.Token)
        )
        {
            return await ConfirmAsync(request, ticket, CancellationToken.None).ConfigureAwait(false);
        }

        var delete = QueueOperation.Delete(KeyNames.Encode(ticket.Key)).In(group);
        var remove = (isInDoubt ? QueueCommand.Transact(delete) : QueueCommand.Transact(ticket.Condition, delete)) with
        {
            Idempotency = request with { Lifetime = TimeSpan.Zero },
        };
        return ResultOf(await keys.ExecuteAsync(remove, CancellationToken.None).ConfigureAwait(false));
    }

    private async Task<LockLease?> RecallAsync(Idempotency request, CancellationToken stop) =>
        ResultOf(await keys.ExecuteAsync(IdempotentCommands.Recall(request, new() { Group = group }), stop).ConfigureAwait(false));

    /// <summary>
    /// Creates or renews the ticket under an idempotency key. The note in the idempotency record holds the ticket's id and value.
    /// </summary>
    private ValueTask<QueueReply> WriteAsync(Idempotency request, Ticket ticket, CancellationToken stop)
    {
        var write = ticket.Write;
        byte[] note = [.. Encoding.ASCII.GetBytes(ticket.Lease.Id), .. write.Operations[^1].Payload.Span];
        return keys.ExecuteAsync(write with { Idempotency = request with { Note = note, Provisional = [0] } }, stop);
    }

    private Ticket TicketOf(QueueReply replayed)
    {
        var note = replayed.Note.Span;
        return Ticket.Decode(
            group,
            name,
            Ticket.KeyOf(name, Encoding.ASCII.GetString(note[..Ticket.IdLength])),
            note[Ticket.IdLength..],
            replayed.Outcomes[^1].Revision
        )!;
    }

    private LockLease? ResultOf(QueueReply reply)
    {
        IsReplayed = reply.IsReplayed;
        return IsReplayed ? TicketOf(reply).Lease : null;
    }
}
