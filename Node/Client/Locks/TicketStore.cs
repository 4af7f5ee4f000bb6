using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Reads and writes the tickets of one lock. Safe for concurrent use.</summary>
internal sealed class TicketStore(ILockKeys keys, GroupId group, string name)
{
    public string Prefix { get; } = Ticket.PrefixOf(name);

    public HeldLeases? Held => keys.Held;

    public SessionOwner? Owner => keys.Owner;

    /// <summary>Stores a new ticket behind all others.</summary>
    public async Task<Ticket> AddAsync(Ticket ticket) =>
        await TryWriteAsync(ticket, CancellationToken.None).ConfigureAwait(false)
        ?? throw new WetwareException(FailureReason.Conflict, $"key '{ticket.Key}' exists already");

    /// <summary>Starts the time to live of a ticket again. Returns null if the ticket is gone.</summary>
    public async Task<Ticket?> RenewAsync(Ticket? ticket, CancellationToken cancellationToken)
    {
        // Each further round means that another renewal has succeeded, such as an earlier one whose reply was lost.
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
    public async Task<bool> RemoveAsync(string id, CancellationToken cancellationToken)
    {
        var delete = QueueCommand.Transact(QueueOperation.Delete(KeyNames.Encode(Ticket.KeyOf(name, id))).In(group));
        var reply = await keys.ExecuteAsync(delete, cancellationToken).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(reply.Status, Prefix);
        return reply.Outcomes[0].Outcome == OperationOutcome.Done;
    }

    public async Task<Ticket?> FindAsync(string id, CancellationToken cancellationToken) =>
        (await AskAsync(QueueQuery.Get(KeyNames.Encode(Ticket.KeyOf(name, id))), cancellationToken).ConfigureAwait(false))
            .Keys.Select(Decode)
            .FirstOrDefault();

    /// <summary>Finds the ticket of a lease, if it has the same token.</summary>
    public async Task<Ticket?> FindAsync(LockLease lease, CancellationToken cancellationToken) =>
        await FindAsync(lease.Id, cancellationToken).ConfigureAwait(false) is { } found && found.Token == lease.FencingToken ? found : null;

    /// <summary>All tickets by their keys, and the revision from which on changes may be missing in them.</summary>
    public Task<(Dictionary<string, Ticket> Tickets, ulong From)> ListAsync(CancellationToken cancellationToken) =>
        ListAsync(0, 0, cancellationToken);

    /// <summary>The same for at least the ticket with a token and so many before it; all for 0.</summary>
    public async Task<(Dictionary<string, Ticket> Tickets, ulong From)> ListAsync(
        ulong token,
        byte ahead,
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

    /// <summary>The changed tickets with a prefix; null for one that is gone. It ends if changes are missing: then list again.</summary>
    public async IAsyncEnumerable<(string Key, Ticket? Ticket)> WatchAsync(
        string prefix,
        ulong from,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        await foreach (var change in keys.WatchAsync(group, prefix, from, cancellationToken).ConfigureAwait(false))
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
                && Ticket.Decode(group, name, change.Key, change.Value.Span, change.Revision) is { } put
            )
            {
                yield return (change.Key, put);
            }
        }
    }

    private async Task<Ticket?> TryWriteAsync(Ticket ticket, CancellationToken cancellationToken)
    {
        var reply = await keys.ExecuteAsync(ticket.Write, cancellationToken).ConfigureAwait(false);
        if (reply.Status == QueueStatus.KeyChanged)
        {
            return null;
        }

        QueueFailures.ThrowUnlessOk(reply.Status, Prefix);
        return ticket.At(reply.Outcomes[^1].Offset);
    }

    private async Task<QueueAnswer> AskAsync(QueueQuery query, CancellationToken cancellationToken)
    {
        var answer = await keys.QueryAsync(query.In(group), cancellationToken).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(answer.Status, Prefix);
        return answer;
    }

    private Ticket? Decode(KeyValue key) => Ticket.Decode(group, name, KeyNames.Decode(key.Key), key.Value.Span, key.Revision);
}
