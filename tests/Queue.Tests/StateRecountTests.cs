using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

public class StateRecountTests
{
    [Theory]
    [InlineData("a message is counted in another state")]
    [InlineData("a byte is counted twice")]
    [InlineData("a lease has no timer")]
    [InlineData("a queue out of service has a timer")]
    [InlineData("the digest misses a change")]
    public void A_corrupted_state_fails(string corruption)
    {
        var replica = new Replica();
        var id = Fill(replica, messages: 3);
        var leased = replica.Lease(id)[0].Token.Offset;
        var state = StateOf(replica.Machine);
        var queue = state.Queues.Find(id)!;
        replica.Machine.CheckInvariants();

        switch (corruption)
        {
            case "a message is counted in another state":
                queue.Ready--;
                queue.Dead++;
                break;
            case "a byte is counted twice":
                queue.Bytes++;
                break;
            case "a lease has no timer":
                state.Timers.Remove(queue, queue.Index.Find(leased));
                break;
            case "a queue out of service has a timer":
                queue.Phase = QueuePhase.Leaving;
                break;
            default:
                state.Messages[queue.First].SortKey++;
                break;
        }

        Assert.Throws<InvariantException>(replica.Machine.CheckInvariants);
    }

    [Fact]
    public void Pages_on_disk_stay_there()
    {
        var replica = new Replica();
        Fill(replica, messages: 5_000);
        var messages = StateOf(replica.Machine).Messages;
        var before = (messages.Cache.Count, messages.Bytes, replica.Machine.Digest);
        Assert.True(before.Count > 0);

        replica.Machine.CheckInvariants();

        Assert.Equal(before, (messages.Cache.Count, messages.Bytes, replica.Machine.Digest));
    }

    private static QueueId Fill(Replica replica, int messages)
    {
        var queue = replica.Queue("jobs");
        for (var i = 0; i < messages; i++)
        {
            replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(queue, new byte[1])));
        }

        return queue;
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_state")]
    private static extern ref QueueState StateOf(QueueMachine machine);
}
