using System.Buffers.Binary;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Services.Queues;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Raft;

namespace Wetware.Testing.Simulations;

/// <summary>
/// Raises the cluster level (the version of the replicated behaviour and data format) in the middle of a run. It first upgrades the format
/// of each log, and then each Raft group's queue state.
/// </summary>
internal sealed class SimUpgrade(Simulation world)
{
    /// <summary>The operation number of the upgrade's commands, which belong to no client's workload.</summary>
    public const ulong Number = ulong.MaxValue;

    private const long RetryMilliseconds = 1_000;

    /// <summary>The level whose format the nodes record in their logs.</summary>
    public int Level { get; private set; } = world.Options.Level;

    public static ReadOnlySpan<byte> CommandFor(int level) => GroupCalls.Encode(QueueCommand.RaiseLevel(level)).Span;

    public void Begin()
    {
        if (Level < ClusterLevel.Max)
        {
            world.Agenda.At(world.Options.UpgradeMicros, Raise);
        }
    }

    private void Raise()
    {
        if (world.IsHealing)
        {
            return;
        }

        Level = ClusterLevel.Max;
        foreach (var node in world.Nodes.Where(static node => node.IsUp))
        {
            node.MarkLevel();
        }

        var behind = Enumerable
            .Range(0, world.Options.Groups)
            .Where(group => world.Members(group).All(member => member.QueueLevel < Level))
            .ToArray();
        foreach (var group in behind)
        {
            if (
                Array.Find(world.Nodes, node =>
                    node.CanBeAsked(group) && world.Members(group)[node.Index].Raft.SoftState.Role == Role.Leader
                ) is
                { } leader
            )
            {
                Propose(leader, group);
            }
        }

        if (behind.Length > 0)
        {
            world.Agenda.At(world.Agenda.Now + (1_000 * RetryMilliseconds), Raise);
        }
    }

    private void Propose(SimNode node, int group)
    {
        var header = new EntryHeader(node.Process, node.NextProposal());
        byte[] payload = [.. new byte[EntryHeader.Bytes + sizeof(ulong)], .. CommandFor(Level)];
        header.Write(payload);
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(EntryHeader.Bytes), Number);
        node.Turn(
            new RaftEvent(RaftEventKind.Proposal, new((ulong)group + 1))
            {
                Subject = new Proposal(payload, header, node.Milliseconds + RetryMilliseconds),
            }
        );
    }
}
