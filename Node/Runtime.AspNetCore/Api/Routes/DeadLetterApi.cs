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
                Parameters = [RetryRequest.Offset, PartitionChoice.Parameter],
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

    private sealed class DropRequest(ApiCall call) : AdminRequest(call)
    {
        private readonly ulong _offset = ulong.TryParse(call.Name("offset"), CultureInfo.InvariantCulture, out var number)
            ? number
            : throw Values.Invalid("the offset must be a whole number");

        protected override int? Partition => Call.Get(PartitionChoice.Parameter);

        protected override async Task<QueueReply?> DecideAsync(IdempotentRequest once) =>
            await once.ExecuteAsync(
                await (await FindAsync()).PlanDropAsync(_offset, Call.Stop),
                new RequestNote(Reply.None).Encode(),
                Call.Stop
            );

        protected override async Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once)
        {
            await (await FindAsync()).DropAsync([_offset], Call.Stop);
            return Reply.None;
        }

        private async Task<DeadLetterClient> FindAsync() => Call.Session.Queues.DeadLettersOf(await PartitionChoice.OneAsync(Call));
    }
}
