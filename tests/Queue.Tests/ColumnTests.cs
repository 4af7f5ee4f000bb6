using System.Buffers;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;
using Property = Wetware.Testing.Property;

namespace Wetware.Queue.Tests;

/// <summary>The fields of messages, at sizes that generated programs do not reach.</summary>
public sealed class ColumnTests
{
    [Theory]
    [InlineData(65_535u, 65_535u)]
    [InlineData(65_536u, 1u)]
    [InlineData(uint.MaxValue, 0x1234_5678u)]
    public void A_page_keeps_any_number_of_leases_also_when_it_is_copied_and_thinned(uint lease, uint attempts)
    {
        var page = new MessagePage { IsClosed = true };
        page.Add();
        page[200].State = MessageState.Dead;
        page.SetTries(200, new(lease, attempts));
        var copy = page.Copy(epoch: 2);
        page.SetTries(200, new(1, 1));
        copy.Thin();
        Assert.Equal([new DeliveryCount(1, 1), new(lease, attempts), new(0, 0)], [page.TriesOf(200), copy.TriesOf(200), copy.TriesOf(199)]);
    }

    [Fact]
    public void Thousands_of_groups_keep_their_order_while_some_messages_expire_and_a_capture_is_held()
    {
        var (replica, random) = (new Replica(), new Prng(Property.Seed()));
        var (queue, lines, groups) = (replica.Queue("q"), new Dictionary<ulong, Queue<ulong>>(), new List<ulong>());
        for (var batch = 0; batch < 20; batch++)
        {
            var operations = new QueueOperation[1000];
            for (var i = 0; i < operations.Length; i++)
            {
                var (group, expires) = (1 + random.Below(5000), random.Chance(0.3));
                operations[i] = QueueOperation.Enqueue(queue, default) with
                {
                    Group = group,
                    TimeToLiveMilliseconds = expires ? 1 + random.Below(9) : 0,
                };
                lines.TryAdd(group, []);
                if (!expires)
                {
                    lines[group].Enqueue((ulong)groups.Count);
                }

                groups.Add(group);
            }

            replica.Do(QueueCommand.Transact(operations));
            replica.Now++;
        }

        var (expected, capture, written) = (replica.Snapshot(), replica.Machine.Capture(), new ArrayBufferWriter<byte>());
        replica.Now += 10;
        while (replica.Lease(queue, 700) is [_, ..] leased)
        {
            Assert.Distinct(leased.Select(message => groups[(int)message.Token.Offset]));
            Assert.All(leased, message => Assert.Equal(lines[groups[(int)message.Token.Offset]].Dequeue(), message.Token.Offset));
            replica.Do(QueueCommand.Transact([.. leased.Select(message => QueueOperation.Ack(queue, message.Token))]));
        }

        Assert.All(lines.Values, Assert.Empty);
        capture.Write(written);
        capture.Release();
        Assert.True(written.WrittenSpan.SequenceEqual(expected));
    }
}
