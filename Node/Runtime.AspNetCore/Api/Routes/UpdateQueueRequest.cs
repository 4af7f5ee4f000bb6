using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Changes the settings that its body names.</summary>
internal sealed class UpdateQueueRequest(ApiCall call) : AdminRequest(call)
{
    protected override async Task<SoleCommand?> PlanAsync()
    {
        if (await ReadAsync() is not (1, var change))
        {
            return null;
        }

        var (queue, options) = await QueueUpdate.PlanAsync(Call.Commands, Call.Name(), change, Call.Stop);
        var changed = QueueSummary.Of(queue.Name, [queue with { Options = options }]);
        return new(QueueCommand.UpdateQueue(queue.Id, queue.Options, options), Reply.Json(changed)) { Then = RefreshAsync };
    }

    protected override async Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once)
    {
        await Call.Session.Queues.UpdateAsync(Call.Name(), (await ReadAsync()).Change, Call.Stop);
        return Reply.Json(await QueueApi.DescribeAsync(Call, await RefreshAsync()));
    }

    private Task<PartitionedQueue> RefreshAsync() => Call.Account.FindQueueAsync(Call.Name(), Call.Stop);

    private async Task<(int Partitions, Func<QueueOptions, QueueOptions> Change)> ReadAsync()
    {
        var patch = Call.Json<QueueSettings>();
        var named = Call.Json<Dictionary<string, object?>>().Keys.ToHashSet(StringComparer.OrdinalIgnoreCase);
        var partitions = (await RefreshAsync()).Partitions.Count;
        if (named.Contains(nameof(patch.Partitions)) && (patch.Partitions ?? 1) != partitions)
        {
            throw Values.Invalid("the number of partitions cannot change");
        }

        return (partitions, options => QueueSettings.Of(options, partitions).Merge(patch, named).ToOptions());
    }
}
