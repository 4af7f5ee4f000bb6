using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Deletes the queue that has a name at the first attempt.</summary>
internal sealed class DeleteQueueRequest(ApiCall call) : AdminRequest(call)
{
    protected override Func<Task<ulong[]>> Resolve =>
        async () => [.. (await FindAsync()).Select(static part => Pack(part.Id.Group, part.Id))];

    protected override async Task<SoleCommand?> PlanAsync() =>
        await FindAsync() is [{ Id: var id, Name: var name }]
            ? new(QueueCommand.DeleteQueue(id), Reply.None)
            {
                Then = () => Call.Session.Queues.ForgetAsync(Call.Commands, id, name, Call.Stop),
            }
            : null;

    protected override async Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once)
    {
        await UnlessGoneAsync(async () =>
            await Task.WhenAll((await FindAsync()).Select(part => UnlessGoneAsync(() => DeleteIfMeantAsync(part, intent))))
        );
        return Reply.None;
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
