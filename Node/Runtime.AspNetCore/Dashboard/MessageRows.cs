using Wetware.AspNetCore.Requests;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>A page of the messages, pending retries or dead letters of a queue.</summary>
/// <param name="Items">The rows.</param>
/// <param name="Skip">The number of rows before them.</param>
/// <param name="Total">The number of all rows.</param>
internal sealed record MessageRows(IReadOnlyList<object> Items, long Skip, long Total)
{
    /// <summary>The rows of a page. Their whole payloads are read every second.</summary>
    private const int RowsMax = 50;

    /// <summary>The most bytes of a failed message's payload that its row has.</summary>
    private const int PayloadBytesMax = 4096;

    private const int HeadersMax = 32;

    public int Size { get; private init; } = RowsMax;

    public bool More => Skip + Items.Count < Total;

    /// <summary>Why the rows cannot be read; otherwise null. The rest of the page still works then.</summary>
    public string? Problem { get; private init; }

    public static async Task<MessageRows> ReadAsync(HttpCall call, MessageQueue queue, QueueInfo info, CancellationToken stop)
    {
        var skip = call.Value("skip", Core.Text.NumberText.Whole<uint>, "0");
        var size = Math.Clamp(call.Value("limit", Core.Text.NumberText.Whole<int>, $"{RowsMax}"), 1, RowsMax);
        using var turn = await call.TakeTurnAsync(stop);
        try
        {
            switch (call.Text("state", ""))
            {
                case "dead":
                    var (letters, dead) = await FailurePages.DeadAsync(queue, skip, size, stop);
                    return new(
                        letters.ConvertAll(static one => Describe(one.Message with { State = MessageState.Dead }, QueueActions.IdOf(one))),
                        skip,
                        dead
                    )
                    {
                        Size = size,
                    };
                case "retrying":
                    var (retries, retrying) = await FailurePages.RetriesAsync(queue, skip, size, stop);
                    return new([.. retries.Select(static one => Describe(one, $"{one.Offset}"))], skip, retrying) { Size = size };
                default:
                    var oldest = await call.Session.Queues.Commands.QueryAsync(QueueQuery.Scan(info.Id, from: 0, size), stop);
                    QueueFailures.ThrowUnlessOk(oldest.Status, queue.Name);
                    return new(
                        [.. oldest.Entries.Select(static one => Describe(one, $"{one.Offset}"))],
                        Skip: 0,
                        (long)(info.Stats.Open + info.Stats.Dead)
                    );
            }
        }
        catch (WetwareException failure) when (!failure.IsTransient)
        {
            return new([], skip, Total: 0) { Problem = failure.Message };
        }
    }

    private static object Describe(ScannedMessage message, string id)
    {
        var headers = HeaderCodec.IsWellFormed(message.Headers) ? HeaderCodec.Decode(message.Headers) : null;
        var letter = message.DeadLetter;
        var retry = message.State == MessageState.Dead ? null : message.Retry;
        return new
        {
            id,
            message.Offset,
            state = message.State.ToString().ToLowerInvariant(),
            attempts = message.State == MessageState.Dead ? letter?.Attempts ?? message.Attempts : message.Attempts,
            payload = Preview.Of(message.Payload, letter is null && retry is null ? HttpLimits.PreviewBytesMax : PayloadBytesMax),
            source = letter?.Queue,
            error = retry?.Error ?? letter?.Error,
            stackTrace = retry?.StackTrace ?? letter?.StackTrace,
            time = retry?.Time ?? letter?.Time,
            due = retry?.Due,
            traceId = TraceHeaders.FindTraceId(message.Headers),
            headers = headers
                ?.Take(HeadersMax)
                .Select(static one => ExceptionText.Shorten($"{one.Key}: {one.Value}", HttpLimits.PreviewBytesMax))
                .ToArray()
                ?? [],
        };
    }
}
