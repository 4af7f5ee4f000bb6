using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Changes those settings of a queue that appear in the request's body.</summary>
internal sealed class UpdateQueueRequest(ApiCall call) : AdminRequest(call)
{
    protected override async Task<QueueReply?> DecideAsync(IdempotentRequest once)
    {
        var (parts, change) = await ReadAsync();
        var plans = await Task.WhenAll(parts.Select(part => QueueUpdate.PlanAsync(Call.Commands, part.Name, change, Call.Stop)));
        foreach (var part in parts.SkipLast(1))
        {
            await QueueUpdate.RunAsync(Call.Commands, part.Name, change, Call.Stop);
        }

        var (last, options) = plans[^1];
        var changed = QueueSummary.Of(Call.Name(), [.. plans.Select(static plan => plan.Queue with { Options = plan.Options })]);
        var note = new RequestNote(Reply.Json(changed));
        var done = await once.ExecuteAsync(QueueCommand.UpdateQueue(last.Id, last.Options, options), note.Encode(), Call.Stop);
        await RefreshAsync();
        return done;
    }

    protected override async Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once)
    {
        await Call.Session.Queues.UpdateAsync(Call.Name(), (await ReadAsync()).Change, Call.Stop);
        return Reply.Json(await QueueApi.DescribeAsync(Call, await RefreshAsync()));
    }

    private Task<PartitionedQueue> RefreshAsync() => Call.Account.FindQueueAsync(Call.Name(), Call.Stop);

    private async Task<(IReadOnlyList<MessageQueue> Parts, Func<QueueOptions, QueueOptions> Change)> ReadAsync()
    {
        var patch = Call.Json<QueueSettings>();
        var named = Call.Json<Dictionary<string, object?>>().Keys.ToHashSet(StringComparer.OrdinalIgnoreCase);
        var parts = (await RefreshAsync()).Partitions;
        if (named.Contains(nameof(patch.Partitions)) && (patch.Partitions ?? 1) != parts.Count)
        {
            throw Values.Invalid("the number of partitions cannot change");
        }

        return (parts, options => QueueSettings.Of(options, parts.Count).Merge(patch, named).ToOptions());
    }
}
