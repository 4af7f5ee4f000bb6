using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Pauses or resumes a queue.</summary>
internal sealed class PauseRequest(ApiCall call, bool isPaused) : AdminRequest(call)
{
    protected override async Task<QueueReply?> DecideAsync(IdempotentRequest once)
    {
        var parts = await PartitionChoice.AllAsync(Call);
        foreach (var part in parts.SkipLast(1))
        {
            await QueuePause.SetAsync(part, isPaused, Call.Stop);
        }

        return await once.ExecuteAsync(
            await QueuePause.PlanAsync(parts[^1], isPaused, Call.Stop),
            new RequestNote(Reply.None).Encode(),
            Call.Stop
        );
    }

    protected override async Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once)
    {
        await QueuePause.SetAsync(Call.Session.Queues, Call.Name(), isPaused, Call.Stop);
        return Reply.None;
    }
}
