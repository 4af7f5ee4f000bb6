using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

public class ExpectedOffsetTests
{
    [Fact]
    public void The_condition_needs_level_2_and_outlasts_the_messages_and_a_snapshot()
    {
        var replica = new Replica();
        var log = replica.Queue("log");
        Assert.Equal(QueueStatus.Malformed, Append(log, 0));
        replica.Do(QueueCommand.RaiseLevel(2));
        Assert.Equal(QueueStatus.OffsetDiffers, Append(log, 1));
        Assert.Equal(QueueStatus.Ok, Append(log, 0));

        replica.Do(QueueCommand.Purge(log, 1));
        replica.Reincarnate();
        Assert.Equal(QueueStatus.OffsetDiffers, Append(log, 0));
        Assert.Equal(QueueStatus.Ok, Append(log, 1));
        Assert.Equal(QueueStatus.QueueUnknown, Append(new QueueId(99), 0));
        Assert.Equal(2UL, replica.Stats(log).Accepted);

        QueueStatus Append(QueueId queue, ulong offset) =>
            replica.Do(QueueCommand.Transact(QueueOperation.ExpectOffset(queue, offset), QueueOperation.Enqueue(log, new byte[1]))).Status;
    }
}
