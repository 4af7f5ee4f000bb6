using System.Globalization;
using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Records;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Lists, retries and removes the dead letters of a queue, also those that have moved to its dead-letter queue.</summary>
internal static class DeadLetterApi
{
    private static readonly Parameter<int?> s_skip = Parameter.Number(
        "skip",
        "The field next of the previous page.",
        0,
        int.MaxValue - QueueLimits.ScanCountMax
    );
    private static readonly Parameter<ulong?> s_offset = Parameter.Offset("offset", "One dead letter. The default is all.");

    public static Operation[] Operations =>
        [
            new("listDeadLetters", HttpMethods.Get, "/v1/queues/{name}/dead", "List dead letters with their errors.", ListAsync)
            {
                Parameters = [s_skip, ReadApi.Limit, PartitionChoice.Parameter],
                Returns = typeof(DeadLetterPage),
            },
            new(
                "retryDeadLetters",
                HttpMethods.Post,
                "/v1/queues/{name}/dead/retry",
                "Deliver dead letters again.",
                RecordedSteps.Remembered(RetryAsync)
            )
            {
                Parameters = [s_offset, PartitionChoice.Parameter],
                Returns = typeof(RetrySummary),
            },
            new(
                "dropDeadLetter",
                HttpMethods.Delete,
                "/v1/queues/{name}/dead/{offset}",
                "Remove a dead letter.",
                RecordedSteps.Remembered(DropAsync)
            )
            {
                Parameters = [PartitionChoice.Parameter],
                Statuses = [StatusCodes.Status204NoContent],
            },
        ];

    private static async Task<Reply> ListAsync(ApiCall call)
    {
        var skip = call.Get(s_skip) ?? 0;
        var all = (await PartitionChoice.AllAsync(call))
            .ToAsyncEnumerable()
            .SelectMany(part => call.Session.Queues.DeadLettersOf(part).ListAsync(call.Stop));
        var (page, isFull) = await ReadApi.PageAsync(call, all.Skip(skip));
        return Reply.Json(new DeadLetterPage(page) { Next = isFull ? skip + page.Count : null });
    }

    private static async Task<Reply> RetryAsync(ApiCall call)
    {
        var (offset, sum) = (call.Get(s_offset), new RetrySummary(0, 0, 0));
        foreach (var part in offset is null ? await PartitionChoice.AllAsync(call) : [await PartitionChoice.OneAsync(call)])
        {
            var letters = call.Session.Queues.DeadLettersOf(part);
            var done = await (offset is { } one ? letters.RetryAsync([one], call.Stop) : letters.RetryAllAsync(call.Stop));

            // Partitions share their dead-letter queue, so each counts the same messages without a source.
            sum = new(sum.Retried + done.Retried, sum.Leased + done.Leased, Math.Max(sum.WithoutSource, done.WithoutSource));
        }

        return Reply.Json(sum);
    }

    private static async Task<Reply> DropAsync(ApiCall call)
    {
        var offset = ulong.TryParse(call.Name("offset"), CultureInfo.InvariantCulture, out var number)
            ? number
            : throw Values.Invalid("the offset must be a whole number");
        await call.Session.Queues.DeadLettersOf(await PartitionChoice.OneAsync(call)).DropAsync([offset], call.Stop);
        return Reply.None;
    }
}
