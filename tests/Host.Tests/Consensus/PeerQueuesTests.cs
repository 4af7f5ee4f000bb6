using FsCheck.Fluent;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Transport;
using Wetware.Raft;

namespace Wetware.Host.Tests.Consensus;

/// <summary>The guarantees for messages to other members, whatever happens to the requests that contain them.</summary>
public sealed class PeerQueuesTests
{
    private const int Peers = 3;
    private const int Groups = 5;

    [Fact]
    public void Messages_are_sent_in_order_in_bounded_requests_and_losses_are_reported()
    {
        var chance = Gen.Choose(0, 99);
        var moves =
            from kind in Gen.Frequency(
                (1, Gen.Constant(MoveKind.Flush)),
                (1, Gen.Constant(MoveKind.Land)),
                (6, Gen.Constant(MoveKind.Send))
            )
            from to in Gen.Choose(1, Peers)
            from isMany in chance.Select(drawn => drawn < 2)
            from hasFailed in chance.Select(drawn => drawn < 30)
            from fate in Gen.Elements(Enum.GetValues<SendOutcome>())
            select new Move(kind, (ulong)to, kind == MoveKind.Send && isMany ? 1500 : 1, hasFailed, fate);
        Testing.Property.Check(moves, steps => new Run().Go(steps), cases: 200, steps: 400);
    }

    [Fact]
    public void A_blocked_peer_costs_bounded_memory_and_does_not_delay_others()
    {
        var carrier = new Carrier(_ => SendOutcome.UnderWay);
        var queues = new PeerQueues(carrier);
        var payload = new byte[64 << 10];
        queues.Send(new GroupId(1), Heartbeat(to: 1, number: 0));
        queues.Flush();
        var refused = 0;
        for (ulong i = 1; i <= 1000; i++)
        {
            queues.Send(
                new GroupId(1),
                Heartbeat(to: 1, i) with
                {
                    Type = MessageType.MsgApp,
                    Entries = new[] { new Entry(new Term(1), new LogIndex(i), EntryType.Normal, payload) },
                }
            );
            queues.Flush();
            refused += queues.TakeNotices().Length;
        }

        Assert.Single(carrier.Carried);
        Assert.InRange((1000 - refused) * (long)payload.Length, Host.Consensus.Limits.PeerBytesMax / 2, Host.Consensus.Limits.PeerBytesMax);
        queues.Send(new GroupId(1), Heartbeat(to: 2, number: 0));
        queues.Flush();
        Assert.Equal(2, carrier.Carried.Count);

        for (ulong i = 0; i < 2 * Host.Consensus.Limits.PeerMessagesMax; i++)
        {
            queues.Send(new GroupId(1), Heartbeat(to: 3, i));
        }

        Assert.Equal(
            [new RaftEvent(RaftEventKind.Unreachable, new GroupId(1)) { Node = new NodeId(3), HasFailed = true }],
            queues.TakeNotices().ToArray()
        );
    }

    private static Message Heartbeat(ulong to, ulong number) =>
        new()
        {
            Type = MessageType.MsgHeartbeat,
            From = new NodeId(9),
            To = new NodeId(to),
            Term = new Term(1),
            Context = number,
        };

    private sealed class Carrier(Func<NodeId, SendOutcome> fate) : IMessageTransport
    {
        public List<(NodeId To, (GroupId Group, ulong Number)[] Messages, SendOutcome Fate)> Carried { get; } = [];

        public SendOutcome Carry(MessageBatch batch)
        {
            var messages = new (GroupId, ulong)[batch.Count];
            for (var i = 0; i < messages.Length; i++)
            {
                messages[i] = (batch.Messages[i].Group, ((Envelope)batch.Messages[i].Subject!).Message.Context);
            }

            Carried.Add((batch.To, messages, fate(batch.To)));
            if (Carried[^1].Fate != SendOutcome.Lost)
            {
                batch.ReturnEnvelopes();
            }

            return Carried[^1].Fate;
        }

        public void CarrySnapshot(GroupId group, in Message message) => Assert.Fail("there is no snapshot to transfer");
    }

    private enum MoveKind
    {
        Flush,
        Land,
        Send,
    }

    /// <summary>
    /// One step of a program. <c>HasFailed</c> says whether a request that is under way fails when it lands. <c>Fate</c> is the outcome of
    /// sending the next requests.
    /// </summary>
    private sealed record Move(MoveKind Kind, ulong To, int Count, bool HasFailed, SendOutcome Fate);

    private sealed class Run
    {
        private readonly List<(ulong To, ulong Group, ulong Number)> _sent = [];
        private readonly HashSet<(ulong To, ulong Group)> _told = [];
        private readonly HashSet<ulong> _underWay = [];
        private readonly Carrier _carrier;
        private readonly PeerQueues _queues;
        private SendOutcome _fate = SendOutcome.Gone;

        public Run()
        {
            _carrier = new Carrier(to =>
            {
                Assert.DoesNotContain(to.Value, _underWay);
                if (_fate == SendOutcome.UnderWay)
                {
                    _underWay.Add(to.Value);
                }

                return _fate;
            });
            _queues = new PeerQueues(_carrier);
        }

        public void Go(Move[] moves)
        {
            foreach (var move in moves)
            {
                _fate = move.Fate;
                switch (move.Kind)
                {
                    case MoveKind.Flush:
                        _queues.Flush();
                        break;
                    case MoveKind.Land:
                        Land(move.HasFailed);
                        break;
                    default:
                        Send(move.To, move.Count);
                        break;
                }

                Hear();
            }

            _fate = SendOutcome.Gone;
            while (_underWay.Count > 0)
            {
                Land(hasFailed: false);
            }

            _queues.Flush();
            while (_underWay.Count > 0)
            {
                Land(hasFailed: false);
            }

            Hear();
            Check();
        }

        private void Send(ulong to, int count)
        {
            for (; count > 0; count--)
            {
                var group = ((ulong)_sent.Count % Groups) + 1;
                _queues.Send(new GroupId(group), Heartbeat(to, (ulong)_sent.Count));
                _sent.Add((to, group, (ulong)_sent.Count));
            }
        }

        private void Land(bool hasFailed)
        {
            if (_underWay.Count > 0)
            {
                var to = _underWay.First();
                _underWay.Remove(to);
                _queues.Carried(new NodeId(to), hasFailed);
            }
        }

        private void Hear()
        {
            foreach (ref readonly var notice in _queues.TakeNotices())
            {
                Assert.Equal(RaftEventKind.Unreachable, notice.Kind);
                _told.Add((notice.Node.Value, notice.Group.Value));
            }
        }

        private void Check()
        {
            var left = _carrier
                .Carried.Where(request => request.Fate != SendOutcome.Lost)
                .SelectMany(request =>
                    request.Messages.Select(message => (To: request.To.Value, Group: message.Group.Value, message.Number))
                )
                .ToList();
            foreach (var request in _carrier.Carried)
            {
                Assert.InRange(request.Messages.Length, 1, Host.Consensus.Limits.RequestMessagesMax);
            }

            for (ulong to = 1; to <= Peers; to++)
            {
                var numbers = left.Where(message => message.To == to).Select(message => message.Number).ToList();
                Assert.Equal(numbers.Order(), numbers);
                Assert.Equal(numbers.Count, numbers.Distinct().Count());
            }

            foreach (var missing in _sent.Except(left))
            {
                Assert.Contains((missing.To, missing.Group), _told);
            }
        }
    }
}
