using System.Buffers;
using Microsoft.Extensions.Time.Testing;
using Wetware.Capnp;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Tests.Queues;

/// <summary>Concurrent transactions that are sent together, to a real <c>QueueMachine</c> that answers when the test lets it.</summary>
public sealed class CommandBatcherTests : IAsyncLifetime
{
    private const int Callers = 40;
    private const byte Forbidden = 255;
    private readonly Lock _gate = new();
    private readonly QueueMachine _machine = new();
    private readonly List<int> _sizes = [];
    private readonly QueueSender _sender;
    private TaskCompletionSource? _open;
    private QueueId _queue;
    private ulong _index;

    public CommandBatcherTests() => _sender = ScriptedTarget.Sender(ProposeAsync);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await _sender.ExecuteAsync(QueueCommand.RaiseLevel(ClusterLevel.Max), Stop);
        _queue = (await _sender.ExecuteAsync(QueueCommand.CreateQueue("q", default), Stop)).Queue;
        _open = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    public ValueTask DisposeAsync()
    {
        _machine.Dispose();
        return default;
    }

    [Fact]
    public async Task Each_caller_gets_the_outcome_of_its_own_message()
    {
        var replies = await OpenAsync(Enumerable.Range(0, Callers).Select(i => SendAsync(Publish(i))));
        Assert.Equal(Enumerable.Range(0, Callers), replies.Select(static reply => (int)Assert.Single(reply.Outcomes).Offset));
        // The first ones were sent at once, and the others together.
        Assert.Equal([1, 1, Callers - 2], _sizes);
    }

