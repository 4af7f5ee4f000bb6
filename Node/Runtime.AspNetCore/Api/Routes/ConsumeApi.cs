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
                "reject",
                "Make a leased message a dead letter, whatever attempts it has left.",
                static (call, lease) => Verdicts.Reject(lease.Queue, lease.Token, call.Get(s_error) ?? ""),
                s_error
            ),
            OnReceipt(
                "postpone",
                "Deliver a leased message again after a delay of at least 1s, and count no attempt.",
                static (call, lease) => Verdicts.Postpone(lease.Queue, lease.Token, call.Get(s_delay) ?? default),
                s_delay
            ),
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
            TransactionRequest.RunAsync(
                call,
                transaction => transaction.Settle(make(call, Receipt.Parse(call.Name("receipt"), call.Account.Incarnation))),
                static _ => Reply.None
            );
    }

    private static QueueOperation Nack(ApiCall call, Receipt lease)
    {
        var delay = QueueFailures.LongMilliseconds(call.Get(s_delay) ?? default, "a message's delay");
        return QueueOperation.Nack(lease.Queue, lease.Token, delay, call.Get(s_release)) with
        {
            Error = call.Get(s_error) is { } error ? ExceptionText.Shorten(error, QueueLimits.ErrorBytesMax) : null,
        };
    }

    private static uint VisibilityOf(ApiCall call) =>
        QueueFailures.Milliseconds(call.Get(s_visibility) ?? ConsumeOptions.Default.Visibility, "a lease's visibility");

    private static async Task<Reply> ReceiveAsync(ApiCall call)
    {
        var (max, visibility, wait) = (call.Get(s_max) ?? 1, VisibilityOf(call), call.Get(Parameter.Wait) ?? default);
        return await new ReceiveRequest(call, await call.QueueAsync(call.Name()), max, visibility, wait).RunAsync();
    }
}
