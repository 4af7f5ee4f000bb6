using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Protocol.Queues;

namespace Wetware.Fuzz.Raft.Placed;

/// <summary>
/// An operator who repeatedly splits the same queues off into a new group, and sometimes cancels a split. Two nodes carry out each split
/// concurrently.
/// </summary>
internal sealed class Splits
{
    private readonly PlacedWorld _world;

    public Splits(PlacedWorld world, GroupId group, int count)
    {
        _world = world;
        Work = RunAsync(group, count);
    }

    public Task Work { get; }

    public int Completed { get; private set; }

    private async Task RunAsync(GroupId group, int count)
    {
        for (var i = 0; i < count && !_world.IsHealing; i++)
        {
            await _world.PauseAsync(15_000_000);
            var all = (await _world.InsistAsync(() => _world.AskAsync(QueueQuery.Queues.In(group), default))).Queues;
            // Split only queues that have accepted a message. Their clients know them, and so will not create them again.
            uint[] queues =
            [
                .. all.Where(static one => one is { Name: "out" or "work", Stats.Accepted: > 0 }).Select(static one => one.Id.Value),
            ];
            if (queues.Length > 0)
            {
                var plan = new SplitPlan(group, _world.AddGroup(), [.. queues]);
                PlacedWorld.Require(
                    _world.Directory.Execute(QueueCommand.Transact(plan.Start())) == QueueStatus.Ok,
                    "a split has not ended"
                );
                if (_world.Agenda.Random.Chance(0.2))
                {
                    _world.Agenda.After(2_000_000, () =>
                        _world.Directory.Execute(QueueCommand.Transact(QueueOperation.Delete(SplitPlan.Copying)))
                    );
                }

                // The slower of the two nodes may still be at work during the next split.
                await await Task.WhenAny(_world.InsistAsync(DriveAsync), _world.InsistAsync(DriveAsync));
                var isMoved = _world.Directory.Queues.Current.RevisionOf(QueueMove.KeyOf(plan.Before(queues[0]))) > 0;
                (group, Completed) = isMoved ? (plan.Target, Completed + 1) : (group, Completed);
            }
        }
    }

    private async Task<bool> DriveAsync()
    {
        await Splitter.RunAsync(_world, () => _world.PauseAsync(50_000), NullLogger.Instance, default);
        return true;
    }
}
