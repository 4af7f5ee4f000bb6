using System.Buffers;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core.Identity;
using Wetware.Fuzz.Raft;
using Wetware.Host.Backup;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Control.Backup;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Testing;

namespace Wetware.Host.Tests.Groups;

/// <summary>
/// A queue that a split moves to a new group answers like a twin queue that is never moved, with any order of the steps of clients and two
/// nodes.
/// </summary>
[Medium]
public sealed class SplitterTests
{
    private static readonly PayloadOptions s_small = PayloadOptions.InMemory with { ChunkBytes = 4096 };

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Clients_see_no_difference(int level) =>
        Property.Check(FsCheck.Fluent.Gen.Choose(0, 9_999), moves => Run(moves, level), cases: 30, steps: 200);

    /// <summary>A cluster of an earlier release can stop at any step of a split. Both groups are raised before the next one.</summary>
    [Theory]
    [InlineData(ClusterLevel.First)]
    [InlineData(ClusterLevel.Seventh)]
    [InlineData(ClusterLevel.Ninth)]
    public void The_level_can_be_raised_between_any_two_steps(int level)
    {
        for (var (steps, hasEnded) = (0, false); !hasEnded; steps++)
        {
            using var world = new World(level);

            // The message of move 720 expires during its delay, which changes the order of the timers from level 10 on.
            Array.ForEach([0, 20, 40, 60, 4, 160, 720, 7, 4], world.Use);
            var node = world.NewNode();
            for (var i = 0; i < steps; i++)
            {
                node.Step(isLost: false);
            }

            hasEnded = world.Plan is null;
            world.Groups.ForEach(static group => group.Execute(QueueCommand.RaiseLevel(ClusterLevel.Min)));
            Array.ForEach([80, 4, 6], world.Use);
            world.Finish();
            Assert.Same(world.Groups[1], world.Home);
            world.Compare();
        }
    }

    [Fact]
    public void An_update_during_the_copy_arrives_with_the_queue()
    {
        using var world = new World(level: 2);
        var (node, before) = (world.NewNode(), new QueueOptions(Dedupe: true, AttemptsMax: 2));
        while (world.Groups[1].Queues.Current.Find("q") != World.Queue)
        {
            node.Step(isLost: false);
        }

        var after = before with { AttemptsMax = 5, RetentionMilliseconds = 60_000 };
        world.Both(QueueCommand.UpdateQueue(World.Queue, before, after));
        world.Finish();
        Assert.Equal(
            QueueStatus.Ok,
            QueueCodec.DecodeReply(world.Groups[1].Apply(GroupCalls.Encode(QueueCommand.CreateQueue("q", after)).Span)).Status
        );
    }

    [Fact]
    public void A_large_queue_opens_in_steps_that_survive_restarts_of_the_group_and_of_the_split()
    {
        using var world = new World(level: 2);
        foreach (var numbers in Enumerable.Range(0, 56_000).Chunk(7_000))
        {
            world.Both(
                QueueCommand.Transact([
                    .. numbers.Select(static n =>
                        QueueOperation.Enqueue(World.Queue, BitConverter.GetBytes(n), new byte[1]) with
                        {
                            Group = (ulong)(n % 3 == 0 ? 1 + (n % 500) : 0),
                        }
                    ),
                ])
            );
        }

        var node = world.NewNode();
        while (world.Plan?.IsAt(SplitPlan.Copying) == true)
        {
            node.Step(isLost: false);
        }

        // The purge deletes messages that were already copied, so the new group must remove its copies. It also unblocks the next message
        // of each message group, which gets a late place in the delivery order.
        world.Both(QueueCommand.Purge(World.Queue, 32_000));
        while (world.Plan?.IsAt(SplitPlan.Closed) == true)
        {
            var repeats = world.Repeats.Count;
            node.Step(isLost: false);
            if (world.Repeats.Count > repeats)
            {
                world.Restart(1);
                node = world.NewNode();
            }
        }

        Assert.Equal(
            [TransferStep.Messages, TransferStep.Messages, TransferStep.Open, TransferStep.Open, TransferStep.Open],
            world.Repeats
        );
        world.Finish();
        var lease = QueueCommand.Lease(World.Queue, QueueLimits.LeaseCountMax, 9_000);
        while (world.Home.Queues.Current.Stats(World.Queue)!.Value.Ready > 0)
        {
            world.Both(lease);
        }

        world.Compare();
    }

