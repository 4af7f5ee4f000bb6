using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

/// <summary>Concurrent transactions that are sent together.</summary>
public sealed class CommandJoinerTests
{
    private const int Callers = 40;
    private static readonly QueueId s_queue = new(1);
    private readonly Lock _gate = new();
    private readonly List<QueueCommand> _sent = [];
    private readonly TaskCompletionSource _open = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_caller_gets_the_outcome_of_its_own_message()
    {
        var joiner = new CommandJoiner(SendAsync);
        var replies = await PublishAsync(joiner, Callers);
        Assert.All(replies, static (reply, number) => Assert.Equal((ulong)number, Assert.Single(reply.Outcomes).Offset));
        Assert.Equal(Callers, _sent.Sum(static command => command.Operations.Count));
        Assert.All(_sent, static command => Assert.All(command.Operations, static operation => Assert.Null(operation.Key)));
        // The first ones were sent at once, and the others together.
        Assert.Equal(3, _sent.Count);
    }

    [Fact]
    public async Task Puts_are_joined_unless_they_have_the_same_key()
    {
        var joiner = new CommandJoiner(SendAsync);
        var puts = Enumerable
            .Range(0, Callers)
            .Select(static i => QueueCommand.Transact(QueueOperation.Put(new[] { (byte)(i % 10) }, new byte[1])));
        var replies = Task.WhenAll(puts.Select(put => joiner.ExecuteAsync(put, Stop).AsTask()));
        _open.SetResult();
        await replies;
        Assert.Equal(6, _sent.Count);
        Assert.All(_sent, static command => Assert.Distinct(command.Operations.Select(static put => put.Key!.Value.Span[0])));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_refused_message_does_not_affect_the_others(bool isThrown)
    {
        var joiner = new CommandJoiner(SendAsync);
        var replies = new List<Task<QueueReply>>();
        for (var i = 0; i < Callers; i++)
        {
            replies.Add(joiner.ExecuteAsync(Publish(i == 20 ? 255 : i), Stop).AsTask());
        }

        _open.SetResult();
        for (var i = 0; i < Callers; i++)
        {
            if (i != 20)
            {
                Assert.Equal((ulong)i, Assert.Single((await replies[i]).Outcomes).Offset);
            }
            else if (isThrown)
            {
                Assert.Equal(FailureReason.Denied, (await Assert.ThrowsAsync<WetwareException>(() => replies[i])).Reason);
            }
            else
            {
                Assert.Equal(QueueStatus.Full, (await replies[i]).Status);
            }
        }

        ValueTask<QueueReply> SendAsync(QueueCommand command, CancellationToken cancellationToken) =>
            !command.Operations.Any(static operation => operation.Payload.Span[0] == 255) ? this.SendAsync(command, cancellationToken)
            : isThrown ? throw new WetwareException(FailureReason.Denied, "not yours")
            : ValueTask.FromResult(new QueueReply { Status = QueueStatus.Full });
    }

    [Fact]
    public async Task Payloads_of_any_size_reach_the_check_of_limits()
    {
        _open.SetResult();
        var command = QueueCommand.Transact([.. Enumerable.Repeat(QueueOperation.Enqueue(s_queue, new byte[16 << 20]), 200)]);
        Assert.Equal(200, (await new CommandJoiner(SendAsync).ExecuteAsync(command, Stop)).Outcomes.Count);
    }

    [Fact]
    public async Task A_caller_that_gives_up_while_waiting_publishes_nothing_and_can_reuse_its_payload()
    {
        var joiner = new CommandJoiner(SendAsync);
        using var patience = new CancellationTokenSource();
        var first = Enumerable.Range(0, 4).Select(i => joiner.ExecuteAsync(Publish(i), Stop).AsTask()).ToList();
        var payload = new byte[] { 4 };
        var cancelled = joiner.ExecuteAsync(QueueCommand.Transact(QueueOperation.Enqueue(s_queue, payload)), patience.Token).AsTask();
        await patience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        payload[0] = 5;
        _open.SetResult();
        await Task.WhenAll(first);
        Assert.Equal(4, _sent.Sum(static command => command.Operations.Count));
    }

    private static QueueCommand Publish(int number) => QueueCommand.Transact(QueueOperation.Enqueue(s_queue, new[] { (byte)number }));

    private async Task<QueueReply[]> PublishAsync(CommandJoiner joiner, int count)
    {
        var replies = Enumerable.Range(0, count).Select(i => joiner.ExecuteAsync(Publish(i), Stop).AsTask()).ToList();
        _open.SetResult();
        return await Task.WhenAll(replies);
    }

    /// <summary>Waits until all callers have asked, and answers with the payloads as offsets.</summary>
    private async ValueTask<QueueReply> SendAsync(QueueCommand command, CancellationToken cancellationToken)
    {
        await _open.Task.WaitAsync(cancellationToken);
        lock (_gate)
        {
            _sent.Add(command);
        }

        return new QueueReply
        {
            Outcomes =
            [
                .. command.Operations.Select(static operation => new OperationResult(OperationOutcome.Done, operation.Payload.Span[0])),
            ],
        };
    }
}
