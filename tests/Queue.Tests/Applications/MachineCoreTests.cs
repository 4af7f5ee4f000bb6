using System.Buffers;
using System.Text;
using FsCheck.Fluent;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;
using Wetware.Queue.Applications;
using Wetware.Testing;

namespace Wetware.Queue.Tests.Applications;

/// <summary>Two replicas of a bank apply the same entries. One of them is replaced by its snapshots.</summary>
public sealed class MachineCoreTests
{
    private enum Kind
    {
        Transfer,
        Retry,
        Snapshot,
        Wait,
        Switch,
        Confirm,
        Expire,
        Garbage,
    }

    [Fact]
    public void Money_is_conserved_and_commands_count_once_through_retries_snapshots_timers_and_a_version_switch()
    {
        var kinds = Gen.Elements([.. Enum.GetValues<Kind>(), Kind.Transfer, Kind.Transfer, Kind.Transfer, Kind.Retry]);
        Property.Check(
            kinds.SelectMany(kind => Gen.Choose(0, int.MaxValue - 1).Select(drawn => (kind, drawn))),
            steps => Run(steps),
            cases: 100,
            steps: 80
        );
    }

    [Fact]
    public void A_timer_keeps_its_date_or_its_duration_when_the_clocks_go_back()
    {
        var registration = new MachineRegistration("alarms", static () => new Alarms());
        var core = new MachineCore(registration);
        Apply(100_000, MachineRequestKind.SetDate, 100_000);
        Apply(100_000, MachineRequestKind.Switch, 1);
        Apply(100_000, MachineRequestKind.SetDate, 40_000);
        using var snapshot = new MemoryStream();
        core.Capture(out _)(snapshot);
        snapshot.Position = 0;
        core = MachineCore.Load(registration, snapshot);

        Assert.Equal(101_000UL, core.NextDue);
        Apply(101_000, MachineRequestKind.Tick, 0);
        Assert.Equal(161_000UL, core.NextDue);

        void Apply(ulong time, MachineRequestKind kind, ulong number) =>
            core.Apply(core.Applied.Next, time, new MachineRequest(kind, Number: number).Encode());
    }

    [Fact]
    public void The_property_finds_a_snapshot_that_lacks_state() =>
        Assert.ThrowsAny<Xunit.Sdk.XunitException>(() => Run([(Kind.Transfer, 100 << 4), (Kind.Snapshot, 0)], forgetsHeld: true));

    [Fact]
    public void A_build_without_the_version_of_its_group_stops_and_loads_no_snapshot()
    {
        var older = new MachineRegistration("bank", static () => new Bank());
        var (newer, entry) = (
            new MachineCore(older with { Version = 2 }),
            new MachineRequest(MachineRequestKind.Switch, Number: 2).Encode()
        );
        _ = newer.Apply(new(7), 1, entry);
        const string Reason = "machine 'bank' has stopped at entry 7: its group has version 2, and this build has version 1";
        Assert.Equal(Reason, Assert.Throws<MachineStoppedException>(() => _ = new MachineCore(older).Apply(new(7), 1, entry)).Message);
        Assert.Equal(Reason, Assert.Throws<MachineStoppedException>(() => MachineCore.Load(older, Save(newer))).Message);
    }

    [Fact]
    public void No_part_of_a_snapshot_loads()
    {
        var pair = new Pair(forgetsHeld: false);
        _ = pair.Apply(pair.Next([1, 1, 9]));
        var whole = Save(pair.First).ToArray();
        for (var length = 0; length < whole.Length; length += 7)
        {
            Assert.Throws<MachineStoppedException>(() => MachineCore.Load(pair.Registration, new MemoryStream(whole, 0, length)));
        }
    }

    [Fact]
    public void A_replica_that_differs_from_the_leader_says_so_and_continues()
    {
        var pair = new Pair(forgetsHeld: false);
        _ = pair.Apply(new MachineRequest(MachineRequestKind.Compare).Encode());
        var (index, digest) = pair.First.LastDigest!.Value;
        _ = pair.Apply(new MachineRequest(MachineRequestKind.Compare, index.Value, digest).Encode());
        Assert.Equal("", pair.First.Mismatch);
        _ = pair.Apply(new MachineRequest(MachineRequestKind.Compare, index.Value + 1, digest + 1).Encode());
        Assert.StartsWith("digest mismatch", pair.First.Mismatch, StringComparison.Ordinal);
        Assert.Equal(MachineStatus.Ok, (MachineStatus)pair.Apply(pair.Next([0, 1, 5]))[0]);
    }

