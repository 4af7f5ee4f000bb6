using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Creates a queue, unless it exists with the same settings.</summary>
internal sealed class CreateQueueRequest(ApiCall call) : AdminRequest(call)
{
    protected override async Task<QueueReply?> DecideAsync(IdempotentRequest once)
    {
        var settings = Call.Json<QueueSettings>();
        var options = settings.ToOptions();
        var count = settings.Partitions ?? 1;
        if (count is < 1 or > PartitionedQueue.PartitionsMax)
        {
            return null;
        }

        var names = PartitionNames.Of(Call.Name(), count);
        QueueFailures.RequireName(names[^1]);
        if (await FindAsync(names[^1]) is { } existing)
        {
            return existing.Options == options || existing.Traits.HasFlag(QueueTraits.Provisional)
                ? null
                : throw QueueUpdate.Differs(Call.Name(), existing.Options, options);
        }

        Call.Account.Rights.Require(ServiceNames.Queues, GrantText.Manage, names[^1]);
        var queues = Call.Session.Queues.Placed(QueuePlacement.Spread);
        var opened = await queues.OpenPartitionsAsync(Call.Name(), names, names.Length - 1, options, Call.Stop);
        var parts = await Task.WhenAll(opened.Select(part => queues.DescribeAsync(part.Name, Call.Stop)));
        if (await ChooseGroupAsync(names, options) is not { } group)
        {
            return null;
        }

        var warning = await DeadLetterCheck.WarnAsync(names[0], options, FindAsync);
        var summary = QueueSummary.Of(Call.Name(), [.. parts, new(new() { Group = group }, names[^1], options, default)]);
        var note = new RequestNote(Reply.Json(summary with { Warnings = warning is null ? [] : [warning] }));
        try
        {
            return await once.ExecuteAsync(QueueCommand.CreateQueue(names[^1], options).In(group), note.Encode(), Call.Stop);
        }
        catch (WetwareException failure) when (PartitionRollback.IsRefusal(failure))
        {
            await PartitionRollback.RunAsync(Call.Commands, opened, names[^1], Call.Stop);
            throw;
        }
    }

    protected override async Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once)
    {
        var settings = Call.Json<QueueSettings>();
        var queues = Call.Session.Queues.Placed(settings.Partitions > 1 ? QueuePlacement.Spread : default);
        var queue = await queues.OpenPartitionedAsync(Call.Name(), settings.Partitions ?? 1, settings.ToOptions(), Call.Stop);
        return Reply.Json(await QueueApi.DescribeAsync(Call, queue) with { Warnings = queue.Partitions[0].Warnings });
    }

    private Task<QueueInfo?> FindAsync(string name) => Call.Commands.TryDescribeAsync(name, Call.Stop);

    /// <summary>
    /// Chooses the Raft group of the last partition in advance, because the response names that group, and is stored for retries by the
    /// same command that creates the partition. Returns null if no group can be chosen yet, as during the split of a group.
    /// </summary>
    private async Task<GroupId?> ChooseGroupAsync(string[] names, QueueOptions options)
    {
        if (options.DeadLetters.Length > 0)
        {
            Call.Account.Rights.Require(ServiceNames.Queues, GrantText.Publish, options.DeadLetters);
        }
        else if (names.Length == 1)
        {
            return GroupInfo.First;
        }

        try
        {
            return await Call.Account.Homes.ChooseAsync(names[^1], options.DeadLetters, Call.Stop);
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Unavailable)
        {
            return null;
        }
    }
}
