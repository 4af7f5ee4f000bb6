using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Transport;
using Wetware.Raft;

namespace Wetware.Testing.Simulations;

/// <summary>
/// Delivers messages between nodes late, twice, in another order or not at all. The two directions of a link are independent.
/// </summary>
internal sealed class SimNetwork(Simulation world)
{
    public const long HealedDelayMicrosMax = 2_000;
    private const long StrayDelayMicrosMax = 10_000_000;
    private const double SlowChance = 0.05;
    private const double BrokenChance = 0.3;
    private const double NoticedChance = 0.5;

    private readonly bool[,] _isCut = new bool[NodesMax(world) + 1, NodesMax(world) + 1];

    public void Heal() => Array.Clear(_isCut);

    /// <summary>Splits the nodes into two parts that cannot reach each other, or only in one direction.</summary>
    public void Split()
    {
        var side = world.Agenda.Random.Next();
        var isOneWay = world.Agenda.Random.Chance(0.3);
        for (var from = 1; from <= NodesMax(world); from++)
        {
            for (var to = 1; to <= NodesMax(world); to++)
            {
                var (fromSide, toSide) = ((side >> from) & 1, (side >> to) & 1);
                _isCut[from, to] = isOneWay ? fromSide < toSide : fromSide != toSide;
            }
        }
    }

    /// <summary>Splits some nodes from all others.</summary>
    public void Split(NodeId[] apart)
    {
        for (var from = 1; from <= NodesMax(world); from++)
        {
            for (var to = 1; to <= NodesMax(world); to++)
            {
                _isCut[from, to] = apart.Contains(new((ulong)from)) != apart.Contains(new((ulong)to));
            }
        }
    }

    /// <summary>A process has ended. The nodes with connections to it learn this after some time.</summary>
    public void Disconnect(SimNode dead)
    {
        foreach (var other in world.Nodes)
        {
            var life = other.Life;
            world.Agenda.After(DelayMicrosMax, () =>
            {
                for (var group = 1; group <= world.Options.Groups && life == other.Life && other.IsUp; group++)
                {
                    other.Turn(new RaftEvent(RaftEventKind.Unreachable, new((ulong)group)) { Node = dead.Id });
                    if (world.Options.DetectsCrashes && other.IsUp)
                    {
                        other.Turn(new RaftEvent(RaftEventKind.Down, new((ulong)group)) { Node = dead.Id });
                    }
                }
            });
        }
    }

    /// <summary>
    /// Sends a batch of Raft messages between nodes. Some sends take so long that the next batch has to wait. For others, the sender learns
    /// at once that they cannot arrive.
    /// </summary>
    public SendOutcome Carry(SimNode from, MessageBatch batch)
    {
        ref var random = ref world.Agenda.Random;
        if (batch.To.Value > (ulong)world.Nodes.Length || (!world.Nodes[batch.To.Value - 1].IsUp && random.Chance(NoticedChance)))
        {
            return SendOutcome.Lost;
        }

        var (copies, to) = (Copy(batch), batch.To);
        batch.ReturnEnvelopes();
        if (world.Options.SplitsBatches && copies.Length != 1)
        {
            Array.ForEach(copies, copy => Send(from, to, copy));
        }
        else
        {
            Send(from, to, copies);
        }

        if (world.IsHealing || !random.Chance(SlowChance))
        {
            return SendOutcome.Gone;
        }

        var (life, hasFailed) = (from.Life, random.Chance(BrokenChance));
        world.Agenda.After(DelayMicrosMax, () =>
        {
            if (life == from.Life && from.IsUp)
            {
                from.Turn(new RaftEvent(RaftEventKind.Carried, default) { Node = to, HasFailed = hasFailed });
            }
        });
        return SendOutcome.UnderWay;
    }

    /// <summary>
    /// Transfers a stored snapshot in pieces, followed by its message. The transfer fails if one of the nodes or the link fails. The sender
    /// learns the result, if it still runs.
    /// </summary>
    public void SendSnapshot(SimNode from, GroupId group, in Message message)
    {
        var (to, sent) = (world.Nodes[message.To.Value - 1], message);
        if (message.Snapshot is { Data.IsEmpty: true, Metadata.Index: var index })
        {
            // The Raft core sends a witness (a voter that stores no payloads) an empty snapshot, but a node always transfers the stored
            // one. Do the same here.
            var stored = world.Members((int)group.Value - 1)[from.Index].Stored.LatestSnapshot;
            sent.Snapshot = stored?.Metadata.Index == index ? stored : null;
        }

        var transfer = IsLost(from.Id, sent.To) || sent.Snapshot is null ? null : SimTransfer.Begin(world, from, group, sent);
        var life = from.Life;
        if (transfer is null)
        {
            world.Agenda.After(DelayMicrosMax, () => Report(from, life, group, to, hasFailed: true));
            return;
        }

        void Step()
        {
            var isBroken = life != from.Life || !from.IsUp || IsLost(from.Id, to.Id) || !transfer.TryStep(to);
            if (!isBroken && !transfer.IsDone)
            {
                Go();
                return;
            }

            transfer.End();
            Report(from, life, group, to, isBroken);
        }

        void Go()
        {
            var wait = transfer.Take(TimeSpan.FromMicroseconds(world.Agenda.Now));
            var micros = (long)wait.TotalMicroseconds + 1 + (long)world.Agenda.Random.Below(2 * (ulong)DelayMicrosMax);
            world.Agenda.At(world.Agenda.Now + micros, Step);
        }

        Go();
    }

