using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Acks, publishes and writes keys in one step.</summary>
internal static class TransactionApi
{
    public static Operation[] Operations =>
        [
            new("commit", HttpMethods.Post, "/v1/transactions", "Ack, publish, put and delete: all or nothing.", CommitAsync)
            {
                Parameters = [Parameter.PlacementGroup],
                Takes = typeof(Transaction),
                Returns = typeof(TransactionResult),
            },
        ];

    private static async Task<Reply> CommitAsync(ApiCall call)
    {
        var transaction = call.Json<Transaction>();
        var locks = transaction.Locks ?? [];
        while (true)
        {
            var (commit, tickets) = (new Commit(call), new List<Ticket?>());
            foreach (var held in locks)
            {
                tickets.Add(await call.Session.Locks.In(call.Group).StoreOf(Values.Name(held.Name, "name")).FindAsync(held.Id, call.Stop));
                commit.Expect(Ticket.KeyOf(held.Name, held.Id), tickets[^1]?.Revision ?? Commit.Never);
            }

            await AddAsync(call, transaction, commit);
            if (await commit.TryRunAsync(static done => Reply.Json(new TransactionResult(done.Revision, done.Published))) is { } reply)
            {
                return reply;
            }

            if (commit.Failed >= locks.Count)
            {
                var failed = transaction.Expect![commit.Failed - locks.Count];
                throw QueueTransaction.Conflict(failed.Key, failed.Revision);
            }

            // A ticket that existed may only have been renewed.
            if (tickets[commit.Failed] is null)
            {
                throw LockConditions.Lost(locks[commit.Failed].Name);
            }
        }
    }

    private static async Task AddAsync(ApiCall call, Transaction transaction, Commit commit)
    {
        foreach (var condition in transaction.Expect ?? [])
        {
            commit.Expect(condition.Key, condition.Revision);
        }

        foreach (var receipt in transaction.Ack ?? [])
        {
            var (queue, token) = Receipt.Parse(receipt, call.Account.Incarnation);
            commit.Add(QueueOperation.Ack(queue, token));
        }

        foreach (var message in transaction.Publish ?? [])
        {
            commit.Publish(await call.QueueAsync(Values.Name(message.Queue, "queue")), message.Bytes, message.ToOptions());
        }

        foreach (var write in transaction.Put ?? [])
        {
            commit.Put(write.Key, write.Bytes, write.Ttl);
        }

        foreach (var key in transaction.Delete ?? [])
        {
            commit.Delete(key);
        }
    }
}
