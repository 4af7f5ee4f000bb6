using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>How a lease is kept, on a clock that the tests move.</summary>
public sealed class LeaseKeeperTests
{
    private const uint Visibility = 30_000;
    private static readonly TimeSpan s_third = TimeSpan.FromMilliseconds(Visibility / 3);
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    private readonly FakeTimeProvider _time = new();
    private readonly Commands _commands = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_lease_is_extended_each_time_a_third_has_passed()
    {
        await using var keeper = Keep();
        for (var i = 0; i < 100; i++)
        {
            _time.Advance(s_third - TimeSpan.FromMilliseconds(1));
            Assert.Equal(0, _commands.Waiting);
            _time.Advance(TimeSpan.FromMilliseconds(1));
            await _commands.ReplyAsync(QueueStatus.Ok);
        }

        Assert.False(keeper.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_lease_is_lost_when_the_queue_says_so()
    {
        await using var keeper = Keep();
        _time.Advance(s_third);
        await _commands.ReplyAsync(QueueStatus.LeaseLost);
        await LostAsync(keeper);
    }

    [Fact]
    public async Task A_lease_that_cannot_be_extended_is_lost_when_its_time_is_over_and_not_before()
    {
        await using var keeper = Keep();
        _time.Advance(s_third);
        await _commands.ReplyAsync(null);
        _time.Advance(s_third);
        await _commands.ReplyAsync(null);
        Assert.False(keeper.Lost.IsCancellationRequested);
        _time.Advance(s_third);
        await LostAsync(keeper);
    }

    [Fact]
    public async Task A_queue_that_does_not_answer_costs_the_lease_and_not_the_holder()
    {
        await using var keeper = Keep();
        _time.Advance(s_third);
        await _commands.NextAsync();
        _time.Advance(2 * s_third);
        await LostAsync(keeper);
    }

    [Fact]
    public async Task A_keeper_that_was_stopped_asks_for_nothing_and_loses_nothing()
    {
        var keeper = Keep();
        await keeper.DisposeAsync();
        _time.Advance(10 * s_third);
        Assert.Equal(0, _commands.Waiting);
        Assert.False(keeper.Lost.IsCancellationRequested);
    }

    private static async Task LostAsync(LeaseKeeper keeper)
    {
        var lost = new TaskCompletionSource();
        await using var told = keeper.Lost.Register(lost.SetResult);
        await lost.Task.WaitAsync(s_patience, Limit);
    }

    private LeaseKeeper Keep() => new(_commands, new QueueId(1), new LeaseToken(1, 1), Visibility, _time);

    /// <summary>Shows each command to the test, which decides on its reply.</summary>
    private sealed class Commands : IQueueCommands
    {
        private readonly Channel<TaskCompletionSource<QueueReply>> _asked = Channel.CreateUnbounded<TaskCompletionSource<QueueReply>>();

        public int Waiting => _asked.Reader.Count;

        public async ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default)
        {
            var reply = new TaskCompletionSource<QueueReply>();
            Invariant.Check(_asked.Writer.TryWrite(reply));
            return await reply.Task.WaitAsync(cancellationToken);
        }

        public Task<TaskCompletionSource<QueueReply>> NextAsync() => _asked.Reader.ReadAsync(Limit).AsTask().WaitAsync(s_patience, Limit);

        /// <summary>
        /// Answers the next command. The keeper handles the reply before this returns. A null status fails the command as unavailable.
        /// </summary>
        public async Task ReplyAsync(QueueStatus? status)
        {
            var reply = await NextAsync();
            if (status is { } said)
            {
                reply.SetResult(new QueueReply { Status = said });
            }
            else
            {
                reply.SetException(new WetwareException(FailureReason.Unavailable, "no majority"));
            }
        }
    }
}
