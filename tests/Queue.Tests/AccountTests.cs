using Wetware.Protocol.Queues;
using Wetware.Queue.Keys;

namespace Wetware.Queue.Tests;

/// <summary>No account can exhaust a resource that all accounts share.</summary>
public sealed class AccountTests : IDisposable
{
    private const uint Greedy = 7;
    private const uint Modest = 8;
    private readonly Replica _queue = new();

    public void Dispose() => _queue.Machine.Dispose();

    [Fact]
    public void An_account_leaves_room_for_the_queues_of_others()
    {
        for (var i = 0; i < QueueLimits.AccountQueuesMax; i++)
        {
            Assert.Equal(QueueStatus.Ok, Create(Greedy, $"greedy/{i}").Status);
        }

        _queue.Reincarnate();
        Assert.Equal(QueueStatus.AccountFull, Create(Greedy, "one more").Status);
        Assert.Equal(QueueStatus.Ok, Create(Greedy, "greedy/0").Status);
        Assert.Equal(QueueStatus.Ok, Create(Modest, "modest").Status);
        _queue.Do(QueueCommand.DeleteQueue(_queue.Machine.Find("greedy/0")));
        Assert.Equal(QueueStatus.Ok, Create(Greedy, "one more").Status);
    }

    [Fact]
    public void An_account_ends_only_its_own_sessions()
    {
        var others = Do(Modest, QueueCommand.OpenSession).Session;
        var first = Do(Greedy, QueueCommand.OpenSession).Session;
        for (var i = 1; i < QueueLimits.SessionsMax + 10; i++)
        {
            Do(Greedy, QueueCommand.OpenSession);
        }

        _queue.Reincarnate();
        Assert.Equal(QueueStatus.SessionUnknown, _queue.Do(QueueCommand.Tick, first, 1).Status);
        Assert.Equal(QueueStatus.Ok, _queue.Do(QueueCommand.Tick, others, 1).Status);
    }

    [Theory]
    [InlineData(3, 1000)]
    [InlineData(1000, 35)]
    public void An_account_leaves_room_for_the_keys_and_values_of_others(int count, long bytes)
    {
        using var state = new QueueState(PayloadOptions.InMemory);
        var keys = new KeyOperations(state, new KeyLimits(count, bytes));
        Assert.All("abc", key => Assert.Equal(QueueStatus.Ok, Put(Greedy, key, 9)));
        Assert.Equal(QueueStatus.AccountFull, Put(Greedy, 'd', 9));
        Assert.Equal(QueueStatus.Ok, Put(Greedy, 'a', QueueLimits.ValueBytesMax));
        Assert.Equal(QueueStatus.Ok, Put(Modest, 'd', 9));
        state.Keys.Delete("b"u8);
        Assert.Equal(QueueStatus.Ok, Put(Greedy, 'e', 9));

        QueueStatus Put(uint account, char key, int length)
        {
            keys.Begin(account);
            var status = keys.CheckPut([(byte)key], length, timeToLive: 0);
            _ = status == QueueStatus.Ok && keys.Put([(byte)key], new byte[length], timeToLive: 0, out _) == OperationOutcome.Done;
            return status;
        }
    }

    [Fact]
    public void The_replies_of_an_account_end_only_its_own_sessions()
    {
        var others = Do(Modest, QueueCommand.OpenSession).Session;
        var (queue, payload, sessions) = (Create(Greedy, "large").Queue, new byte[256 << 10], new List<ulong>());
        while (sessions.Count * (long)payload.Length <= QueueLimits.SessionBytesTotalMax)
        {
            sessions.Add(Do(Greedy, QueueCommand.OpenSession).Session);
            _queue.Do(QueueCommand.Transact(QueueOperation.Enqueue(queue, payload)));
            Assert.Single(_queue.Do(QueueCommand.Lease(queue, 1, 60_000), sessions[^1], 1).Messages);
        }

        Assert.Equal(QueueStatus.Malformed, _queue.Do(QueueCommand.Tick, sessions[^1], 1).Status);
        Assert.Single(_queue.Do(QueueCommand.Lease(queue, 1, 60_000), sessions[^1], 1).Messages);
        Assert.Equal(QueueStatus.SessionUnknown, _queue.Do(QueueCommand.Tick, sessions[0], 2).Status);
        Assert.Equal(QueueStatus.Ok, _queue.Do(QueueCommand.Tick, others, 1).Status);
    }

    [Fact]
    public void Revocations_and_the_policy_have_room_when_accounts_have_taken_all_queues()
    {
        var made = Enumerable.Range(0, QueueLimits.QueuesMax).Select(i => Create(i % 2 == 0 ? Greedy : Modest, $"{i}").Status).ToArray();
        Assert.Equal(QueueStatus.QueuesFull, made[^1]);
        Assert.Equal(QueueStatus.Ok, Create(0, "ww/revocations").Status);
        Assert.Equal(QueueStatus.QueuesFull, Create(0, "ww/other").Status);
        Assert.Equal(QueueStatus.Ok, Create(0, "ww/policy").Status);
    }

    private QueueReply Create(uint account, string name) => Do(account, QueueCommand.CreateQueue(name, default));

    private QueueReply Do(uint account, QueueCommand command) => _queue.Apply(QueueCodec.ForAccount(Replica.Encode(command), account));
}
