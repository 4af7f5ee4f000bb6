using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Consensus.Transport;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Raft;

namespace Wetware.Host.Tests.Consensus;

[Long]
public sealed class ReplayTests : IMessageTransport
{
    private const ulong Entries = 100_000;

    private static readonly GroupId s_group = new(1);
    private static readonly NodeId s_self = new(1);
    private static readonly NodeId s_leader = new(2);
    private readonly List<MessageType> _sent = [];

    [Fact]
    public void A_long_log_is_replayed_in_turns_with_answers_and_status_between_them()
    {
        var command = new byte[sizeof(ulong)];
        var (groups, logs, queues, group) = Restarted(new SumMachine(), Enumerable.Repeat(command, (int)Entries));
        var turns = 0;
        while (groups.Turn(logs, queues, [Heartbeat()], isTick: turns % 10 == 0, now: turns))
        {
            turns++;
            Assert.Equal(MessageType.MsgHeartbeatResp, _sent[^1]);
            Assert.Equal(turns, _sent.Count);
            Assert.Equal(s_leader, group.Status.Leader);
            Assert.False(group.Status.IsReady);
            Assert.InRange(group.Status.Applied.Value, 1UL, Entries);
        }

        Assert.InRange(turns, 10, 1000);
        Assert.Equal(Entries + 1, group.Status.Applied.Value);
        Assert.True(group.Status.IsReady);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Small_entries_with_much_work_are_replayed_in_turns(bool purges)
    {
        const int Steps = 100;
        const int Step = 1_024;
        var queue = new QueueId(1);
        using var machine = new ReplicatedQueues(PayloadOptions.InMemory);
        var publish = QueueCommand.Transact([.. Enumerable.Repeat(QueueOperation.Enqueue(queue, default, purges ? 9_000UL : 500), Step)]);
        QueueCommand[] filling =
        [
            QueueCommand.RaiseLevel(Protocol.ClusterLevel.Max),
            QueueCommand.CreateQueue("q", default),
            .. Enumerable.Repeat(publish, Steps),
        ];
        var backlog = Enumerable.Range(1, Steps).Select(i => purges ? QueueCommand.Purge(queue, (ulong)i * Step) : QueueCommand.Tick);
        var (groups, logs, queues, group) = Restarted(machine, filling.Concat(backlog).Select(Encode), laterFrom: filling.Length);
        var delayed = new List<long>();
        for (var hasMore = true; hasMore; )
        {
            hasMore = groups.Turn(logs, queues, [Heartbeat()], isTick: false, now: 0);
            delayed.Add((long)machine.Current.Stats(queue)!.Value.Delayed);
        }

        Assert.InRange(delayed.Zip(delayed.Skip(1), static (before, after) => before - after).Max(), Step, 10 * Step);
        Assert.Equal((0, group.Status.Commit), (delayed[^1], group.Status.Applied));
    }

    [Fact]
    public void Deleted_keys_release_their_memory_within_a_minute()
    {
        const int ticksPerMinute = 60 * 20;
        var machine = new ReplicatedQueues(PayloadOptions.InMemory);
        var (groups, logs, queues, group) = Restarted(machine, KeysThatAreDeleted());
        List<RaftEvent> heartbeat = [Heartbeat()];
        while (groups.Turn(logs, queues, heartbeat, isTick: false, now: 0))
        {
            heartbeat = [];
        }

        var (held, digest) = (machine.BytesHeld, machine.Digest);
        Assert.InRange(held, 30 << 20, 60 << 20);
        for (var tick = 0; tick < ticksPerMinute; tick++)
        {
            groups.Turn(logs, queues, [Heartbeat()], isTick: true, now: 50 * tick);
        }

        Assert.True(machine.BytesHeld < held / 4, $"{machine.BytesHeld} of {held} bytes");
        Assert.Equal(digest, machine.Digest);
        Assert.Equal(group.Status.Commit, group.Status.Applied);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_group_answers_while_its_next_command_waits_for_the_disk(bool hangs)
    {
        using var machine = new ReplicatedQueues(MemoryPayloadFiles.Tiny);
        var puts = Enumerable.Range(0, 200).Select(static i => QueueOperation.Put(BitConverter.GetBytes(i * 7 % 50), new byte[50]));
        var (groups, logs, queues, group) = Restarted(machine, puts.Select(static put => Encode(QueueCommand.Transact(put))));
        groups.Turn(logs, queues, [], isTick: false, now: 0);
        var held = group.Status.Applied;
        for (var tick = 1; tick < ApplyPrefetch.TicksMax; tick++)
        {
            groups.Turn(logs, queues, [Heartbeat()], isTick: true, now: tick);
            Assert.Equal(Enumerable.Repeat(MessageType.MsgHeartbeatResp, tick), _sent);
            Assert.Equal(held, group.Status.Applied);
            Assert.False(group.IsAtRest);
        }

        Assert.True(held < group.Status.Commit);
        groups.Turn(logs, queues, [], isTick: hangs, now: ApplyPrefetch.TicksMax);
        Assert.Equal(hangs ? group.Status.Commit : held, group.Status.Applied);
        while (logs.Fetches.TryDequeue(out var read))
        {
            groups.Turn(logs, queues, [new(RaftEventKind.Call, s_group) { Subject = read() }], isTick: false, now: ApplyPrefetch.TicksMax);
        }

        Assert.Equal((50, group.Status.Commit), (machine.Keys, group.Status.Applied));
    }

    [Fact]
    public void Writes_to_an_idle_group_with_spare_memory_cause_one_snapshot_for_each_window()
    {
        const int WindowTicks = 200;
        using var machine = new ReplicatedQueues(PayloadOptions.InMemory);
        var (groups, logs, queues, group) = Restarted(machine, [Encode(QueueCommand.Tick)]);
        for (var tick = 0; tick < WindowTicks; tick++)
        {
            groups.Turn(logs, queues, [Heartbeat()], isTick: true, now: 0);
        }

        // The history of this key soon takes far more memory than the state.
        var put = Headed(Encode(QueueCommand.Transact(QueueOperation.Put("key"u8.ToArray(), new byte[100_000]))), time: 1);
        for (var last = group.Status.Applied; last.Value <= 400; last = last.Next)
        {
            var append = new Raft.Message
            {
                Type = MessageType.MsgApp,
                From = s_leader,
                To = s_self,
                Term = new Term(1),
                LogTerm = new Term(1),
                Index = last,
                Commit = last.Next,
                Entries = new[] { new Entry(new Term(1), last.Next, EntryType.Normal, put) },
            };
            groups.Turn(logs, queues, [RaftEvent.Of(s_group, append)], isTick: false, now: 0);
        }

        Assert.Equal((401UL, 1), (group.Status.Applied.Value, logs.Snapshots));
    }

    [Fact]
    public void A_group_stops_if_the_log_returns_its_jobs_out_of_order()
    {
        var (groups, logs, queues, group) = Restarted(new SumMachine(), [new byte[sizeof(ulong)]]);
        groups.Turn(logs, queues, [], isTick: false, now: 0);

        // Each new term is a job for the log.
        var effort = long.MaxValue;
        for (var term = 2UL; term <= 3; term++)
        {
            group.Handle(Heartbeat(term), now: 0);
            group.Pump(ref effort, now: 0, holdsApply: false);
        }

        logs.ReverseJobs();
        Assert.Contains("job.Number", Assert.Throws<InvariantException>(() => logs.Pump()).Message, StringComparison.Ordinal);
    }

    SendOutcome IMessageTransport.Carry(MessageBatch batch)
    {
        foreach (ref readonly var happened in batch.Messages)
        {
            _sent.Add(((Envelope)happened.Subject!).Message.Type);
        }

        return SendOutcome.Gone;
    }

    void IMessageTransport.CarrySnapshot(GroupId group, in Raft.Message message) => Assert.Fail("no member needs a snapshot");

    private static RaftEvent Heartbeat(ulong term = 1) =>
        RaftEvent.Of(
            s_group,
            new Raft.Message
            {
                Type = MessageType.MsgHeartbeat,
                From = s_leader,
                To = s_self,
                Term = new Term(term),
                Commit = new LogIndex(1),
            }
        );

    private static byte[] Headed(byte[] command, ulong time)
    {
        var entry = new byte[EntryHeader.Bytes + command.Length];
        new EntryHeader(1, 1).Write(entry);
        EntryHeader.Stamp(entry, time);
        command.CopyTo(entry, EntryHeader.Bytes);
        return entry;
    }

    private static IEnumerable<byte[]> KeysThatAreDeleted()
    {
        const int keys = 1200;
        for (var i = 0; i < keys; i++)
        {
            yield return Encode(QueueCommand.Transact(QueueOperation.Put(Key(i), new byte[100_000])));
        }

        // Deleting the keys frees their index leaves at once, but the history of changes for watchers stays in memory.
        foreach (var i in Enumerable.Range(0, keys).Where(i => i % 200 != 0))
        {
            yield return Encode(QueueCommand.Transact(QueueOperation.Delete(Key(i))));
        }

        // The values of reserved keys stay in memory at any size.
        static byte[] Key(int number) => [.. QueueLimits.ReservedNames, .. BitConverter.GetBytes(number)];
    }

    private static byte[] Encode(QueueCommand command)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(command, session: 0, sequence: 0, bytes);
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>A node that starts with a snapshot and many committed entries after it.</summary>
    private (RaftGroups Groups, MemoryLogs Logs, PeerQueues Queues, RaftGroup Group) Restarted(
        IReplicatedState machine,
        IEnumerable<byte[]> commands,
        int laterFrom = int.MaxValue
    )
    {
        var (state, logs, queues) = (new ArrayBufferWriter<byte>(), new MemoryLogs(), new PeerQueues(this));
        new MemberDirectory().Save(state);
        using (var capture = machine.Capture())
        {
            capture.WriteTo(state);
        }

        var voters = ConfState.OfVoters(s_self, s_leader, new NodeId(3));
        var snapshot = new Snapshot(new SnapshotMetadata(new LogIndex(1), new Term(1), voters), state.WrittenMemory);
        var storage = logs.Begin(s_group, snapshot);
        Entry[] entries =
        [
            .. commands.Select(
                (command, i) =>
                    new Entry(new Term(1), new LogIndex((ulong)i + 2), EntryType.Normal, Headed(command, i < laterFrom ? 1UL : 1_000))
            ),
        ];
        storage.Append(entries);
        storage.SetHardState(new HardState(new Term(1), NodeId.None, entries[^1].Index));
        var node = new RawNode(
            new RaftConfig
            {
                Id = s_self,
                Storage = storage,
                Seed = 1,
                AsyncStorageWrites = true,
                Applied = new LogIndex(1),
                ApplyingBytesMax = Wetware.Host.Consensus.Limits.ApplyingBytesMax,
            }
        );
        var settings = new GroupSettings(10 * Entries, 1000, ReadsFrom: 0);
        var group = new RaftGroup(s_group, node, machine, new MemberDirectory(), queues, logs, settings, NullLogger.Instance);
        group.Start(snapshot, new BytesInMemory(snapshot.Data));
        var groups = new RaftGroups();
        groups.Add(group);
        return (groups, logs, queues, group);
    }
}
