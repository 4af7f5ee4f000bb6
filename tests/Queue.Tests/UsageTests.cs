using System.Text;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

public sealed class UsageTests
{
    [Fact]
    public void The_lag_of_a_queue_is_that_of_its_slowest_reader()
    {
        var replica = new Replica();
        var queue = replica.Queue("events");
        for (var i = 0; i < 10; i++)
        {
            replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(queue, new byte[1])));
        }

        Assert.Equal(0, Lag());
        Commit(ReaderKeys.Prefix("events") + "b", queue, 7);
        Assert.Equal(3, Lag());
        Commit(ReaderKeys.Prefix("events") + "a", queue, 9);
        Commit(ReaderKeys.Prefix("events") + "c", queue, 8);
        Assert.Equal(3, Lag());

        // These positions are of a former queue of that name, and of another queue.
        Commit(ReaderKeys.Prefix("events") + "d", new(queue.Value + 1), 0);
        Commit(ReaderKeys.Prefix("events2") + "a", queue, 0);
        Assert.Equal(3, Lag());

        long Lag() => replica.Machine.UsageOf(queue)!.Value.ReaderLag;

        void Commit(string key, QueueId of, ulong position) =>
            replica.Do(QueueCommand.Transact(QueueOperation.Put(Encoding.UTF8.GetBytes(key), ReaderKeys.Encode(of, position))));
    }
}
