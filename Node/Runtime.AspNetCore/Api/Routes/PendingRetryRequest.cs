using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Writes;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Runs some pending retries of a queue now, or gives them up.</summary>
internal sealed class PendingRetryRequest(ApiCall call, bool givesUp) : AdminRequest(call)
{
    private readonly ulong[] _offsets = call.Get(Offsets) ?? throw Values.Invalid("give the 'offsets' of the pending retries");

    public static Parameter<ulong[]> Offsets { get; } =
        RetryRequest.Offsets with
        {
            Help = "Required: the pending retries, with commas between their offsets. If one awaits no retry, nothing changes.",
        };

    protected override int? Partition => Call.Get(PartitionChoice.Parameter);

    protected override async Task<QueueReply?> DecideAsync(IdempotentRequest once) =>
        await once.ExecuteAsync(
            await PendingRetries.PlanAsync(await PartitionChoice.OneAsync(Call), _offsets, givesUp, Call.Stop),
            new RequestNote(Reply.None).Encode(),
            Call.Stop
        );

    protected override async Task<Reply> ApplyAsync(ulong[] intent, IdempotentRequest? once)
    {
        await PendingRetries.EndAsync(await PartitionChoice.OneAsync(Call), _offsets, givesUp, Call.Stop);
        return Reply.None;
    }
}
