using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Testing.Simulations;

/// <summary>
/// Checks that nodes could keep their promises (their votes and acknowledgements) after a power failure. A run can afford only a few real
/// power failures, so this oracle samples many more moments: at disk operations, and when a promise is made. At each, it copies the disk
/// for a <see cref="RecoveryTrial"/>. It has its own random numbers.
/// </summary>
internal sealed class RecoveryOracle : RuleOracle
{
    /// <summary>
    /// The n-th moment of a kind, such as a vote or a write to the state file, is sampled with a chance of this number divided by n. So
    /// rare kinds are sampled about as often as frequent ones.
    /// </summary>
    private const double TrialsPerKind = 4;

    /// <summary>The minimum sampling probability, so that late moments of long runs are still sampled.</summary>
    private const double ChanceMin = 0.001;

    private readonly Simulation _world;
    private readonly Dictionary<string, int> _moments = [with(StringComparer.Ordinal)];
    private readonly (SimulatedDisk? Disk, int Life)[] _copies;
    private Prng _random;

    public RecoveryOracle(Simulation world)
    {
        // Copy the generator, so that this oracle does not change the random numbers of the run.
        _random = world.Agenda.Random;
        (_world, _random, _copies) = (world, _random.Fork(), new (SimulatedDisk?, int)[world.Nodes.Length]);
        foreach (var node in world.Nodes)
        {
            node.Disk.Stepping = name => Sample(node, name == FileNames.State ? name : Path.GetExtension(name));
        }
    }

    public override void Sent(SimMember member, in Message message)
    {
        if (message is { Type: MessageType.MsgVoteResp or MessageType.MsgAppResp, Reject: false })
        {
            Sample(_world.Nodes[member.Id.Value - 1], message.Type == MessageType.MsgVoteResp ? "vote" : "acknowledgement");
        }
    }

    public override void Turned(SimMember member, in MemberState before, in MemberState now)
    {
        if (now.Role == Role.Leader && !before.Leads(now.Term))
        {
            Sample(_world.Nodes[member.Id.Value - 1], "election");
        }
    }

    /// <summary>
    /// Runs a recovery trial on the node's sampled disk copy, if there is one. Called before the next iteration of the node's Raft loop,
    /// while none of its promises relies on a later state of the disk.
    /// </summary>
    public void Check(SimNode node)
    {
        if (_copies[node.Index] is ({ } disk, var life))
        {
            _copies[node.Index] = default;
            if (life == node.Life && !node.IsDamaged)
            {
                SimMember[] members = [.. Enumerable.Range(0, _world.Options.Groups).Select(group => _world.Members(group)[node.Index])];
                new RecoveryTrial(disk, node.LogOptions, members, _random.Next()).Run();
            }
        }
    }

    private void Sample(SimNode node, string kind)
    {
        if (node.IsUp && !node.IsDamaged)
        {
            var moments = _moments[kind] = _moments.GetValueOrDefault(kind) + 1;
            // Cap the chance, so that the trials are not spent on the first moments of a run, which are the least interesting.
            if (_random.Chance(Math.Clamp(TrialsPerKind / moments, ChanceMin, 0.2)))
            {
                _copies[node.Index] = (node.Disk.Copy(_random.Next()), node.Life);
            }
        }
    }
}
