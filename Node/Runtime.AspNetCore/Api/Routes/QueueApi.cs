using Microsoft.AspNetCore.Http;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Records;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Creates, lists, changes and deletes queues.</summary>
internal static class QueueApi
{
    private static readonly Parameter<ulong?> s_before = Parameter.Offset("before", "The first offset that stays, to trim a log.");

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
                RecordedSteps.Remembered(CreateAsync)
            )
            {
                Takes = typeof(QueueSettings),
                Returns = typeof(QueueSummary),
            },
            new(
                "updateQueue",
                HttpMethods.Patch,
                "/v1/queues/{name}",
                "Change the given settings. Null removes one.",
                RecordedSteps.Remembered(UpdateAsync)
            )
            {
                Takes = typeof(QueueSettings),
                Returns = typeof(QueueSummary),
            },
            new("purgeQueue", HttpMethods.Post, "/v1/queues/{name}/purge", "Remove the messages, whatever their state.", PurgeAsync)
            {
                Parameters = [s_before, PartitionChoice.Parameter],
                Returns = typeof(Removal),
            },
            new("deleteQueue", HttpMethods.Delete, "/v1/queues/{name}", "Delete a queue with its messages.", DeleteAsync)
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

    private static async Task<Reply> CreateAsync(ApiCall call)
    {
        var settings = call.Json<QueueSettings>();
        var queues = call.Session.Queues.Placed(settings.Partitions > 1 ? QueuePlacement.Spread : default);
        var queue = await queues.OpenPartitionedAsync(call.Name(), settings.Partitions ?? 1, settings.ToOptions(), call.Stop);
        return Reply.Json(await DescribeAsync(call, queue) with { Warnings = queue.Partitions[0].Warnings });
    }

    private static async Task<Reply> UpdateAsync(ApiCall call)
    {
        var patch = call.Json<QueueSettings>();
        var named = call.Json<Dictionary<string, object?>>().Keys.ToHashSet(StringComparer.OrdinalIgnoreCase);
        var partitions = (await call.Account.FindQueueAsync(call.Name(), call.Stop)).Partitions.Count;
        if (named.Contains(nameof(patch.Partitions)) && (patch.Partitions ?? 1) != partitions)
        {
            throw Values.Invalid("the number of partitions cannot change");
        }

        await call.Session.Queues.UpdateAsync(
            call.Name(),
            options => QueueSettings.Of(options, partitions).Merge(patch, named).ToOptions(),
            call.Stop
        );
        return Reply.Json(await DescribeAsync(call, await call.Account.FindQueueAsync(call.Name(), call.Stop)));
    }

    private static Task<Reply> PurgeAsync(ApiCall call)
    {
        return RecordedSteps.RunAsync(call, ResolveAsync, PurgeAllAsync);

        // Each partition with its end, so that a repeat spares later messages.
        async Task<ulong[]> ResolveAsync()
        {
            var (before, ends) = (call.Get(s_before), new List<ulong>());
            foreach (var part in before is null ? await PartitionChoice.AllAsync(call) : [await PartitionChoice.OneAsync(call)])
            {
                var end = await part.OffsetOfAsync(QueuePosition.End, call.Stop);
                ends.AddRange(
                    Pack(part.Group, part.Id),
                    before > end ? throw Values.Invalid($"'before' is beyond the end of the queue, which is {end}") : before ?? end
                );
            }

            return [.. ends];
        }

        async Task<Reply> PurgeAllAsync(ulong[] ends)
        {
            var removed = 0L;
            foreach (var end in ends.Chunk(2))
            {
                var (status, purged) = await call.Commands.PurgeAsync(Unpack(end[0]), end[1], call.Stop);
                QueueFailures.ThrowUnlessOk(status, call.Name());
                removed += purged;
            }

            return Reply.Json(new Removal(removed));
        }
    }

    private static ulong Pack(GroupId group, QueueId queue) => (group.Value << 32) | queue.Value;

    private static QueueId Unpack(ulong packed) => new((uint)packed) { Group = new(packed >> 32) };

    private static Task<Reply> DeleteAsync(ApiCall call)
    {
        var queues = call.Session.Queues;
        return RecordedSteps.RunAsync(call, ResolveAsync, DeleteAllAsync);

        async Task<ulong[]> ResolveAsync() =>
            [.. (await queues.FindRemainsAsync(call.Name(), call.Stop)).Partitions.Select(static part => Pack(part.Id.Group, part.Id))];

        async Task<Reply> DeleteAllAsync(ulong[] meant)
        {
            await UnlessGoneAsync(async () =>
            {
                var queue = await queues.FindRemainsAsync(call.Name(), call.Stop);
                await Task.WhenAll(queue.Partitions.Select(part => UnlessGoneAsync(() => DeleteIfMeantAsync(part, meant))));
            });
            return Reply.None;
        }

        async Task DeleteIfMeantAsync(MessageQueue part, ulong[] meant)
        {
            var id = part.Id;
            if (
                meant.Contains(Pack(id.Group, id))
                || (await call.Account.FormerGroups.OfAsync(id, call.Stop)).Any(group => meant.Contains(Pack(group, id)))
            )
            {
                await queues.DeleteAsync(call.Commands, id, part.Name, progress: null, call.Stop);
            }
        }
    }

    private static async Task UnlessGoneAsync(Func<Task> delete)
    {
        try
        {
            await delete();
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.NotFound)
        {
            // Another attempt has deleted it.
        }
    }

    private static async Task<QueueSummary> DescribeAsync(ApiCall call, PartitionedQueue queue) =>
        QueueSummary.Of(
            queue.Name,
            await Task.WhenAll(queue.Partitions.Select(part => call.Session.Queues.DescribeAsync(part.Name, call.Stop)))
        );
}