    /// <summary>Draws the delay of a message. A few stray messages take so long that every member has given up on them.</summary>
    public long DrawDelay()
    {
        ref var random = ref world.Agenda.Random;
        var delayMax =
            world.IsHealing ? HealedDelayMicrosMax
            : random.Chance(world.Options.StrayChance) ? StrayDelayMicrosMax
            : world.Options.DelayMicrosMax;
        return 1 + (long)random.Below((ulong)delayMax);
    }

    private long DelayMicrosMax => world.IsHealing ? HealedDelayMicrosMax : world.Options.DelayMicrosMax;

    /// <summary>
    /// Whether a message may be delivered. A member whose disk was rolled back has forgotten its votes and acknowledgements until a
    /// leader or another member tells it. No protocol could keep it from breaking those promises before then, so the election
    /// messages that would make it do so are dropped.
    /// </summary>
    private bool Passes(NodeId from, NodeId to, GroupId group, in Message message)
    {
        var members = world.Members((int)group.Value - 1);
        var (sender, receiver) = (members[from.Value - 1], members[to.Value - 1]);
        if (message.Type == MessageType.MsgHeartbeat && message.Commit >= receiver.Forgotten?.Last)
        {
            world.Faults.Operator.Tell(receiver);
        }

        if (world.Agenda.Now < Math.Max(sender.AsksUntil, receiver.AsksUntil))
        {
            return true;
        }

        return message.Type switch
        {
            MessageType.MsgTimeoutNow => receiver.Forgotten is null,
            MessageType.MsgVote or MessageType.MsgPreVote => sender.Forgotten is null
                && (
                    receiver.Forgotten is not { } promised
                    || (message.Term > promised.Term && sender.HoldsDurably(promised.Last, promised.LastTerm))
                ),
            _ => true,
        };
    }

    private static int NodesMax(Simulation world) => world.Options.Nodes + world.Options.Spares;

    private static void Report(SimNode from, int life, GroupId group, SimNode to, bool hasFailed)
    {
        if (life == from.Life && from.IsUp)
        {
            from.Turn(new RaftEvent(RaftEventKind.SnapshotSent, group) { Node = to.Id, HasFailed = hasFailed });
        }
    }

    private bool IsLost(NodeId from, NodeId to) =>
        _isCut[from.Value, to.Value] || (!world.IsHealing && world.Agenda.Random.Chance(world.Options.Loss));

    // Copies a batch of messages, because its entries and their payloads are in pooled envelopes that the sender reuses.
    private (GroupId Group, Message Message)[] Copy(MessageBatch batch)
    {
        if (world.Options.UsesWire)
        {
            return SimWire.Copy(batch);
        }

        var copies = new (GroupId, Message)[batch.Count];
        for (var i = 0; i < copies.Length; i++)
        {
            ref readonly var message = ref ((Envelope)batch.Messages[i].Subject!).Message;
            copies[i] = (batch.Messages[i].Group, Detach(message));
        }

        return copies;
    }

    /// <summary>A copy of a message that refers to no reused memory.</summary>
    private static Message Detach(in Message message) =>
        message with
        {
            Entries = Array.ConvertAll(message.Entries.ToArray(), static entry => entry with { Data = entry.Data.ToArray() }),
        };

    private void Send(SimNode from, NodeId to, params (GroupId Group, Message Message)[] messages)
    {
        if (IsLost(from.Id, to))
        {
            return;
        }

        Post(from.Id, to, messages);
        if (!world.IsHealing && world.Agenda.Random.Chance(world.Options.Duplication))
        {
            Post(from.Id, to, messages);
        }
    }

    private void Post(NodeId from, NodeId to, (GroupId Group, Message Message)[] messages) =>
        world.Agenda.At(world.Agenda.Now + DrawDelay(), () => Deliver(from, to, messages));

    private void Deliver(NodeId from, NodeId to, ReadOnlySpan<(GroupId Group, Message Message)> messages)
    {
        var node = world.Nodes[to.Value - 1];
        if (!node.IsUp || _isCut[from.Value, to.Value])
        {
            return;
        }

        var events = new RaftEvent[messages.Length];
        var count = 0;
        foreach (ref readonly var sent in messages)
        {
            if (Passes(from, to, sent.Group, sent.Message))
            {
                events[count++] = RaftEvent.Of(sent.Group, sent.Message);
            }
        }

        var arrived = events.AsSpan(0, count);
        foreach (ref readonly var one in arrived)
        {
            var receiver = world.Members((int)one.Group.Value - 1)[node.Index];
            foreach (var rule in receiver.Oracle.Rules)
            {
                rule.Received(receiver, ((Envelope)one.Subject!).Message);
            }
        }

        node.Turn(arrived);
    }
}
