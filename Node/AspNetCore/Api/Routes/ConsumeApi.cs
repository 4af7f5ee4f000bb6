using System.Diagnostics;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Leases messages, and ends or extends their leases.</summary>
internal static class ConsumeApi
{
    /// <summary>The least time that the partitions of a queue get to say that they have a message.</summary>
    private static readonly TimeSpan s_searchMin = TimeSpan.FromMilliseconds(250);

    private static readonly Parameter<int?> s_max = Parameter.Number(
        "max",
        "The most messages. The default is 1.",
        1,
        QueueLimits.LeaseCountMax
    );
    private static readonly Parameter<TimeSpan?> s_visibility = Parameter.Duration(
        "visibility",
        "The time from now until the lease ends. The default is 30s.",
        TimeSpan.FromMilliseconds(100),
        TimeSpan.FromDays(1)
    );
    private static readonly Parameter<TimeSpan?> s_delay = Parameter.Duration("delay", "The time until the next delivery, such as 90s.");
    private static readonly Parameter<string> s_error = Parameter.Text("error", "Why the attempt has failed. A dead letter keeps it.");
    private static readonly Parameter<bool> s_release = Parameter.Flag("release", "Whether the attempt does not count.");

    public static Operation[] Operations =>
        [
            new(
                "receive",
                HttpMethods.Post,
                "/v1/queues/{name}/receive",
                "Lease messages. The list is empty if none arrives in time.",
                ReceiveAsync
            )
            {
                Parameters = [s_max, Parameter.Wait, s_visibility],
                Returns = typeof(Deliveries),
                Time = OperationTime.Waiting,
            },
            OnReceipt("ack", "Remove a leased message.", static (_, lease) => QueueOperation.Ack(lease.Queue, lease.Token)),
            OnReceipt("nack", "Return a leased message to its queue.", Nack, s_delay, s_error, s_release),
            OnReceipt(
                "extend",
                "Set a new end for a lease.",
                static (call, lease) => QueueOperation.Extend(lease.Queue, lease.Token, VisibilityOf(call)),
                s_visibility
            ),
        ];

    private static Operation OnReceipt(
        string verb,
        string summary,
        Func<ApiCall, Receipt, QueueOperation> make,
        params Parameter[] parameters
    )
    {
        return new(verb, HttpMethods.Post, "/v1/receipts/{receipt}/" + verb, summary, ServeAsync)
        {
            Parameters = parameters,
            Statuses = [StatusCodes.Status204NoContent],
        };

        Task<Reply> ServeAsync(ApiCall call) =>
            new Commit(call)
                .Add(make(call, Receipt.Parse(call.Name("receipt"), call.Account.Incarnation)))
                .RunAsync(static _ => Reply.None);
    }

    private static QueueOperation Nack(ApiCall call, Receipt lease)
    {
        var delay = QueueFailures.LongMilliseconds(call.Get(s_delay) ?? default, "a message's delay");
        return QueueOperation.Nack(lease.Queue, lease.Token, delay, call.Get(s_release)) with
        {
            Error = call.Get(s_error) is { } error ? ConsumerErrors.Shorten(error) : null,
        };
    }

    private static uint VisibilityOf(ApiCall call) =>
        QueueFailures.Milliseconds(call.Get(s_visibility) ?? ConsumeOptions.Default.Visibility, "a lease's visibility");

    private static async Task<Reply> ReceiveAsync(ApiCall call)
    {
        var (max, visibility, wait) = (call.Get(s_max) ?? 1, VisibilityOf(call), call.Get(Parameter.Wait) ?? default);
        MessageQueue[] partitions = [.. (await call.QueueAsync(call.Name())).Partitions];
        RandomNumberGenerator.Shuffle(partitions.AsSpan());
        wait = partitions.Length > 1 && wait < s_searchMin ? s_searchMin : wait;
        long? began = null;
        for (var next = partitions[0]; next is not null; )
        {
            var lease = new IdempotentLease(call, (queue, leased) => Respond(next, queue, leased));
            if (await lease.RunAsync(next.Id, max, visibility) is { } reply)
            {
                return reply;
            }

            var left = wait - Stopwatch.GetElapsedTime(began ??= Stopwatch.GetTimestamp());
            var ready = left > TimeSpan.Zero ? await AwaitReadyAsync(call, partitions, left) : null;
            // A message wakes only one of the waiting attempts of a request.
            if (ready is null && await lease.IsRecordedAsync() && await lease.RunAsync(next.Id, max, visibility) is { } shared)
            {
                return shared;
            }

            next = ready;
        }

        return Reply.Json(new Deliveries([]));

        Reply? Respond(MessageQueue asked, QueueId queue, QueueReply leased)
        {
            QueueFailures.ThrowUnlessOk(leased.Status, asked.Name, asked.Options);
            return leased.Messages.Count > 0
                    ? Deliver(call, queue, leased.Messages) with
                    {
                        Lifetime = TimeSpan.FromMilliseconds(visibility),
                    }
                : leased.Damaged is [var damage, ..] ? throw damage
                : null;
        }
    }

    /// <summary>Returns a partition that may have a message; null when the wait is over. Writes nothing to the log.</summary>
    private static async Task<MessageQueue?> AwaitReadyAsync(ApiCall call, MessageQueue[] partitions, TimeSpan time)
    {
        using var waiting = call.BeginWaiting();
        waiting.CancelAfter(time);
        var rests = Array.ConvertAll(partitions, partition => partition.RestAsync(waiting.Token).AsTask());
        var first = await Task.WhenAny(rests);
        var isOver = waiting.IsCancellationRequested;
        await waiting.CancelAsync();
        // If a partition has failed, its lease tells why.
        await Task.WhenAll(rests).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return isOver ? null : partitions[Array.IndexOf(rests, first)];
    }

    private static Reply Deliver(ApiCall call, QueueId queue, IReadOnlyList<LeasedMessage> messages)
    {
        var deliveries = messages.Select(message => new Delivery(
            new Receipt(queue, message.Token).Format(call.Account.Incarnation),
            message.Token.Offset,
            message.Attempts,
            message.Priority,
            DateTimeOffset.FromUnixTimeMilliseconds((long)message.Deadline),
            queue.Group.Value,
            QueueFailures.Headers(message.Headers)
        )
        {
            Bytes = message.Payload,
        });
        var back = QueueCommand.Transact([.. messages.Select(message => QueueOperation.Nack(queue, message.Token, givesBack: true))]);
        return Reply.Json(new Deliveries([.. deliveries])) with { Undo = async () => await call.Commands.ExecuteAsync(back, call.Stop) };
    }
}
