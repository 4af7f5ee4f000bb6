using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues;

/// <summary>Finds the Raft groups that a queue was in before splits moved it to its present group. Safe for concurrent use.</summary>
internal sealed class FormerGroups(IGroupRouter queues)
{
    private readonly Lock _lock = new();
    private readonly LruCache<QueueId, GroupId[]> _known = new(QueueLimits.QueuesMax);

    public async ValueTask<GroupId[]> OfAsync(QueueId queue, CancellationToken stop)
    {
        if (queue.Value == 0 || queue.Group == GroupInfo.First)
        {
            return [];
        }

        lock (_lock)
        {
            if (_known.TryGet(queue, out var known))
            {
                return known;
            }
        }

        var moves = await QueueMove.ListAsync(queues, stop).ConfigureAwait(false);
        var groups = new List<GroupId>();
        for (var place = queue; moves.Find(move => move.To == place) is { } last; place = last.From)
        {
            groups.Add(last.From.Group);
        }

        lock (_lock)
        {
            _known.Set(queue, [.. groups], 1);
        }

        return [.. groups];
    }
}
