using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Creates, lists, changes and deletes queues.</summary>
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
            new("createQueue", HttpMethods.Put, "/v1/queues/{name}", "Create a queue, unless it exists with these settings.", static call =>
                new CreateQueueRequest(call).RunAsync()
            )
            {
                Takes = typeof(QueueSettings),
                Returns = typeof(QueueSummary),
            },
            new("updateQueue", HttpMethods.Patch, "/v1/queues/{name}", "Change the given settings. Null removes one.", static call =>
                new UpdateQueueRequest(call).RunAsync()
            )
            {
                Takes = typeof(QueueSettings),
                Returns = typeof(QueueSummary),
            },
            new("pauseQueue", HttpMethods.Post, "/v1/queues/{name}/pause", "Deliver no messages, but accept new ones.", static call =>
                new PauseRequest(call, isPaused: true).RunAsync()
            )
            {
                Statuses = [StatusCodes.Status204NoContent],
            },
            new("resumeQueue", HttpMethods.Post, "/v1/queues/{name}/resume", "Deliver the messages of a paused queue again.", static call =>
                new PauseRequest(call, isPaused: false).RunAsync()
            )
            {
                Statuses = [StatusCodes.Status204NoContent],
            },
            new("purgeQueue", HttpMethods.Post, "/v1/queues/{name}/purge", "Remove the messages, whatever their state.", static call =>
                new PurgeQueueRequest(call).RunAsync()
            )
            {
                Parameters = [PurgeQueueRequest.Before, PartitionChoice.Parameter],
                Returns = typeof(Removal),
            },
            new("deleteQueue", HttpMethods.Delete, "/v1/queues/{name}", "Delete a queue with its messages.", static call =>
                new DeleteQueueRequest(call).RunAsync()
            )
            {
                Statuses = [StatusCodes.Status204NoContent],
            },
        ];

    private static async Task<Reply> ListAsync(ApiCall call)
    {
        call.Require(ServiceNames.Queues);
        var listing = await call.Session.Queues.ListAvailableAsync(call.Stop);
        var missing = listing.Missing.Select(static one => PartitionNames.QueueOf(one.Name) ?? one.Name).ToHashSet(StringComparer.Ordinal);
        var queues = listing
            .Queues.GroupBy(
                static one => PartitionNames.QueueOf(one.Name) ?? one.Name,
                static (name, parts) => QueueSummary.Of(name, [.. parts])
            )
            .OrderBy(static queue => queue.Name, StringComparer.Ordinal);
        return Reply.Json(
            new QueueList([.. queues.Where(queue => !missing.Contains(queue.Name))])
            {
                Missing = missing.Count > 0 ? [.. missing.Order(StringComparer.Ordinal)] : null,
            }
        );
    }

    private static async Task<Reply> GetAsync(ApiCall call) => Reply.Json(await DescribeAsync(call, await call.QueueAsync(call.Name())));

    public static async Task<QueueSummary> DescribeAsync(ApiCall call, PartitionedQueue queue) =>
        QueueSummary.Of(
            queue.Name,
            await Task.WhenAll(queue.Partitions.Select(part => call.Session.Queues.DescribeAsync(part.Name, call.Stop)))
        );
}
