using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Testing.Simulations;

/// <summary>Starts a group on a node, from its log or for the first time.</summary>
internal static class SimStart
{
    private const ulong Epoch = 1_700_000_000_000;
    private const ulong ClockErrorMilliseconds = 2 * 60 * 60 * 1000;

    /// <exception cref="StorageException">Too much of the log is lost.</exception>
    public static RaftGroup Begin(Simulation world, SimNode node, WriteAheadLog log, SimLog writer, SimMember member)
    {
        var (id, options, before) = (new GroupId((ulong)member.Group + 1), world.Options, member.Stored);
        var stored = log.Group(id);
        if (ConsensusStore.IsEmpty(stored) && node.Index < options.Voters)
        {
            Found(world, log, stored, member);
        }

        ConsensusStore.Mend(log, stored, node.Disk.Name);
        if (before is not null && !node.IsDamaged && !node.IsRolledBack)
        {
            member.Oracle.Recovered(member, before, stored);
        }

        member.Oracle.Started(node.Id, stored);
        var seed = world.Agenda.Random.Next();
        var config = ConsensusStore.Configure(stored, node.Id, seed) with
        {
            ElectionTicks = SimulationOptions.ElectionTicks,
            MessageBytesMax = options.MessageBytesMax,
            ApplyingBytesMax = options.MessageBytesMax,
            InflightMessagesMax = options.InflightMax,
            PreVote = options.PreVote,
            CheckQuorum = options.CheckQuorum,
            ReadMode = options.ReadMode,
            // The smallest margin that covers the drift of two clocks. A larger one would hide a lease that is too long.
            LeaseDriftTicks = 1,
        };
        member.Forget();
        var raft = new RawNode(config);
        var settings = new GroupSettings(options.SnapshotEntries, ReadRetryMilliseconds: 1000, ReadsFrom: seed, options.QuiesceTicks)
        {
            PoisonsBuffers = true,
            // The clocks of the hosts differ by hours.
            TimeAtZero = Epoch + ((ulong)node.Index * ClockErrorMilliseconds),
            Members = MemberPolicy.Default with { DeadTicks = options.DeadTicks, GoneTicks = 2 * SimulationOptions.ElectionTicks },
        };
        var group = new RaftGroup(id, raft, member, new(), node, writer, settings, NullLogger.Instance);
        member.Start(raft, stored, config.LostUpTo);
        world.Faults.Repairs += config.LostUpTo > LogIndex.Zero ? 1 : 0;
        if (stored.LatestSnapshot is { } snapshot)
        {
            writer.ReadSnapshot(id, snapshot, state => group.Start(snapshot, state));
        }

        return group;
    }

    /// <summary>Creates a group: a snapshot with an empty state and the first voters.</summary>
    private static void Found(Simulation world, WriteAheadLog log, GroupLog stored, SimMember member)
    {
        var (state, founders, options) = (new ArrayBufferWriter<byte>(), new MemberDirectory(), world.Options);
        foreach (var node in world.Nodes[..options.Voters])
        {
            founders.Set(node.Member);
        }

        founders.Save(state);
        member.Found();
        using (var capture = ((IReplicatedState)member).Capture())
        {
            capture.WriteTo(state);
        }

        var voters = new ConfState
        {
            Voters = [.. Enumerable.Range(1, options.Voters).Select(v => new NodeId((ulong)v))],
            Witnesses = options.Witness == NodeId.None ? [] : [options.Witness],
        };
        using (var writer = log.Snapshots.Begin(stored.Id, new(new(1), new(1), voters)))
        {
            writer.Write(state.WrittenSpan[(int)writer.Bytes..]);
            stored.Install(writer.Complete());
        }

        stored.SetHardState(new(new(1), NodeId.None, new(1)));
        log.Commit();
    }
}
