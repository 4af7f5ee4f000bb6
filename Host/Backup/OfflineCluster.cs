using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Placement;
using Wetware.Host.Services.Groups;
using Wetware.Host.Services.Queues;
using Wetware.Host.Sessions;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Raft.Log;

namespace Wetware.Host.Backup;

/// <summary>
/// The states of all groups, from which one node continues a cluster. They may be from different times, so it makes the directory, the
/// outboxes and their cursors agree first.
/// </summary>
internal sealed class OfflineCluster : IDisposable
{
    private const string PlaceKeys = $"{GrantText.Reserved}{GroupDirectory.Service}/{GroupDirectory.Prefix}";

    private readonly SortedDictionary<GroupId, OfflineGroup> _groups = [];

    public IEnumerable<KeyValuePair<string, ulong>> LostMessages => _groups.Values.SelectMany(static group => group.Lost);

    public int Count => _groups.Count + Missing.Count;

    public OfflineGroup First => _groups[GroupInfo.First];

    /// <summary>The groups in the directory whose state is not here.</summary>
    public IReadOnlyList<GroupId> Missing => [.. Places.Select(static place => place.Id).Except(_groups.Keys).Order()];

    private IEnumerable<GroupPlace> Places =>
        First.List(Encoding.UTF8.GetBytes(PlaceKeys)).Select(static key => GroupPlace.Decode(key.Value.Span)).OfType<GroupPlace>();

    /// <summary>Takes a state, unless there is a later one of its group.</summary>
    public void Add(GroupId id, OfflineGroup group)
    {
        var isLater = !_groups.TryGetValue(id, out var known) || (group.Term, group.Last).CompareTo((known.Term, known.Last)) > 0;
        (isLater ? known : group)?.Dispose();
        _groups[id] = isLater ? group : known!;
    }

    /// <summary>Takes the states of another node that are later.</summary>
    public void TakeFrom(OfflineCluster other)
    {
        foreach (var (id, group) in other._groups.ToArray())
        {
            Invariant.Check(other._groups.Remove(id));
            Add(id, group);
        }
    }

    /// <summary>Writes all groups to an empty log, with one node as their only voter.</summary>
    public void Continue(WriteAheadLog log, MemberInfo self, MemberDirectory former, Action<long, long>? progress)
    {
        foreach (var id in Missing)
        {
            Add(id, new OfflineGroup(PayloadOptions.InMemory));
        }

        if (_groups.Count > 1)
        {
            var queues = _groups
                .SelectMany(static group =>
                    group
                        .Value.Machine.Ask(QueueQuery.Queues)
                        .Queues.Select(queue => queue with { Id = queue.Id with { Group = group.Key } })
                )
                .ToDictionary(static queue => queue.Id);
            MendOutboxes(queues);
            MendHomes(queues);
            Place(self.Node);
        }

        var (done, total) = (0L, _groups.Values.Sum(static group => group.Machine.Bytes));
        // The first group comes last, so that an interrupted log is not that of a member.
        foreach (var (id, group) in _groups.Reverse())
        {
            ConsensusStore.Continue(log, log.Group(id), self, group.Machine, group.Last, group.Term.Next, former);
            progress?.Invoke(done = Math.Min(total, done + group.Machine.Bytes), total);
        }
    }

    public void Dispose()
    {
        foreach (var group in _groups.Values)
        {
            group.Dispose();
        }
    }

    private static void Change(OfflineGroup group, QueueOperation operation) =>
        QueueFailures.ThrowUnlessOk(group.Execute(QueueCommand.Transact(operation)), "the directory");

    /// <summary>
    /// Lost offsets and numbers of queues are used again. No cursor may skip the new messages, and no outbox reach a new queue.
    /// </summary>
    private void MendOutboxes(Dictionary<QueueId, QueueInfo> queues)
    {
        var outboxes = queues.Values.SelectMany(static queue => Outbox.Among(queue.Id.Group, [queue])).ToList();
        foreach (var id in outboxes.Where(outbox => !queues.ContainsKey(outbox.Target)).Select(static outbox => outbox.Id))
        {
            while (_groups[id.Group].Execute(QueueCommand.DeleteQueue(id)) == QueueStatus.QueueNotEmpty)
            {
                _groups[id.Group].Execute(QueueCommand.Purge(id, ulong.MaxValue));
            }
        }

        var byCursor = outboxes.ToDictionary(static outbox => Encoding.UTF8.GetString(outbox.Cursor), StringComparer.Ordinal);
        foreach (var group in _groups.Values)
        {
            Change(group, QueueOperation.Delete(Outbox.Hold));
            foreach (var cursor in group.List(Encoding.UTF8.GetBytes(Outbox.Cursors)))
            {
                Change(
                    group,
                    byCursor.TryGetValue(Encoding.UTF8.GetString(cursor.Key.Span), out var outbox)
                        ? outbox.Advance(Math.Min(Outbox.OffsetIn(cursor), queues[outbox.Id].Stats.Accepted))
                        : QueueOperation.Delete(cursor.Key)
                );
            }
        }
    }

    private void MendHomes(Dictionary<QueueId, QueueInfo> queues)
    {
        foreach (
            var home in First.List(QueueLimits.HomeKeys.ToArray()).Where(home => !queues.ContainsKey(QueueHomes.Decode(home.Value.Span)))
        )
        {
            Change(First, QueueOperation.Delete(home.Key));
        }

        foreach (
            var (id, name, _, _) in queues.Values.Where(static queue =>
                !queue.Name.StartsWith(GrantText.Reserved, StringComparison.Ordinal)
            )
        )
        {
            byte[] key = [.. QueueLimits.HomeKeys, .. Encoding.UTF8.GetBytes(name)];
            if (First.Machine.Current.Find(name) == QueueId.None && First.Machine.Current.RevisionOf(key) == 0)
            {
                Change(First, QueueOperation.Put(key, QueueHomes.Encode(id)));
            }
        }
    }

    private void Place(NodeId self)
    {
        var replicas = Places.ToDictionary(static place => place.Id, static place => place.Replicas);
        foreach (var (id, group) in _groups.Skip(1))
        {
            var place = new GroupPlace(id, replicas.GetValueOrDefault(id, 3), [self]).SettleAt(group.Last);
            Change(First, QueueOperation.Put(Encoding.UTF8.GetBytes(PlaceKeys + id), place.Encode()));
        }

        Change(First, QueueOperation.Put(GroupDirectory.Version.ToArray(), default));
    }
}
