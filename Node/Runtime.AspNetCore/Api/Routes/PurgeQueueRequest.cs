using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>
/// Purges a queue. The end offsets are fixed on the first attempt, so a retry does not remove messages that were published since.
/// </summary>
internal sealed class PurgeQueueRequest(ApiCall call) : AdminRequest(call)
{
    public static Parameter<ulong?> Before { get; } = Parameter.Offset("before", "The first offset that stays, to trim a log.");

    protected override Func<Task<ulong[]>> Resolve => FindEndsAsync;

    protected override int? Partition => Call.Get(PartitionChoice.Parameter);

    protected override async Task<QueueReply?> DecideAsync(IdempotentRequest once)
    {
        var ends = await FindEndsAsync();
        var note = new RequestNote(null, ends) { IsBegun = true };
        return await once.ExecuteAsync(QueueCommand.Purge(Unpack(ends[0]), ends[1]), note.Encode(), Call.Stop);
    }

    /// <summary>
    /// Puts the number of purged messages into a response that was stored for retries. This is for the idempotency records of release 0.5,
    /// which stores a response instead of the end offsets if one command can do the whole purge.
    /// </summary>
    protected override Reply Complete(Reply planned, QueueReply done) => done.Purged > 0 ? Reply.Json(new Removal(done.Purged)) : planned;

    protected override async Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once)
    {
        long removed = Begun?.Purged ?? 0;
        foreach (var end in intent.Chunk(2).Skip(Begun is { Purged: < QueueLimits.PurgeCountMax } ? 1 : 0))
        {
            var commands = once?.Steps($"{end[0]} {end[1]}") ?? Call.Commands;
            var (status, purged) = await commands.PurgeAsync(Unpack(end[0]), end[1], Call.Stop);
            QueueFailures.ThrowUnlessOk(status, Call.Name());
            removed += purged;
        }

        return Reply.Json(new Removal(removed) { Warning = await DescribeLeftAsync() });
    }

    private async Task<string?> DescribeLeftAsync()
    {
        try
        {
            return await Subscriptions.DescribeLeftAsync(await PartitionChoice.AllAsync(Call), Call.Stop);
        }
        catch (Core.WetwareException)
        {
            // The purge has succeeded. A repeat of the request must say so too, even if the queue has been deleted since.
            return null;
        }
    }

    /// <summary>Returns a flat list of pairs: the packed id of a partition, and the offset before which it is purged.</summary>
    private async Task<ulong[]> FindEndsAsync()
    {
        var (before, ends) = (Call.Get(Before), new List<ulong>());
        foreach (var part in before is null ? await PartitionChoice.AllAsync(Call) : [await PartitionChoice.OneAsync(Call)])
        {
            var end = await part.OffsetOfAsync(QueuePosition.End, Call.Stop);
            ends.AddRange(
                Pack(part.Group, part.Id),
                before > end ? throw Values.Invalid($"'before' is beyond the end of the queue, which is {end}") : before ?? end
            );
        }

        return [.. ends];
    }
}
