using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Publishes messages.</summary>
internal static class PublishApi
{
    private static readonly Parameter<string> s_key = Parameter.Text("key", NewMessage.KeyHelp);
    private static readonly Parameter<TimeSpan?> s_delay = Parameter.Duration("delay", NewMessage.DelayHelp);
    private static readonly Parameter<DateTimeOffset?> s_at = new("at", NewMessage.AtHelp, static text => Values.Date(text));
    private static readonly Parameter<TimeSpan?> s_ttl = Parameter.Duration("ttl", NewMessage.TtlHelp);
    private static readonly Parameter<int?> s_priority = Parameter.Number("priority", NewMessage.PriorityHelp, 0, QueueLimits.PriorityMax);
    private static readonly Parameter<string> s_group = Parameter.Text("group", NewMessage.GroupHelp);
    private static readonly Parameter s_header = new("header", "A header of the message, as NAME=VALUE.", typeof(string[]));

    private static readonly Parameter<ulong?> s_offset = Parameter.Offset(
        "offset",
        "Publish only if the first message gets this offset, as in a log."
    );

    public static Operation[] Operations =>
        [
            new("publish", HttpMethods.Post, "/v1/queues/{name}/messages", "Publish the body. A duplicate has status 200.", PublishAsync)
            {
                Parameters = [s_key, s_delay, s_at, s_ttl, s_priority, s_group, s_header, s_offset],
                Takes = typeof(Stream),
                BodyLimit = ExceededLimit.Of(QueueLimits.PayloadBytesMax),
                Returns = typeof(Published),
                Statuses = [StatusCodes.Status201Created, StatusCodes.Status200OK],
            },
            new(
                "publishBatch",
                HttpMethods.Post,
                "/v1/queues/{name}/batch",
                "Publish several messages in one transaction.",
                PublishBatchAsync
            )
            {
                Parameters = [s_offset],
                Takes = typeof(MessageBatch),
                Returns = typeof(PublishedBatch),
            },
        ];

    private static async Task<Reply> PublishAsync(ApiCall call)
    {
        var options = call.Context.Request.QueryString.HasValue ? OptionsOf(call) : default;
        var queue = await call.QueueAsync(call.Name());
        return await TransactionRequest.RunAsync(
            call,
            transaction => Add(call, transaction, queue, [(call.Body, options)], isPlain: true),
            static done => Respond(done.Published[0])
        );
    }

    private static void Add(
        ApiCall call,
        QueueTransaction transaction,
        PartitionedQueue queue,
        IEnumerable<(ReadOnlyMemory<byte> Payload, PublishOptions Options)> messages,
        bool isPlain
    )
    {
        if (call.Get(s_offset) is { } offset)
        {
            transaction.ExpectOffset(
                queue.Partitions is [var only] ? only : throw Values.Invalid("'offset' needs a queue without partitions"),
                offset
            );
        }
        else if (isPlain)
        {
            transaction.AsPlainPublish();
        }

        var partitioner = new Partitioner(call.IdempotencyKey);
        foreach (var (payload, options) in messages)
        {
            transaction.Publish(partitioner.Choose(queue, options), payload, options);
        }
    }

    private static Reply Respond(Published message) =>
        message.Outcome switch
        {
            Acceptance.LimitReached => Reply.Of(
                new Problem(StatusCodes.Status429TooManyRequests, "exhausted", "the queue has accepted as many messages as it may")
                {
                    Limit = nameof(QueueOptions.AcceptedMax),
                }
            ),
            Acceptance.Duplicate => Reply.Json(message),
            _ => Reply.Json(message, StatusCodes.Status201Created),
        };

    private static async Task<Reply> PublishBatchAsync(ApiCall call)
    {
        var messages = call.Json<MessageBatch>().Messages.Select(static message => (message.Bytes, message.ToOptions()));
        var queue = await call.QueueAsync(call.Name());

        return await TransactionRequest.RunAsync(
            call,
            transaction => Add(call, transaction, queue, messages, isPlain: false),
            static done => Reply.Json(new PublishedBatch(done.Published))
        );
    }

    private static PublishOptions OptionsOf(ApiCall call)
    {
        var headers = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var header in call.Context.Request.Query[s_header.Name])
        {
            if (header?.Split('=', 2) is not [{ Length: > 0 } name, var value] || !headers.TryAdd(name, value))
            {
                throw Values.Invalid($"each 'header' must be NAME=VALUE with a name of its own, not '{header}'");
            }
        }

        return new NewMessage
        {
            Key = call.Get(s_key),
            Delay = call.Get(s_delay),
            At = call.Get(s_at),
            Ttl = call.Get(s_ttl),
            Priority = call.Get(s_priority),
            Group = call.Get(s_group),
            Headers = headers,
        }.ToOptions();
    }
}
