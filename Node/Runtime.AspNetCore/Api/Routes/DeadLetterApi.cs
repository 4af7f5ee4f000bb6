using System.Globalization;
using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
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
            new("retryDeadLetters", HttpMethods.Post, "/v1/queues/{name}/dead/retry", "Deliver dead letters again.", static call =>
                new RetryRequest(call).RunAsync()
            )
            {
                Parameters = [s_offset, PartitionChoice.Parameter],
                Returns = typeof(RetrySummary),
            },
            new("dropDeadLetter", HttpMethods.Delete, "/v1/queues/{name}/dead/{offset}", "Remove a dead letter.", static call =>
                new DropRequest(call).RunAsync()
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

    private sealed class RetryRequest(ApiCall call) : AdminRequest(call)
    {
        private ulong? Offset => Call.Get(s_offset);

        protected override async Task<SoleCommand?> PlanAsync() =>
            await PartitionChoice.AllAsync(Call) is [var only]
            && await Call.Session.Queues.DeadLettersOf(only).PlanRetryAsync(Offset, Call.Stop) is { } plan
                ? new(plan.Command, Reply.Json(new RetrySummary(0, 0, plan.WithoutSource)))
                : null;

        protected override Reply Complete(Reply planned, QueueReply done) =>
            done.Outcomes.Count(static one => one.Outcome == OperationOutcome.Done) is > 0 and var count
                ? Reply.Json(ApiJson.Read<RetrySummary>(planned.Body.Span) with { Retried = count })
                : planned;

        protected override async Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once)
        {
            var sum = new RetrySummary(0, 0, 0);
            foreach (var part in Offset is null ? await PartitionChoice.AllAsync(Call) : [await PartitionChoice.OneAsync(Call)])
            {
                var letters = Call.Session.Queues.DeadLettersOf(part);
                var done = await (Offset is { } one ? letters.RetryAsync([one], Call.Stop) : letters.RetryAllAsync(Call.Stop));

                // Partitions share their dead-letter queue, so each counts the same messages without a source.
                sum = new(sum.Retried + done.Retried, sum.Leased + done.Leased, Math.Max(sum.WithoutSource, done.WithoutSource));
            }

            return Reply.Json(sum);
        }
    }

    private sealed class DropRequest(ApiCall call) : AdminRequest(call)
    {
        private readonly ulong _offset = ulong.TryParse(call.Name("offset"), CultureInfo.InvariantCulture, out var number)
            ? number
            : throw Values.Invalid("the offset must be a whole number");

        protected override async Task<SoleCommand?> PlanAsync() =>
            new(await (await FindAsync()).PlanDropAsync(_offset, Call.Stop), Reply.None);

        protected override async Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once)
        {
            await (await FindAsync()).DropAsync([_offset], Call.Stop);
            return Reply.None;
        }

        private async Task<DeadLetterClient> FindAsync() => Call.Session.Queues.DeadLettersOf(await PartitionChoice.OneAsync(Call));
    }
}