    [Fact]
    public void A_command_allocates_nothing()
    {
        var core = new MachineCore(new("bank", static () => new Idle()));
        _ = core.Apply(new(1), 1, new MachineRequest(MachineRequestKind.Switch, Number: 1).Encode());
        var session = BitConverter.ToUInt64(core.Apply(new(2), 1, new MachineRequest(MachineRequestKind.OpenSession).Encode())[1..]);
        var (entry, before) = (Encode(session, 1, [1], [2]), 0L);
        for (var number = 1UL; number < 2_000; number++)
        {
            before = number == 1_000 ? GC.GetAllocatedBytesForCurrentThread() : before;
            new MachineRequest(MachineRequestKind.Execute, session, number).Write(entry);
            _ = core.Apply(new(2 + number), 1, entry);
        }

        Assert.Equal((0, 2 * 1_999UL), (GC.GetAllocatedBytesForCurrentThread() - before, core.Commands));
    }

    private static void Run((Kind Kind, int Drawn)[] steps, bool forgetsHeld = false)
    {
        var pair = new Pair(forgetsHeld);
        var (sent, commands, published, confirmed) = (new List<(byte[] Entry, byte[] Reply)>(), 0UL, new List<byte[]>(), 0);
        foreach (var (kind, drawn) in steps)
        {
            switch (kind)
            {
                case Kind.Transfer:
                    byte[] command = [(byte)(drawn & 3), (byte)((drawn >> 2) & 3), (byte)(drawn >> 4)];
                    var entry = pair.Next(command);
                    sent.Add((entry, pair.Apply(entry)));
                    commands++;
                    published.AddRange(sent[^1].Reply[1] == (byte)MachineStatus.Ok ? [command] : []);
                    break;
                case Kind.Retry when sent.Count > 0:
                    var (age, earlier) = (drawn % sent.Count, sent[^(1 + (drawn % sent.Count))]);
                    var expected =
                        MachineRequest.Read(earlier.Entry).Session != pair.Session ? [(byte)MachineStatus.SessionUnknown]
                        : age >= QueueLimits.SessionWindow ? [(byte)MachineStatus.SessionStale]
                        : earlier.Reply;
                    Assert.Equal(expected, pair.Apply(earlier.Entry));
                    break;
                case Kind.Snapshot:
                    pair.Second = MachineCore.Load(pair.Registration, Save(pair.Second));
                    break;
                case Kind.Wait:
                    pair.Time += (ulong)(drawn % 300) - 50;
                    _ = pair.Apply(new MachineRequest(MachineRequestKind.Tick).Encode());
                    break;
                case Kind.Switch:
                    var version = Math.Max(pair.First.Version, drawn % 3);
                    _ = pair.Apply(new MachineRequest(MachineRequestKind.Switch, Number: (ulong)(drawn % 3)).Encode());
                    Assert.Equal(version, pair.Second.Version);
                    break;
                case Kind.Confirm:
                    confirmed = Math.Max(confirmed, drawn % (published.Count + 1));
                    _ = pair.Apply(
                        new MachineRequest(MachineRequestKind.Published, Number: (ulong)(drawn % (published.Count + 1))).Encode()
                    );
                    break;
                case Kind.Expire:
                    pair.Time = pair.First.Clock + QueueLimits.SessionIdleMilliseconds;
                    pair.Open();
                    Assert.Equal((0, 0UL), (((Bank)pair.Second.Machine).Held, pair.Second.NextDue));
                    break;
                case Kind.Garbage:
                    var broken = pair.Next([0, 1, 1], [0, 1, 1])[..^(1 + (drawn % 7))];
                    sent.Add((broken, pair.Apply(broken)));
                    Assert.Equal([(byte)MachineStatus.Malformed], sent[^1].Reply);
                    break;
            }

            pair.Second.CheckInvariants();
            Assert.Equal((Bank.Total, commands), (((Bank)pair.Second.Machine).Sum, pair.Second.Commands));
            Assert.Equal(pair.First.Digest(), pair.Second.Digest());
            Assert.Equal(published.Skip(confirmed), pair.Second.Unpublished.Select(static message => message.Payload.ToArray()));
            Assert.Equal(
                Enumerable.Range(confirmed, published.Count - confirmed),
                pair.Second.Unpublished.Select(static one => (int)one.Number)
            );
        }
    }

