using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Redelivers one dead letter of a queue, or all of them.</summary>
internal sealed class RetryRequest(ApiCall call) : AdminRequest(call)
{
    /// <summary>For each partition, the search for dead letters and the redelivery that <see cref="DecideAsync"/> has begun.</summary>
    private readonly List<(DeadLetterSearch Search, Redrive Redrive)> _parts = [];

    public static Parameter<ulong?> Offset { get; } = Parameter.Offset("offset", "One dead letter. The default is all.");

    protected override int? Partition => Call.Get(PartitionChoice.Parameter);

    protected override async Task<QueueReply?> DecideAsync(IdempotentRequest once)
    {
        // Each batch is held back until the next one is found, because the last batch must carry the idempotency key.
        Batch? last = null;
        await foreach (var next in BatchesAsync().Take(Call.Get(Offset) is null ? int.MaxValue : 1))
        {
            if (last is not null)
            {
                await last.Redrive.RetryAsync([.. last.Letters], Call.Stop);
            }

            last = next;
        }

        if (last is null)
        {
            return null;
        }

        var sum = new RetrySummary(0, last.Letters.Count(static letter => letter.Message.State == MessageState.Leased), 0);
        foreach (var (search, redrive) in _parts)
        {
            sum = Add(sum, redrive.Result with { WithoutSource = redrive.Result.WithoutSource + search.Unrecorded });
        }

        return await once.ExecuteAsync(last.Command, new RequestNote(Reply.Json(sum)).Encode(), Call.Stop);
    }

    protected override Reply Complete(Reply planned, QueueReply done) =>
        done.Outcomes.Count(static one => one.Outcome == OperationOutcome.Done) is > 0 and var count
            ? Reply.Json(Add(ApiJson.Read<RetrySummary>(planned.Body.Span), new() { Retried = count }))
            : planned;

    protected override async Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once)
    {
        var sum = new RetrySummary(_parts.Sum(static part => part.Redrive.Result.Retried), 0, 0);
        foreach (var part in await FindAsync())
        {
            var letters = Call.Session.Queues.DeadLettersOf(part);
            sum = Add(sum, await (Call.Get(Offset) is { } one ? letters.RetryAsync([one], Call.Stop) : letters.RetryAllAsync(Call.Stop)));
        }

        return Reply.Json(sum);
    }

    /// <summary>
    /// Adds a partition's result to the total. For messages without a recorded source queue, it takes the maximum instead of the sum: the
    /// partitions share one dead-letter queue, so each counts the same messages.
    /// </summary>
    private static RetrySummary Add(RetrySummary sum, RetryResult done) =>
        new(sum.Retried + done.Retried, sum.Leased + done.Leased, Math.Max(sum.WithoutSource, done.WithoutSource));

    private async Task<IReadOnlyList<MessageQueue>> FindAsync() =>
        Call.Get(Offset) is null ? await PartitionChoice.AllAsync(Call) : [await PartitionChoice.OneAsync(Call)];

    private async IAsyncEnumerable<Batch> BatchesAsync()
    {
        var offset = Call.Get(Offset);
        foreach (var part in await FindAsync())
        {
            var search = await DeadLetterSearch.BeginAsync(part, Call.Stop);
            var redrive = new Redrive(search.Binding);
            _parts.Add((search, redrive));
            var bySource = search
                .PagesAsync(Call.Stop)
                .SelectMany(page =>
                    page.Where(letter => offset is null || letter.Message.Offset == offset).GroupBy(static letter => letter.Source)
                );
            await foreach (var letters in bySource)
            {
                if (await redrive.PlanAsync([.. letters], Call.Stop) is { } command)
                {
                    yield return new(redrive, letters, command);
                }
            }
        }
    }

    private sealed record Batch(Redrive Redrive, IEnumerable<FoundLetter> Letters, QueueCommand Command);
}
