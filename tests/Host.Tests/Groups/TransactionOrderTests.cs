using System.Buffers;
using Wetware.Client;
using Wetware.Host.Control.Backup;
using Wetware.Host.Platform.Budget;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Tests.Groups;

/// <summary>The transactions of a session that publish to other groups enter the log in the order of their arrival.</summary>
public sealed class TransactionOrderTests
{
    private static readonly QueueId s_near = new(1) { Group = GroupInfo.First };
    private static readonly QueueId s_far = new(1) { Group = new(2) };

    [Fact]
    public async Task A_transaction_that_fails_does_not_let_the_next_one_overtake_an_earlier_one()
    {
        using var group = new FirstGroup();
        var server = BareQueueServer.Of(group, MemoryBudget.Process, (s_near, "near"), (s_far, "far"));
        var slowLookup = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);

        group.AnswersQueries = slowLookup.Task;
        var first = ProposeAsync(server);
        group.AnswersQueries = Task.FromResult(false);
        var second = ProposeAsync(server);
        group.AnswersQueries = Task.FromResult(true);
        var third = ProposeAsync(server);
        slowLookup.SetResult(true);

        Assert.Equal(OutcomeKind.Dropped, (await second).Kind);
        Assert.Equal((0UL, 1UL), (OffsetOf(await first), OffsetOf(await third)));
    }

    private static ulong OffsetOf(Outcome outcome) => QueueCodec.DecodeReply(outcome.Reply).Outcomes[0].Offset;

    private static Task<Outcome> ProposeAsync(ICommandTarget server)
    {
        var command = new ArrayBufferWriter<byte>();
        var both = QueueCommand.Transact(QueueOperation.Enqueue(s_near, new byte[1]), QueueOperation.Enqueue(s_far, new byte[1]));
        QueueCodec.Encode(both, session: 0, sequence: 0, command);
        return server.ProposeAsync(GroupInfo.First, command.WrittenMemory, PooledBuffer.Rent(), CancellationToken.None).AsTask();
    }

    /// <summary>Group 1, with the queue "near" and the directory key of the queue "far".</summary>
    private sealed class FirstGroup : IGroupRouter, IDisposable
    {
        private readonly OfflineGroup _state = new(PayloadOptions.InMemory);

        public FirstGroup()
        {
            _state.Execute(QueueCommand.CreateQueue("near", default));
            _state.Execute(QueueCommand.Transact(QueueOperation.Put(DirectoryKey.Of("far"), QueueIdCodec.Encode(s_far))));
        }

        /// <summary>A new query waits for this task, and is dropped if the result is false.</summary>
        public Task<bool> AnswersQueries { get; set; } = Task.FromResult(true);

        public TimeProvider Time => TimeProvider.System;

        public async Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken)
        {
            if (request.Kind == RequestKind.Command)
            {
                return Outcome.Committed(default, _state.Apply(request.Bytes.Span).ToArray());
            }

            if (!await AnswersQueries)
            {
                return Outcome.Dropped("the group has no leader");
            }

            var answer = new ArrayBufferWriter<byte>();
            _state.Queues.Query(request.Bytes.Span, answer);
            return Outcome.Committed(default, answer.WrittenMemory);
        }

        public void Dispose() => _state.Dispose();
    }
}
