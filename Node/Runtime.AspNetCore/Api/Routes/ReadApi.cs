using System.Globalization;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Requests;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Host.Sessions;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Reads messages in the order of their offsets, without leasing them.</summary>
internal static class ReadApi
{
    public const int PageMessages = 100;

    private static readonly Parameter<QueuePosition?> s_from = new(
        "from",
        "The first offset, or end for only new messages. The default is start.",
        static text =>
            text.ToUpperInvariant() switch
            {
                "START" => QueuePosition.Start,
                "END" => QueuePosition.End,
                _ => QueuePosition.At(NumberText.Whole<ulong>(text)),
            }
    );

    private static readonly Parameter<DateTimeOffset?> s_since = new(
        "since",
        "In place of from: about the date of the first message.",
        static text => Values.Date(text)
    );

    private static readonly Parameter<string> s_last = Parameter.Header("Last-Event-ID", "The id of the last event, to continue after it.");

    public static Parameter<int?> Limit { get; } =
        Parameter.Number("limit", "The most messages. The default is 100.", 1, QueueLimits.ScanCountMax);

    public static Operation[] Operations =>
        [
            new("peek", HttpMethods.Get, "/v1/queues/{name}/messages", "Read a page of messages without leasing them.", PeekAsync)
            {
                Parameters = [s_from, s_since, Limit, PartitionChoice.Parameter],
                Returns = typeof(MessagePage),
                ReadsMessages = true,
            },
            new(
                "watchQueue",
                HttpMethods.Get,
                "/v1/watch/queues/{name}",
                "Read messages, and wait for new ones. The events are start, message and skipped.",
                WatchAsync
            )
            {
                Parameters = [s_from, s_since, s_last, PartitionChoice.Parameter],
                Returns = typeof(StoredMessage),
                Time = OperationTime.Streaming,
            },
        ];

    /// <summary>The first messages, up to the request's <c>limit</c> parameter and <see cref="HttpLimits.ValuesBytesMax"/>.</summary>
    public static async Task<(List<StoredMessage> Messages, long Bytes, bool IsFull)> PageAsync(
        ApiCall call,
        IAsyncEnumerable<ScannedMessage> all
    )
    {
        var (page, bytes, limit) = (new List<StoredMessage>(), 0L, call.Get(Limit) ?? PageMessages);
        await foreach (var message in all)
        {
            page.Add(StoredMessage.Of(message));
            bytes += StoredMessage.BytesOf(message);
            if (page.Count == limit || bytes >= HttpLimits.ValuesBytesMax)
            {
                return (page, bytes, true);
            }
        }

        return (page, bytes, false);
    }

    private static async Task<Reply> PeekAsync(ApiCall call)
    {
        var queue = await PartitionChoice.OneAsync(call);
        var from = await queue.OffsetOfAsync(StartOf(call), call.Stop);
        var (page, bytes, _) = await PageAsync(call, queue.ScanAsync(from, deadOnly: false, call.Stop));
        return call.Page(new MessagePage(page, page is [.., var last] ? last.Offset + 1 : from), bytes);
    }

    private static async Task<Reply> WatchAsync(ApiCall call)
    {
        var queue = await PartitionChoice.OneAsync(call);
        return await EventStream.SendAsync(call, () => queue.Group, FollowAsync(call, queue, CancellationToken.None));
    }

    private static async IAsyncEnumerable<ServerEvent> FollowAsync(
        ApiCall call,
        MessageQueue queue,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        call.Account.Rights.Require(ServiceNames.Queues, GrantText.Consume, queue.Name);

        // Event ids name the cluster's incarnation (an id that a restore changes) and the queue's id. The same offset means a different
        // message after a restore, or in a later queue with this name.
        var origin = $"{call.Account.Incarnation:x16}-{queue.Id.Value}-";
        var recovery = await queue.GetRecoveryAsync(stop);
        var source = $"{origin}{recovery.Count}-";

        // The client library treats offset 0 as the oldest remaining message. Here, an explicit offset, even 0, is taken literally, so that
        // a "skipped" event reports the messages that were removed from there on.
        var isOffset = call.Context.Request.Query[s_from.Name].ToString() is [>= '0' and <= '9', ..];
        var next =
            call.Get(s_last) is { Length: > 0 } id ? Resume(id, origin, queue, recovery)
            : isOffset ? await queue.OffsetOfAsync(StartOf(call), stop)
            : await queue.FirstOffsetAsync(queue.Binding, StartOf(call), stop);

        // The start event has an id, so that a reader that starts at the end misses nothing that arrives while it reconnects.
        yield return new("start", new { offset = next }, $"{source}{next}");
        var start = QueuePosition.At(next) with { Recoveries = recovery.Count };
        await foreach (var message in queue.FollowUntilOutageAsync(start, page => EventStream.Hold(call, page), stop))
        {
            if (message.Offset > next)
            {
                yield return new("skipped", new Gap(next, message.Offset - next), $"{source}{message.Offset}");
            }

            next = message.Offset + 1;
            yield return new("message", StoredMessage.Of(message), $"{source}{next}") { ContentBytes = StoredMessage.BytesOf(message) };
        }
    }

    private static ulong Resume(string id, string origin, MessageQueue queue, QueueRecovery recovery)
    {
        if (
            id.Split('-') is not [_, _, var third, var last]
            || !uint.TryParse(third, CultureInfo.InvariantCulture, out var count)
            || !ulong.TryParse(last, CultureInfo.InvariantCulture, out var offset)
        )
        {
            throw Values.Invalid($"'{s_last.Name}' must be the id of an event");
        }

        if (!id.StartsWith(origin, StringComparison.Ordinal))
        {
            throw new WetwareException(FailureReason.Conflict, "the event is from another queue, or from before a restore");
        }

        queue.RequireResumable(recovery, offset, count);
        return offset;
    }

    private static QueuePosition StartOf(ApiCall call) =>
        (call.Get(s_from), call.Get(s_since)) switch
        {
            (var from, null) => from ?? QueuePosition.Start,
            (null, { } since) => QueuePosition.Since(since),
            _ => throw Values.Invalid("'from' and 'since' exclude each other"),
        };
}
