using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;

namespace Wetware.AspNetCore.Api.Routes;

/// <summary>Finds the partitions of a queue that a request selects. Offsets are counted separately in each partition.</summary>
internal static class PartitionChoice
{
    public static Parameter<int?> Parameter { get; } =
        Pipeline.Parameter.Number(
            "partition",
            "One partition of the queue, from 1. Each has its own offsets.",
            1,
            PartitionedQueue.PartitionsMax
        );

    public static async Task<IReadOnlyList<MessageQueue>> AllAsync(ApiCall call)
    {
        var all = (await call.Account.FindQueueAsync(call.Name(), call.Stop)).Partitions;
        return call.Get(Parameter) is not { } number ? all : [all.ElementAtOrDefault(number - 1) ?? throw Unknown(all.Count)];
    }

    public static async Task<MessageQueue> OneAsync(ApiCall call)
    {
        var named = await AllAsync(call);
        return named is [var only] ? only : throw Unknown(named.Count);
    }

    private static Core.WetwareException Unknown(int count) => Values.Invalid($"this queue needs a 'partition' from 1 to {count}");
}
