using System.Globalization;
using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>The routes for the pending retries and dead letters of a queue, also those that have moved to its dead-letter queue.</summary>
internal static class DeadLetterApi
{
    private static readonly Parameter<int?> s_skip = Parameter.Number(
        "skip",
        "The field next of the previous page.",
        0,
        int.MaxValue - QueueLimits.ScanCountMax
    );

    private static readonly Parameter<bool> s_all = Parameter.Flag("all", "All dead letters, in place of offsets.");

    public static Operation[] Operations =>
        [
            new("listDeadLetters", HttpMethods.Get, "/v1/queues/{name}/dead", "List dead letters with their errors.", static call =>
                ListAsync(call, ReadDeadAsync)
            )
            {
                Parameters = [s_skip, ReadApi.Limit, PartitionChoice.Parameter],
                Returns = typeof(DeadLetterPage),
                ReadsMessages = true,
            },
            new("retryDeadLetters", HttpMethods.Post, "/v1/queues/{name}/dead/retry", "Deliver dead letters again.", static call =>
                new RetryRequest(call).RunAsync()
            )
            {
                Parameters = [RetryRequest.Offset, RetryRequest.Offsets, PartitionChoice.Parameter],
                Returns = typeof(RetrySummary),
                ReadsMessages = true,
            },
            new("dropDeadLetters", HttpMethods.Post, "/v1/queues/{name}/dead/drop", "Remove some dead letters, or all.", static call =>
                new DropManyRequest(call).RunAsync()
            )
            {
                Parameters = [RetryRequest.Offsets, s_all, PartitionChoice.Parameter],
                Returns = typeof(Removal),
                ReadsMessages = true,
            },
            new(
                "listPendingRetries",
                HttpMethods.Get,
                "/v1/queues/{name}/retries",
                "List the messages whose last attempt has failed.",
                static call => ListAsync(call, FailurePages.RetriesAsync)
            )
            {
                Parameters = [s_skip, ReadApi.Limit, PartitionChoice.Parameter],
                Returns = typeof(DeadLetterPage),
                ReadsMessages = true,
            },
            OnPending("runPendingRetries", "run", "End the delay of some pending retries now.", givesUp: false),
            OnPending("giveUpPendingRetries", "give-up", "Make some pending retries dead letters.", givesUp: true),
            new("dropDeadLetter", HttpMethods.Delete, "/v1/queues/{name}/dead/{offset}", "Remove a dead letter.", static call =>
                new DropRequest(call).RunAsync()
            )
            {
                Parameters = [PartitionChoice.Parameter],
                Statuses = [StatusCodes.Status204NoContent],
                ReadsMessages = true,
            },
        ];

    private static Operation OnPending(string id, string verb, string summary, bool givesUp) =>
        new(id, HttpMethods.Post, "/v1/queues/{name}/retries/" + verb, summary, call => new PendingRetryRequest(call, givesUp).RunAsync())
        {
            Parameters = [PendingRetryRequest.Offsets, PartitionChoice.Parameter],
            Statuses = [StatusCodes.Status204NoContent],
            ReadsMessages = true,
        };

    private static async Task<Reply> ListAsync(
        ApiCall call,
        Func<MessageQueue, long, int, CancellationToken, Task<(IReadOnlyList<ScannedMessage> Page, long Total)>> read
    )
    {
        var skip = call.Get(s_skip) ?? 0;
        var (page, bytes, isFull) = await ReadApi.PageAsync(call, ReadFromAsync(skip));
        return call.Page(new DeadLetterPage(page) { Next = isFull ? skip + page.Count : null }, bytes);

        async IAsyncEnumerable<ScannedMessage> ReadFromAsync(long position)
        {
            var parts = await PartitionChoice.AllAsync(call);
            for (var part = 0; part < parts.Count; )
            {
                var (some, total) = await read(parts[part], position, call.Get(ReadApi.Limit) ?? ReadApi.PageMessages, call.Stop);
                foreach (var message in some)
                {
                    yield return message;
                }

                position += some.Count;
                if (some.Count == 0 || position >= total)
                {
                    position = Math.Max(0, position - total);
                    part++;
                }
            }
        }
    }

    private static async Task<(IReadOnlyList<ScannedMessage> Page, long Total)> ReadDeadAsync(
        MessageQueue queue,
        long skip,
        int count,
        CancellationToken stop
    )
    {
        var (page, total) = await FailurePages.DeadAsync(queue, skip, count, stop);
        return (page.ConvertAll(static letter => letter.Message with { State = MessageState.Dead }), total);
    }

    /// <summary>It takes many commands, so its idempotency key is recorded after the last.</summary>
    private sealed class DropManyRequest(ApiCall call) : AdminRequest(call)
    {
        protected override int? Partition => Call.Get(PartitionChoice.Parameter);

        protected override Task<QueueReply?> DecideAsync(IdempotentRequest once) => Task.FromResult<QueueReply?>(null);

        protected override async Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once)
        {
            var offsets = Call.Get(RetryRequest.Offsets);
            if (Call.Get(s_all) == (offsets is not null))
            {
                throw Values.Invalid("give either 'offsets' or 'all'");
            }

            var removed = 0L;
            foreach (var part in offsets is null ? await PartitionChoice.AllAsync(Call) : [await PartitionChoice.OneAsync(Call)])
            {
                var letters = Call.Session.Queues.DeadLettersOf(part);
                removed += await (offsets is null ? letters.DropAllAsync(Call.Stop) : letters.DropAsync(offsets, Call.Stop));
            }

            return Reply.Json(new Removal(removed));
        }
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