    [Fact]
    public void A_large_queue_moves_in_parts()
    {
        using var world = new World();
        foreach (var numbers in Enumerable.Range(0, 70_000).Chunk(7_000))
        {
            world.Both(
                QueueCommand.Transact([
                    .. numbers.Select(static n =>
                        QueueOperation.Enqueue(World.Queue, BitConverter.GetBytes(n), new byte[n == 9 ? 8 << 20 : 1])
                    ),
                ])
            );
        }

        var node = world.NewNode();
        while (world.Plan?.IsAt(SplitPlan.Copying) == true)
        {
            node.Step(isLost: false);
        }

        world.Both(QueueCommand.Purge(World.Queue, 30_000));
        world.Finish();
        world.Both(
            QueueCommand.Transact([
                .. Enumerable
                    .Range(69_000, 2_000)
                    .Select(static n => QueueOperation.Enqueue(World.Queue, BitConverter.GetBytes(n), new byte[1])),
            ])
        );
        world.Compare();
    }

    [Fact]
    [Long]
    public void Dedupe_keys_that_were_chosen_for_one_bucket_move_in_parts()
    {
        using var world = new World();
        var keys = Enumerable.Range(0, int.MaxValue).Select(BitConverter.GetBytes).Where(static key => SHA256.HashData(key)[0] % 32 == 0);
        var commands = keys.Take(17_000).Select(static key => QueueOperation.Enqueue(World.Queue, key, new byte[1])).Chunk(8_000).ToList();
        commands.ForEach(operations => world.Both(QueueCommand.Transact(operations)));
        world.Finish();
        commands.ForEach(operations => world.Both(QueueCommand.Transact(operations)));
        world.Compare();
    }

    [Theory]
    [InlineData(6)]
    [InlineData(16)]
    [InlineData(25)]
    [InlineData(28)]
    [Long]
    public void A_recovery_completes_or_undoes_it(int steps)
    {
        var folder = Directory.CreateTempSubdirectory("ww-test-");
        using (var key = PeerKey.Create())
        using (var log = ConsensusStore.Open(folder.FullName, key.Peer, "ww", NullLogger.Instance))
        using (var world = new World())
        using (var cluster = new OfflineCluster())
        {
            Array.ForEach([0, 20, 40, 60, 4], world.Use);
            for (var (node, i) = (world.NewNode(), 0); i < steps; i++)
            {
                node.Step(isLost: false);
            }

            cluster.Add(new(1), world.Groups[0]);
            cluster.Add(new(2), world.Groups[1]);
            cluster.Continue(log, new MemberInfo(new(1), key.Peer, [], Votes: true), new MemberDirectory(), progress: null);
            Assert.Null(world.Plan);
            Assert.Equal(steps > 20, world.Home == world.Groups[1]);
            world.Compare();
            world.Groups.RemoveRange(0, 2);
        }

        folder.Delete(recursive: true);
    }

    private static void Run(int[] moves, int level)
    {
        using var world = new World(level);
        SteppedNode[] nodes = [world.NewNode(), world.NewNode()];
        foreach (var move in moves)
        {
            if (move % 20 < 9)
            {
                world.Use(move);
            }
            else if (move % 20 < 19)
            {
                nodes[move % 20 < 12 ? 0 : 1].Step(isLost: move > 9_700);
            }
            else
            {
                world.Restart(move / 20 % 2);
            }
        }

        world.Finish();
        Array.ForEach(nodes, static node => node.Step(isLost: false));
        Assert.Same(world.Groups[1], world.Home);
        world.Compare();
    }

    /// <summary>
    /// Three groups: the source of the split, which also has the directory of groups; the new group; and the group of the twin queue. Every
    /// request is answered at once.
    /// </summary>
    private sealed class World : IGroupRouter, IDisposable
    {
        public static readonly QueueId Queue = new(1);
        private readonly List<LeaseToken> _leases = [new(0, 1)];

        public World(int level = 1)
        {
            Groups.ForEach(group => group.Execute(QueueCommand.RaiseLevel(level)));
            Both(QueueCommand.CreateQueue("q", new(Dedupe: true, AttemptsMax: 2)));
            Groups[0].Execute(QueueCommand.Transact(new SplitPlan(new(1), new(2), [Queue.Value]).Start()));
        }

