using System.Buffers;
using Wetware.Client;
using Wetware.Host.Platform.Budget;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Groups;

/// <summary>A large command that waits for its turn takes no memory beside its message, which its connection's quota counts.</summary>
public sealed class WaitingCommandTests
{
    [Fact]
    public async Task A_command_is_copied_only_when_it_has_its_turn()
    {
        var group = new HeldGroup();
        ICommandTarget server = BareQueueServer.Of(group, new(MemoryBudget.BytesMin));
        var command = new ArrayBufferWriter<byte>();
        var put = QueueOperation.Put("key"u8.ToArray(), new byte[QueueLimits.ValueBytesMax]);
        QueueCodec.Encode(QueueCommand.Transact([.. Enumerable.Repeat(put, 16)]), session: 0, sequence: 0, command);
        var first = Propose();

        // Their copies would be more than a pool keeps.
        var before = GC.GetAllocatedBytesForCurrentThread();
        var waiting = Enumerable.Range(0, 32).Select(_ => Propose()).ToArray();
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        Assert.Equal(1, group.Commands);
        group.Released.SetResult();

        Assert.All(await Task.WhenAll([first, .. waiting]), static outcome => Assert.Equal(OutcomeKind.Committed, outcome.Kind));
        Assert.InRange(allocated, 0, command.WrittenCount);

        Task<Outcome> Propose() =>
            server.ProposeAsync(GroupInfo.First, command.WrittenMemory, PooledBuffer.Rent(), CancellationToken.None).AsTask();
    }

    private sealed class HeldGroup : IGroupRouter
    {
        public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Commands { get; private set; }

        public TimeProvider Time => TimeProvider.System;

        public async Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken)
        {
            Commands++;
            await Released.Task;
            return Outcome.Committed(default, default);
        }
    }
}