    [Fact]
    public void Each_command_of_a_batch_has_a_number_of_its_own_also_after_a_snapshot()
    {
        var registration = new MachineRegistration("ids", static () => new Numbering());
        var core = new MachineCore(registration);
        _ = core.Apply(new(1), 1, new MachineRequest(MachineRequestKind.Switch, Number: 1).Encode());
        var session = BitConverter.ToUInt64(core.Apply(new(2), 1, new MachineRequest(MachineRequestKind.OpenSession).Encode())[1..]);
        _ = core.Apply(new(3), 1, Encode(session, 1, [], [], []));
        core = MachineCore.Load(registration, Save(core));
        var held = core.BytesHeld;
        _ = core.Apply(new(4), 1, Encode(session, 2, [], []));
        Assert.Equal([(4UL, 4UL), (4UL, 5UL)], ((Numbering)core.Machine).Seen);
        Assert.InRange(core.BytesHeld - held, 2 * 128, 1_024);

        // A client's text in the exception cannot forge a line of a log.
        var stopped = Assert.Throws<MachineStoppedException>(() =>
            _ = core.Apply(new(5), 1, Encode(session, 3, "a\n\u001b[0m"u8.ToArray()))
        );
        Assert.Equal("machine 'ids' has stopped at entry 5: FormatException: a  [0m", stopped.Message);
    }

    private static MemoryStream Save(MachineCore core)
    {
        var snapshot = new MemoryStream();
        core.Capture(out _)(snapshot);
        snapshot.Position = 0;
        return snapshot;
    }

    private static byte[] Encode(ulong session, ulong number, params byte[][] commands)
    {
        var body = new ArrayBufferWriter<byte>();
        Array.ForEach(commands, command => MachineRequest.WriteItem(body, command));
        return new MachineRequest(MachineRequestKind.Execute, session, number).Encode(body.WrittenSpan);
    }

    private sealed class Pair
    {
        private ulong _number;

        public Pair(bool forgetsHeld)
        {
            Registration = new("bank", () => new Bank(forgetsHeld)) { Version = 2 };
            (First, Second) = (new(Registration), new(Registration));
            _ = Apply(new MachineRequest(MachineRequestKind.Switch, Number: 1).Encode());
            Open();
        }

        public MachineRegistration Registration { get; }

        public MachineCore First { get; }

        public MachineCore Second { get; set; }

        public ulong Time { get; set; } = 1_000_000;

        public ulong Session { get; private set; }

        public void Open() => Session = BitConverter.ToUInt64(Apply(new MachineRequest(MachineRequestKind.OpenSession).Encode()), 1);

        public byte[] Next(params byte[][] commands) => Encode(Session, ++_number, commands);

        public byte[] Apply(byte[] entry)
        {
            var index = First.Applied.Next;
            var reply = First.Apply(index, Time, entry).ToArray();
            Assert.Equal(reply, Second.Apply(index, Time, entry).ToArray());
            return reply;
        }
    }

    private sealed class Numbering : IReplicatedMachine
    {
        public List<(ulong Index, ulong Number)> Seen { get; } = [];

        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
        {
            Seen.Add(
                command.IsEmpty ? (context.Index.Value, context.CommandNumber) : throw new FormatException(Encoding.UTF8.GetString(command))
            );
            context.SetTimer($"{context.CommandNumber}", context.Time.AddDays(1));
        }

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => throw new NotSupportedException();

        public void Save(Stream output, int version) { }

        public void Load(Stream input, int version) { }
    }

    private sealed class Idle : IReplicatedMachine
    {
        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) => reply.Write(command);

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => throw new NotSupportedException();

        public void Save(Stream output, int version) => throw new NotSupportedException();

        public void Load(Stream input, int version) => throw new NotSupportedException();
    }

    private sealed class Alarms : IReplicatedMachine
    {
        public void OnVersion(MachineContext context, int former)
        {
            context.SetTimer("duration", context.Time.AddSeconds(1));
            context.SetDateTimer("date", context.Date.AddSeconds(1));
        }

        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) =>
            throw new NotSupportedException();

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => throw new NotSupportedException();

        public void Save(Stream output, int version) { }

        public void Load(Stream input, int version) { }
    }
}
