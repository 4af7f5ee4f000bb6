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

    private static Task<Reply> CommitAsync(ApiCall call)
    {
        var body = call.Json<Transaction>();
        return new TransactionRequest(call, transaction => AddAsync(call, body, transaction), static done => Reply.Json(done)).RunAsync();
    }

    private static async ValueTask AddAsync(ApiCall call, Transaction body, QueueTransaction transaction)
    {
        foreach (var held in body.Locks ?? [])
        {
            var ticket = await call.Session.Locks.In(call.Group).StoreOf(Values.Name(held.Name, "name")).FindAsync(held.Id, call.Stop)
                ?? Ticket.New(call.Group, held.Name, held.Id, LockOptions.Default).At(QueueTransaction.Never);
            transaction.ExpectLock(ticket.Lease, ticket.Revision);
        }

        foreach (var condition in body.Expect ?? [])
        {
            transaction.Expect(Values.Key(condition.Key), condition.Revision);
        }

        foreach (var receipt in body.Ack ?? [])
        {
            var (queue, token) = Receipt.Parse(receipt, call.Account.Incarnation);
            transaction.Settle(QueueOperation.Ack(queue, token));
        }

        var partitioner = new Partitioner(call.IdempotencyKey);
        foreach (var message in body.Publish ?? [])
        {
            var (queue, options) = (await call.QueueAsync(Values.Name(message.Queue, "queue")), message.ToOptions());
            transaction.Publish(partitioner.Choose(queue, options), message.Bytes, options);
        }

        foreach (var write in body.Put ?? [])
        {
            transaction.Put(Values.Key(write.Key), write.Bytes, Values.Limit(write.Ttl, "ttl"));
        }

        foreach (var key in body.Delete ?? [])
        {
            transaction.Delete(Values.Key(key));
        }
    }
}
