using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Creates a queue, unless it exists with the same settings.</summary>
internal sealed class CreateQueueRequest(ApiCall call) : AdminRequest(call)
{
    protected override async Task<SoleCommand?> PlanAsync()
    {
        var name = Call.Name();
        var settings = Call.Json<QueueSettings>();
        var options = settings.ToOptions();
        QueueFailures.RequireName(name);
        if (
            (settings.Partitions ?? 1) != 1
            || await Call.Session.Queues.CountPartitionsAsync(name, Call.Stop) > 0
            || await DeadLetterCheck.WarnAsync(name, options, FindAsync) is not null
        )
        {
            return null;
        }

        var empty = QueueSummary.Of(name, [new(default, name, options, default)]);
        return new(QueueCommand.CreateQueue(name, options), Reply.Json(empty with { Warnings = [] }));

        async Task<QueueInfo?> FindAsync(string other) => (await Call.Commands.QueryAsync(QueueQuery.Find(other), Call.Stop)).Queue;
    }

    protected override async Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once)
    {
        var settings = Call.Json<QueueSettings>();
        var queues = Call.Session.Queues.Placed(settings.Partitions > 1 ? QueuePlacement.Spread : default);
        var queue = await queues.OpenPartitionedAsync(Call.Name(), settings.Partitions ?? 1, settings.ToOptions(), Call.Stop);
        return Reply.Json(await QueueApi.DescribeAsync(Call, queue) with { Warnings = queue.Partitions[0].Warnings });
    }
}
