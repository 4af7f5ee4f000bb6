using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Client;

/// <summary>
/// Reads and writes the tickets of one lock. A ticket is a key that stands for one holder or waiter. Safe for concurrent use.
/// </summary>
internal sealed class TicketStore(ILockKeys keys, GroupId group, string name)
{
    public string Name { get; } = Ticket.RequireName(name);

    public string Prefix => Ticket.PrefixOf(Name);

    public HeldLeases? Held => keys.Held;

    public SessionOwner? Owner => keys.Owner;

    /// <summary>Stores a new ticket behind all others.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<Ticket> AddAsync(string id, LockOptions options)
    {
        var key = Ticket.EncodeKey(Name, id);
        var value = PooledBuffer.Rent();
        var milliseconds = Ticket.MillisecondsOf(options.TimeToLive);
        Ticket.WriteValue(value, token: 0, options.Permits, milliseconds, options.Owner);
        var command = PooledCommand.Transact(2, isStable: true);
        command.Add(QueueOperation.Expect(key.Written, 0).In(group));
        command.Add(QueueOperation.Put(key.Written, value.Written, milliseconds).In(group));
        var revision = ResultOf(command, await keys.ExecuteAsync(command, CancellationToken.None).ConfigureAwait(false)).Offset;
        key.Return();
        value.Return();
        return new(new(Name, id, revision, options.Owner, options.TimeToLive, group), options.Permits, revision);
    }

    /// <summary>Whether this is known to be the lock's only ticket. The check reads a single key, and allocates nothing.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<bool> IsOnlyAsync(string id, CancellationToken cancellationToken)
    {
        var key = Ticket.EncodeKey(Name, id);
        var query = EncodeFirst(key.Written.Span[..^Ticket.IdLength]);
        var buffer = PooledBuffer.Rent();
        try
        {
            var isOnly = HasOnly(await keys.QueryAsync(group, query.Written, buffer, cancellationToken).ConfigureAwait(false), key);
            key.Return();
            query.Return();
            buffer.Return();
            return isOnly;
        }
        catch (WetwareException)
        {
            // The caller then lists the tickets, and retries or reports the failure.
            return false;
        }
    }

    /// <summary>Starts the time to live of a ticket again. Returns null if the ticket is gone.</summary>
    public async Task<Ticket?> RenewAsync(Ticket? ticket, CancellationToken cancellationToken)
    {
        // The loop repeats only if another renewal has changed the revision, such as an earlier attempt whose reply was lost.
        while (ticket is not null)
        {
            if (await TryWriteAsync(ticket, cancellationToken).ConfigureAwait(false) is { } renewed)
            {
                return renewed;
            }

            ticket = await FindAsync(ticket.Lease, cancellationToken).ConfigureAwait(false);
        }

        return null;
    }

    /// <summary>Returns whether the ticket existed.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<bool> RemoveAsync(string id, CancellationToken cancellationToken)
    {
        var key = Ticket.EncodeKey(Name, id);
        var command = PooledCommand.Of(QueueOperation.Delete(key.Written).In(group), isStable: true);
        var result = ResultOf(command, await keys.ExecuteAsync(command, cancellationToken).ConfigureAwait(false));
        key.Return();
        return result.Outcome == OperationOutcome.Done;
    }

    public async Task<Ticket?> FindAsync(string id, CancellationToken cancellationToken) =>
        (await AskAsync(QueueQuery.Get(KeyNames.Encode(Ticket.KeyOf(Name, id))), cancellationToken).ConfigureAwait(false))
            .Keys.Select(Decode)
            .FirstOrDefault();

    /// <summary>Finds the ticket of a lease, if it has the same token.</summary>
    public async Task<Ticket?> FindAsync(LockLease lease, CancellationToken cancellationToken) =>
        await FindAsync(lease.Id, cancellationToken).ConfigureAwait(false) is { } found && found.Token == lease.FencingToken ? found : null;

    /// <summary>
    /// Lists all tickets by their keys. Also returns the first revision whose changes may be missing from the list, at which a watch should
    /// start.
    /// </summary>
    public Task<(Dictionary<string, Ticket> Tickets, ulong From)> ListAsync(CancellationToken cancellationToken) =>
        ListAsync(0, 0, cancellationToken);

