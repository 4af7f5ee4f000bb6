using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Redelivers some dead letters of a queue, or all of them.</summary>
internal sealed class RetryRequest(ApiCall call) : AdminRequest(call)
{
    /// <summary>For each partition, the redelivery that <see cref="DecideAsync"/> has begun.</summary>
    private readonly List<Redrive> _parts = [];

    public static Parameter<ulong?> Offset { get; } = Parameter.Offset("offset", "One dead letter. The default is all.");

    public static Parameter<ulong[]> Offsets { get; } =
        new("offsets", "Several dead letters, with commas between their offsets.", static text =>
            Array.ConvertAll(text.Split(','), Core.Text.NumberText.Whole<ulong>)
        )
        {
            Type = typeof(string),
        };

    /// <summary>The offsets that the request names; null for all.</summary>
    private ulong[]? Chosen => Call.Get(Offset) is { } one ? [one, .. Call.Get(Offsets) ?? []] : Call.Get(Offsets);

    protected override int? Partition => Call.Get(PartitionChoice.Parameter);

    protected override async Task<QueueReply?> DecideAsync(IdempotentRequest once)
    {
        if (Chosen is [_, _, ..] several)
        {
            // If one offset is wrong, none is retried.
            await Call.Session.Queues.DeadLettersOf(await PartitionChoice.OneAsync(Call)).FindAsync(several, Call.Stop);
        }

        // Each batch is held back until the next one is found, because the last batch must carry the idempotency key.
        Batch? last = null;
        await foreach (var next in BatchesAsync().Take(Chosen is [_] ? 1 : int.MaxValue))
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
        foreach (var redrive in _parts)
        {
            sum = Add(sum, redrive.Result);
        }

        return await once.ExecuteAsync(last.Command, new RequestNote(Reply.Json(sum)).Encode(), Call.Stop);
    }

    protected override Reply Complete(Reply planned, QueueReply done) =>
        done.Outcomes.Count(static one => one.Outcome == OperationOutcome.Done) is > 0 and var count
            ? Reply.Json(Add(ApiJson.Read<RetrySummary>(planned.Body.Span), new() { Retried = count }))
            : planned;

    protected override async Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once)
    {
        var sum = new RetrySummary(_parts.Sum(static part => part.Result.Retried), 0, 0);
        foreach (var part in await FindAsync())
        {
            var letters = Call.Session.Queues.DeadLettersOf(part);
            sum = Add(sum, await (Chosen is { } some ? letters.RetryAsync(some, Call.Stop) : letters.RetryAllAsync(Call.Stop)));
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
        Chosen is null ? await PartitionChoice.AllAsync(Call) : [await PartitionChoice.OneAsync(Call)];

    private async IAsyncEnumerable<Batch> BatchesAsync()
    {
        var offsets = Chosen;
        foreach (var part in await FindAsync())
        {
            var search = await DeadLetterSearch.BeginAsync(part, Call.Stop);
            var redrive = new Redrive(search.Binding);
            _parts.Add(redrive);
            var bySource = search
                .PagesAsync(Call.Stop)
                .SelectMany(page =>
                    page.Where(letter => offsets?.Contains(letter.Message.Offset) != false).GroupBy(static letter => letter.Source)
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
