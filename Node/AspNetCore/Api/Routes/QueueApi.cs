using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Creates, lists and deletes queues.</summary>
internal static class QueueApi
{
    public static Operation[] Operations =>
        [
            new("listQueues", HttpMethods.Get, "/v1/queues", "List the queues to which the caller has a right.", ListAsync)
            {
                Returns = typeof(QueueList),
            },
            new("getQueue", HttpMethods.Get, "/v1/queues/{name}", "Read the settings and counts of a queue.", GetAsync)
            {
                Returns = typeof(QueueSummary),
            },
            new(
                "createQueue",
                HttpMethods.Put,
                "/v1/queues/{name}",
                "Create a queue, unless it exists with these settings.",
                Idempotency.Remembered(CreateAsync)
            )
            {
                Takes = typeof(QueueSettings),
                Returns = typeof(QueueSummary),
            },
            new(
                "deleteQueue",
                HttpMethods.Delete,
                "/v1/queues/{name}",
                "Delete a queue with its messages.",
                Idempotency.Remembered(DeleteAsync)
            )
            {
                Statuses = [StatusCodes.Status204NoContent],
            },
        ];

    private static async Task<Reply> ListAsync(ApiCall call)
    {
        call.Require(ServiceNames.Queues);
        var queues = (await call.Session.Queues.ListAsync(call.Stop))
            .GroupBy(static one => PartitionNames.QueueOf(one.Name) ?? one.Name, static (name, parts) => QueueSummary.Of(name, [.. parts]))
            .OrderBy(static queue => queue.Name, StringComparer.Ordinal);
        return Reply.Json(new QueueList([.. queues]));
    }

    private static async Task<Reply> GetAsync(ApiCall call) => Reply.Json(await DescribeAsync(call, await call.QueueAsync(call.Name())));

    private static async Task<Reply> CreateAsync(ApiCall call)
    {
        var settings = call.Json<QueueSettings>();
        var queues = call.Session.Queues.Placed(settings.Partitions > 1 ? QueuePlacement.Spread : default);
        var queue = await queues.OpenPartitionedAsync(call.Name(), settings.Partitions ?? 1, settings.ToOptions(), call.Stop);
        return Reply.Json(await DescribeAsync(call, queue) with { Warnings = queue.Partitions[0].Warnings });
    }

    private static async Task<Reply> DeleteAsync(ApiCall call)
    {
        var queue = await call.Session.Queues.FindRemainsAsync(call.Name(), call.Stop);
        await Task.WhenAll(queue.Partitions.Select(part => call.Session.Queues.DeleteAsync(part.Name, call.Stop)));
        return Reply.None;
    }

    private static async Task<QueueSummary> DescribeAsync(ApiCall call, PartitionedQueue queue) =>
        QueueSummary.Of(
            queue.Name,
            await Task.WhenAll(queue.Partitions.Select(part => call.Session.Queues.DescribeAsync(part.Name, call.Stop)))
        );
}