    /// <summary>
    /// Lists at least the ticket with <paramref name="token"/> and the <paramref name="ahead"/> tickets before it; all tickets if both
    /// arguments are 0.
    /// </summary>
    public async Task<(Dictionary<string, Ticket> Tickets, ulong From)> ListAsync(
        ulong token,
        ushort ahead,
        CancellationToken cancellationToken
    )
    {
        var (tickets, from, after) = (new Dictionary<string, Ticket>(StringComparer.Ordinal), 0UL, ReadOnlyMemory<byte>.Empty);
        while (true)
        {
            var query = QueueQuery.List(KeyNames.Encode(Prefix), after) with { Window = after.IsEmpty ? (token, ahead) : default };
            var page = await AskAsync(query, cancellationToken).ConfigureAwait(false);
            from = from == 0 ? page.Revision + 1 : from;
            foreach (var ticket in page.Keys.Select(Decode).OfType<Ticket>())
            {
                tickets[ticket.Key] = ticket;
            }

            if (page.IsLast || page.Keys.Count == 0)
            {
                return (tickets, from);
            }

            after = page.Keys[^1].Key;
        }
    }

    /// <summary>
    /// Yields each changed ticket whose key has the prefix, with null for a removed one. The sequence ends if changes were missed; the
    /// caller must then list the tickets again.
    /// </summary>
    public async IAsyncEnumerable<(string Key, Ticket? Ticket)> WatchAsync(
        string prefix,
        ulong from,
        (ulong Token, ushort Ahead) window,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        await foreach (var change in keys.WatchAsync(group, prefix, from, window, cancellationToken).ConfigureAwait(false))
        {
            if (change.Kind == KeyChangeKind.Reset)
            {
                yield break;
            }

            if (change.Kind == KeyChangeKind.Deleted)
            {
                yield return (change.Key, null);
            }
            else if (
                change.Kind == KeyChangeKind.Put
                && Ticket.Decode(group, Name, change.Key, change.Value.Span, change.Revision) is { } put
            )
            {
                yield return (change.Key, put);
            }
        }
    }

    /// <summary>
    /// Encodes a query for only the first key with a prefix. A listing returns its first key even with a limit of one byte.
    /// </summary>
    private static PooledBuffer EncodeFirst(ReadOnlySpan<byte> prefix)
    {
        using var message = ScratchBuilder.Begin();
        var list = message.InitRoot<Wire.Query.Builder>().InitList();
        list.SetPrefix(prefix);
        list.Bytes = 1;
        var query = PooledBuffer.Rent();
        message.WriteTo(query);
        return query;
    }

    private static bool HasOnly(ReadOnlyMemory<byte> answer, PooledBuffer key)
    {
        using var message = new ScratchReader(answer);
        var wire = message.GetRoot<Wire.Answer.Reader>();
        return wire.Which == Wire.Answer.Which.Keys
            && wire.Keys is { IsLast: true, List: [var only] }
            && only.Key.Span.SequenceEqual(key.Written.Span);
    }

    /// <summary>The result of a command's last operation. This method also returns the command to its pool.</summary>
    private OperationResult ResultOf(PooledCommand command, QueueStatus status)
    {
        var result = status == QueueStatus.Ok ? command.Outcomes[^1] : throw QueueFailures.Explain(status, Prefix);
        command.Return();
        return result;
    }

    private async Task<Ticket?> TryWriteAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        var reply = await keys.ExecuteAsync(ticket.Write, cancellationToken).ConfigureAwait(false);
        if (reply.Status == QueueStatus.KeyChanged)
        {
            return null;
        }

        QueueFailures.ThrowUnlessOk(reply.Status, Prefix);
        return ticket.At(reply.Outcomes[^1].Revision);
    }

    private async Task<QueueAnswer> AskAsync(QueueQuery query, CancellationToken cancellationToken)
    {
        var answer = await keys.QueryAsync(query.In(group), cancellationToken).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(answer.Status, Prefix);
        return answer;
    }

    private Ticket? Decode(KeyValue key) => Ticket.Decode(group, Name, KeyNames.Decode(key.Key), key.Value.Span, key.Revision);
}