        public List<OfflineGroup> Groups { get; } = [new(s_small), new(s_small), new(s_small)];

        /// <summary>The steps that the new group has asked to repeat.</summary>
        public List<TransferStep> Repeats { get; } = [];

        public OfflineGroup Home => Groups[Groups[0].Queues.Current.RevisionOf(QueueMove.KeyOf(Queue)) == 0 ? 0 : 1];

        public SplitPlan? Plan => SplitPlan.Decode(Groups[0].List(SplitPlan.Key));

        public void Use(int move)
        {
            var (n, lease) = ((uint)move / 20, _leases[^(1 + (move / 20 % Math.Min(3, _leases.Count)))]);
            var message = QueueOperation.Enqueue(Queue, new[] { (byte)(n % 64) }, BitConverter.GetBytes(n), n % 6 == 0 ? 9_000 + n : 0) with
            {
                Group = n % 3,
                Priority = (byte)(n % 2),
                Headers = new byte[n % 5],
                TimeToLiveMilliseconds = n % 7 * 9_000,
            };
            Both(
                (move % 20) switch
                {
                    < 4 => QueueCommand.Transact(message),
                    < 6 => QueueCommand.Lease(Queue, 1, 9_000),
                    6 => QueueCommand.Transact(QueueOperation.Ack(Queue, lease)),
                    _ => QueueCommand.Transact(QueueOperation.Nack(Queue, lease, n % 2 * 9_000)),
                }
            );
        }

        public void Both(QueueCommand command)
        {
            var bytes = GroupCalls.Encode(command);
            var reply = Home.Apply(bytes.Span);
            if (QueueCodec.DecodeReply(reply) is { Status: not QueueStatus.QueueMoving } decoded)
            {
                Assert.True(Groups[2].Apply(bytes.Span).Span.SequenceEqual(reply.Span));
                _leases.AddRange(decoded.Messages.Select(static message => message.Token));
            }
        }

        public void Restart(int group)
        {
            var snapshot = new ArrayBufferWriter<byte>();
            Groups[group].Queues.Current.Snapshot(snapshot);
            Groups[group].Queues.Current.Restore(new BytesInMemory(snapshot.WrittenMemory));
        }

        public SteppedNode NewNode() =>
            new(this, static node => Splitter.RunAsync(node, static () => Task.CompletedTask, NullLogger.Instance, default));

        public void Finish() =>
            Assert.Null(Splitter.RunAsync(this, static () => Task.CompletedTask, NullLogger.Instance, default).Exception);

        /// <summary>Lets time pass, and leases what becomes ready.</summary>
        public void Compare()
        {
            Assert.Single(Groups[..2], static group => group.Queues.Current.Find("q") == Queue);
            var lease = GroupCalls.Encode(QueueCommand.Lease(Queue, 100, 9_000));
            for (var time = 0UL; time < 60_000; time += 6_000)
            {
                Assert.Equal(Next(Groups[2].Queues.Current, time), Next(Home.Queues.Current, time));
            }

            (string, QueueStats?) Next(QueueMachine machine, ulong time)
            {
                var reply = new ArrayBufferWriter<byte>();
                machine.Apply(machine.Applied.Next, time, lease.Span, reply);
                return (Convert.ToHexString(reply.WrittenSpan), machine.Stats(Queue));
            }
        }

        public TimeProvider Time => TimeProvider.System;

        public Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken)
        {
            var (group, answer) = (Groups[(int)request.Group.Value - 1], new ArrayBufferWriter<byte>());
            if (request.Kind == RequestKind.Command)
            {
                var reply = group.Apply(request.Bytes.Span);
                if (group == Groups[1] && QueueCodec.DecodeReply(reply).Status == QueueStatus.QueueNotEmpty)
                {
                    using var message = new Capnp.MessageReader();
                    message.Open(request.Bytes);
                    Repeats.Add((TransferStep)message.GetRoot<Protocol.Queues.Generated.Command.Reader>().Transfer.Step);
                }

                return Task.FromResult(Outcome.Committed(default, reply));
            }

            group.Queues.Query(request.Bytes.Span, answer);
            return Task.FromResult(Outcome.Committed(default, answer.WrittenMemory));
        }

        public void Dispose() => Groups.ForEach(static group => group.Dispose());
    }
}