    [Fact]
    public async Task Puts_are_joined_even_if_they_have_the_same_key()
    {
        var puts = Enumerable.Range(0, Callers).Select(static i => QueueOperation.Put(new[] { (byte)(i % 10) }, new byte[1]));
        await OpenAsync(puts.Select(put => SendAsync(put)));
        Assert.Equal([1, 1, Callers - 2], _sizes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_refused_message_does_not_affect_the_others(bool isThrown)
    {
        var bad = isThrown ? Publish(Forbidden) : QueueOperation.Enqueue(new QueueId(99), new byte[1]);
        var replies = Enumerable.Range(0, Callers).Select(i => SendAsync(i == 20 ? bad : Publish(i))).ToList();
        var good = await OpenAsync(replies.Where(static (_, i) => i != 20));
        Assert.Equal(Enumerable.Range(0, Callers - 1), good.Select(static reply => (int)Assert.Single(reply.Outcomes).Offset));
        if (isThrown)
        {
            Assert.Equal(FailureReason.Denied, (await Assert.ThrowsAsync<WetwareException>(() => replies[20])).Reason);
        }
        else
        {
            Assert.Equal(QueueStatus.QueueUnknown, (await replies[20]).Status);
        }
    }

    [Fact]
    public async Task Payloads_of_any_size_reach_the_check_of_limits()
    {
        var command = QueueCommand.Transact([.. Enumerable.Repeat(QueueOperation.Enqueue(_queue, new byte[16 << 20]), 200)]);
        var failure = await Assert.ThrowsAsync<WetwareException>(async () => await _sender.ExecuteAsync(command, Stop));
        Assert.Equal(FailureReason.TooLarge, failure.Reason);
    }

    [Fact]
    public async Task A_caller_that_gives_up_while_waiting_publishes_nothing()
    {
        using var patience = new CancellationTokenSource();
        var first = Enumerable.Range(0, 4).Select(i => SendAsync(Publish(i))).ToList();
        var cancelled = _sender.ExecuteAsync(QueueCommand.Transact(Publish(4)), patience.Token).AsTask();
        await patience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        await OpenAsync(first);
        Assert.Equal(4, _sizes.Sum());
    }

    [Fact]
    public async Task A_caller_that_can_be_canceled_lends_its_payload_only_for_the_call()
    {
        using var patience = new CancellationTokenSource();
        var (first, payload) = (Enumerable.Range(0, 2).Select(i => SendAsync(Publish(i))).ToList(), new byte[1]);
        var waiting = _sender.ExecuteAsync(QueueCommand.Transact(QueueOperation.Enqueue(_queue, payload)), patience.Token).AsTask();
        payload[0] = Forbidden;
        Assert.All(await OpenAsync([.. first, waiting]), static reply => Assert.Equal(QueueStatus.Ok, reply.Status));
    }

    [Fact]
    public async Task A_caller_that_blocks_after_its_reply_holds_up_no_other()
    {
        using var free = new ManualResetEventSlim();
        var ahead = Enumerable.Range(0, 2).Select(i => SendAsync(Publish(i))).ToList();
        var blocked = BlockAfterAsync();
        await OpenAsync([.. ahead, SendAsync(Publish(3)), SendAsync(Publish(4))]);
        await SendAsync(Publish(5));
        free.Set();
        await blocked;

        async Task BlockAfterAsync()
        {
            await _sender.ExecuteAsync(QueueCommand.Transact(Publish(2)), Stop).ConfigureAwait(false);
            Assert.True(free.Wait(TimeSpan.FromMinutes(1), Stop));
        }
    }

    [Theory]
    [InlineData(1, 1, 1, false)]
    [InlineData(10, 1, 1, true)]
    [InlineData(1, 10, 1, true)]
    [InlineData(1, 1, 127, false)]
    [InlineData(1, 1, 128, true)]
    [InlineData(1, 1, 2_047, false, MachineBatcher.GatheredMax)]
    [InlineData(1, 1, 2_048, true, MachineBatcher.GatheredMax)]
    public async Task Few_commands_wait_for_a_joined_batch_unless_answers_take_long(
        int answerMs,
        int laterMs,
        int more,
        bool isSent,
        int gatheredMax = TransactionBatcher.GatheredMax
    )
    {
        var clock = new FakeTimeProvider();
        var batcher = new HeldBatcher(gatheredMax) { Time = clock };
        var first = Join(4);
        clock.Advance(TimeSpan.FromMilliseconds(answerMs));
        for (var i = 0; i < 2; i++)
        {
            batcher.Answers[i].SetResult();
            await first[i];
        }

        Assert.Equal(3, batcher.Answers.Count);
        clock.Advance(TimeSpan.FromMilliseconds(laterMs));
        Join(more);
        Assert.Equal(isSent ? 4 : 3, batcher.Answers.Count);

        Task[] Join(int count) =>
            [.. Enumerable.Range(0, count).Select(_ => batcher.JoinAsync(PooledCommand.Of(Publish(0)), default).AsTask())];
    }

    [Fact]
    public async Task Many_waiting_commands_leave_before_the_callers_of_an_answered_batch_resume()
    {
        var batcher = new HeldBatcher { Time = new FakeTimeProvider() };
        var alone = Join(2);
        var joined = Join(2);
        batcher.Answers[0].SetResult();
        await alone[0];
        _ = Join(128);
        Assert.Equal(3, batcher.Answers.Count);

        var sentAtResume = joined[0]
            .ContinueWith(_ => batcher.Answers.Count, Stop, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        batcher.Answers[2].SetResult();
        Assert.Equal(4, await sentAtResume);

        Task[] Join(int count) =>
            [.. Enumerable.Range(0, count).Select(_ => batcher.JoinAsync(PooledCommand.Of(Publish(0)), default).AsTask())];
    }

    private QueueOperation Publish(int number) => QueueOperation.Enqueue(_queue, new[] { (byte)number });

    private Task<QueueReply> SendAsync(QueueOperation operation) => _sender.ExecuteAsync(QueueCommand.Transact(operation), Stop).AsTask();

    /// <summary>Lets the <c>QueueMachine</c> answer after all callers have asked.</summary>
    private Task<QueueReply[]> OpenAsync(IEnumerable<Task<QueueReply>> calls)
    {
        var all = Task.WhenAll(calls);
        _open!.SetResult();
        return all;
    }

    /// <summary>Applies a command at once, so that the order is that of sending.</summary>
    private async Task<Outcome> ProposeAsync(ReadOnlyMemory<byte> command)
    {
        var reply = new ArrayBufferWriter<byte>();
        lock (_gate)
        {
            using var message = new MessageReader();
            message.Open(command);
            var size = 0;
            foreach (var operation in BatchCodec.OperationsOf(message.GetRoot<Wire.Command.Reader>()))
            {
                var payloads = operation.Which switch
                {
                    Wire.Operation.Which.Enqueue => operation.Enqueue.Payload.Span,
                    Wire.Operation.Which.Run => operation.Run.Bytes.Span,
                    _ => default,
                };
                if (payloads.Contains(Forbidden))
                {
                    throw new WetwareException(FailureReason.Denied, "not yours");
                }

                size += operation.Which == Wire.Operation.Which.Run ? operation.Run.Count : 1;
            }

            if (size > 0)
            {
                _sizes.Add(size);
            }

            _machine.Apply(new LogIndex(++_index), time: 1, command.Span, reply);
        }

        await (_open?.Task ?? Task.CompletedTask);
        return Outcome.Committed(LogIndex.Zero, reply.WrittenMemory);
    }

    private sealed class HeldBatcher(int gatheredMax = TransactionBatcher.GatheredMax)
        : CommandBatcher<PooledCommand, QueueStatus>(new(), gatheredMax)
    {
        public List<TaskCompletionSource> Answers { get; } = [];

        protected override ValueTask SendAsync(List<PooledCommand> batch)
        {
            batch.ForEach(static command => command.Answer(QueueStatus.Ok));
            Answers.Add(new());
            return new(Answers[^1].Task);
        }
    }
}
