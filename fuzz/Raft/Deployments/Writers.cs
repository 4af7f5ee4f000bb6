using System.Buffers;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Fuzz.Raft.Deployments;

/// <summary>Clients that keep writing new keys to every group.</summary>
internal sealed class Writers
{
    private readonly DeploymentWorld _world;
    private readonly List<(GroupId Group, byte[] Key)> _acknowledged = [];
    private long _sent;

    public Writers(DeploymentWorld world)
    {
        _world = world;
        // In some runs, groups fall asleep between two writes.
        world.Repeat(world.Agenda.Random.Chance(0.3) ? 5 * DeploymentWorld.Second : DeploymentWorld.Second / 5, Write);
    }

    public int Acknowledged => _acknowledged.Count;

    /// <summary>Every group must answer a linearizable read, with all that it has acknowledged.</summary>
    public async Task VerifyAsync()
    {
        foreach (var group in _world.Groups.ToArray())
        {
            var expected = _acknowledged.FindAll(write => write.Group == group);
            int? lost = null;
            await _world.UntilAsync($"a read of group {group}", () =>
            {
                _world
                    .FindLeader(group)
                    ?.Node.Read(group, machine => lost = expected.Count(write => machine.Queues.Current.RevisionOf(write.Key) == 0));
                return lost is not null;
            });
            _world.Require(lost == 0, $"group {group} has lost {lost} acknowledged writes");
        }
    }

    private void Write()
    {
        foreach (var group in _world.Groups)
        {
            var (key, command) = (BitConverter.GetBytes(++_sent), new ArrayBufferWriter<byte>());
            QueueCodec.Encode(QueueCommand.Transact(QueueOperation.Put(key, key)), 0, 0, command);
            _world
                .FindLeader(group)
                ?.Node.Propose(group, command.WrittenMemory, outcome =>
                {
                    if (outcome.Kind == OutcomeKind.Committed)
                    {
                        _acknowledged.Add((group, key));
                    }
                });
        }
    }
}
