using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Host.Tests.Queues;

/// <summary>A node whose answers a test decides.</summary>
internal sealed class ScriptedTarget(Func<ReadOnlyMemory<byte>, Task<Outcome>> propose) : ICommandTarget
{
    public static QueueSender Sender(Func<ReadOnlyMemory<byte>, Task<Outcome>> propose, TimeSpan? outageMax = null) =>
        new(new ScriptedTarget(propose), new GroupId(1)) { OutageMax = outageMax ?? TimeSpan.FromMinutes(1) };

    public ValueTask<Outcome> ProposeAsync(
        GroupId group,
        ReadOnlyMemory<byte> command,
        PooledBuffer reply,
        CancellationToken cancellationToken
    ) => new(propose(command));
}
