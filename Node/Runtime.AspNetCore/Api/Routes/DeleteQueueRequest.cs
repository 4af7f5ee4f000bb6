using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>
/// Deletes a queue. The name is resolved on the first attempt, so a retry does not delete a newer queue with the same name.
/// </summary>
internal sealed class DeleteQueueRequest(ApiCall call) : AdminRequest(call)
{
    /// <summary>The partitions that this attempt has found and not deleted; null if it has not begun the deletion.</summary>
    private IEnumerable<MessageQueue>? _left;

    protected override Func<Task<ulong[]>> Resolve => async () => IntentOf(await FindAsync());

    protected override async Task<QueueReply?> DecideAsync(IdempotentRequest once)
    {
        var parts = await FindAsync();
        var first = parts[0];
        var intent = new RequestNote(null, IntentOf(parts)) { IsBegun = true }.Encode();
        var note = parts.Count == 1 ? new RequestNote(Reply.None).Encode() : intent;
        var done = await once.ExecuteAsync(QueueCommand.DeleteQueue(first.Id), note, Call.Stop);
        if (done is { Status: QueueStatus.Ok, IsReplayed: false })
        {
            _left = parts.Skip(1);
            await Call.Session.Queues.ForgetAsync(Call.Commands, first.Id, first.Name, Call.Stop);
        }

        return done.Status == QueueStatus.QueueNotEmpty
            ? await once.ExecuteAsync(QueueCommand.Purge(first.Id, ulong.MaxValue), intent, Call.Stop)
            : done;
    }

    protected override async Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once)
    {
        if (Begun is { Purged: QueueLimits.PurgeCountMax, IsReplayed: false })
        {
            await UnlessGoneAsync(() => Call.Commands.PurgeAsync(Unpack(intent[0]), ulong.MaxValue, Call.Stop));
        }

        await UnlessGoneAsync(async () =>
            await Task.WhenAll((_left ?? await FindAsync()).Select(part => UnlessGoneAsync(() => DeleteIfMeantAsync(part, intent))))
        );
        return Reply.None;
    }

    private static ulong[] IntentOf(IEnumerable<MessageQueue> parts) => [.. parts.Select(static part => Pack(part.Id.Group, part.Id))];

    private static async Task UnlessGoneAsync(Func<Task> delete)
    {
        try
        {
            await delete();
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.NotFound)
        {
            // Another attempt of this request has already deleted the queue or partition.
        }
    }

    private async Task<IReadOnlyList<MessageQueue>> FindAsync() =>
        (await Call.Session.Queues.FindRemainsAsync(Call.Name(), Call.Stop)).Partitions;

    private async Task DeleteIfMeantAsync(MessageQueue part, ulong[] meant)
    {
        var id = part.Id;
        if (
            meant.Contains(Pack(id.Group, id))
            || (await Call.Account.FormerGroups.OfAsync(id, Call.Stop)).Any(group => meant.Contains(Pack(group, id)))
        )
        {
            await Call.Session.Queues.DeleteAsync(Call.Commands, id, part.Name, progress: null, Call.Stop);
        }
    }
}
