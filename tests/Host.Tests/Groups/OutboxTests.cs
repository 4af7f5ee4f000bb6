using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core.Identity;
using Wetware.Host.Backup;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Control.Backup;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Testing;

namespace Wetware.Host.Tests.Groups;

/// <summary>
/// Outboxes between groups with real <c>QueueMachine</c>s. Two couriers, which move the messages from the outbox to their queue, take their
/// steps in any order. Also covers outboxes after a recovery.
/// </summary>
public sealed class OutboxTests
{
    private enum Move
    {
        Publish,
        Consume,
        FirstCourier,
        SecondCourier,
        LoseAnswer,
    }

    [Fact]
    [Long]
    public void Each_message_arrives_once_and_in_order() =>
        Property.Check(FsCheck.Fluent.Gen.Elements(Enum.GetValues<Move>()), Run, cases: 50, steps: 150);

    [Fact]
    public void A_recovery_from_a_replica_that_was_behind_skips_no_new_message()
    {
        var folder = Directory.CreateTempSubdirectory("ww-test-");
        using (var key = PeerKey.Create())
        using (var log = ConsensusStore.Open(folder.FullName, key.Peer, "ww", NullLogger.Instance))
        using (
            World ahead = new(),
                behind = new()
        )
        using (var cluster = new OfflineCluster())
        {
            Array.ForEach([ahead, ahead, ahead, behind], static world => world.Publish());
            ahead.Drain();
            (behind.Groups[1], ahead.Groups[1]) = (ahead.Groups[1], behind.Groups[1]);
            cluster.Add(new(1), behind.Groups[0]);
            cluster.Add(new(2), behind.Groups[1]);
            cluster.Continue(log, new MemberInfo(new(1), key.Peer, [], Votes: true), new MemberDirectory(), progress: null);
            behind.Publish();
            behind.Drain();
            Assert.Equal([1], behind.Consumed);
            Assert.NotEqual(0UL, behind.Groups[0].Queues.Current.RevisionOf("ww/groups/queues/out"u8));
            behind.Groups.Clear();
        }

        folder.Delete(recursive: true);
    }

    [Fact]
    public void A_message_keeps_its_time_in_an_outbox()
    {
        using var world = new World();
        world.Publish(
            QueueOperation.Enqueue(World.Outbox.Target, new byte[4], QueueLimits.TimeToLiveMillisecondsMax) with
            {
                IsScheduled = true,
            }
        );
        Assert.True(World.Outbox.DeliverAsync(world, NullLogger.Instance, TestContext.Current.CancellationToken).IsCompletedSuccessfully);
        Assert.Equal(QueueLimits.TimeToLiveMillisecondsMax, world.Groups[1].Queues.Current.NextDue);
    }

    private static void Run(Move[] moves)
    {
        using var world = new World();
        var (first, second) = (world.NewCourier(), world.NewCourier());
        Action[] actions =
        [
            world.Publish,
            world.Consume,
            () => first.Step(isLost: false),
            () => second.Step(isLost: false),
            () => first.Step(isLost: true),
        ];
        Array.ForEach(moves, move => actions[(int)move]());
        world.Drain();
        Assert.Equal(Enumerable.Range(0, moves.Count(static move => move == Move.Publish)), world.Consumed);
    }

    /// <summary>A queue for three messages in group 2, and its outbox in group 1. Every request is answered at once.</summary>
    private sealed class World : IGroupRouter, IDisposable
    {
        public static readonly Outbox Outbox = new(new QueueId(1), new QueueId(1) { Group = new(2) });
        private int _published;

        public World()
        {
            Groups[1].Queues.Apply(Groups[1].Last, time: 5000, GroupCalls.Encode(QueueCommand.Tick).Span, new ArrayBufferWriter<byte>());
            Groups[1].Execute(QueueCommand.CreateQueue("out", new(MessagesMax: 3)));
        }

        public List<OfflineGroup> Groups { get; } = [new(PayloadOptions.InMemory), new(PayloadOptions.InMemory)];

        public List<int> Consumed { get; } = [];

        public void Publish() => Publish(QueueOperation.Enqueue(Outbox.Target, BitConverter.GetBytes(_published++)));

        public void Publish(QueueOperation message)
        {
            var bytes = new ArrayBufferWriter<byte>();
            QueueCodec.Encode(QueueCommand.Transact(QueueOperation.Delete(new byte[1]), message), 0, 0, bytes);
            var command = new Outboxes(this, NullLogger.Instance).RedirectAsync(new(1), bytes.WrittenMemory, [Outbox.Target], 0, default);
            Groups[0].Apply(command.AsTask().Result);
        }

        public SteppedNode NewCourier() => new(this, static node => Outbox.DeliverAsync(node, NullLogger.Instance, default));

        public void Consume()
        {
            foreach (var message in Groups[1].Queues.Ask(QueueQuery.Scan(Outbox.Target, 0, 1)).Entries)
            {
                Consumed.Add(BitConverter.ToInt32(message.Payload.Span));
                Groups[1].Execute(QueueCommand.Purge(Outbox.Target, message.Offset + 1));
            }
        }

        public void Drain()
        {
            for (var i = 0; i <= _published; i++)
            {
                Assert.True(Outbox.DeliverAsync(this, NullLogger.Instance, default).IsCompletedSuccessfully);
                Consume();
            }
        }

        public TimeProvider Time => TimeProvider.System;

        public Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken)
        {
            var (group, answer) = (Groups[(int)request.Group.Value - 1], new ArrayBufferWriter<byte>());
            if (request.Kind != RequestKind.Command)
            {
                group.Queues.Query(request.Bytes.Span, answer);
            }

            return Task.FromResult(
                Outcome.Committed(default, request.Kind != RequestKind.Command ? answer.WrittenMemory : group.Apply(request.Bytes.Span))
            );
        }

        public void Dispose() => Groups.ForEach(static group => group.Dispose());
    }
}
