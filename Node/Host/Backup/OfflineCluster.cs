using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Control.Backup;
using Wetware.Host.Replication;
using Wetware.Host.Services;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Local;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Host.Sessions;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Raft.Log;

namespace Wetware.Host.Backup;

/// <summary>
/// The states of all Raft groups, loaded without a running node, from which one node continues a cluster after a restore or recovery. The
/// states may be from different times, so three things are first made consistent: the directory of queues (the keys in group 1 that say
/// which group has each queue), the outboxes (queues of messages for another Raft group), and the cursors that record how far each outbox
/// was delivered.
/// </summary>
internal sealed class OfflineCluster : IDisposable
{
    private const string PlaceKeys = $"{GrantText.Reserved}{GroupDirectory.Service}/{GroupDirectory.Prefix}";

    private readonly SortedDictionary<GroupId, OfflineGroup> _groups = [];

    public IEnumerable<KeyValuePair<string, ulong>> LostMessages => _groups.Values.SelectMany(static group => group.Lost);

    public IEnumerable<(GroupId Group, string Key)> LostKeys =>
        _groups.SelectMany(static group => group.Value.LostKeys.Select(key => (group.Key, key)));

    public IEnumerable<(GroupId Group, LogIndex Index)> Unproven =>
        _groups.SelectMany(static group => group.Value.Unproven.Select(index => (group.Key, index)));

    public int Count => _groups.Count + Missing.Count;

    public IReadOnlyDictionary<GroupId, OfflineGroup> All => _groups;

    public OfflineGroup First => _groups[GroupInfo.First];

    /// <summary>The groups that are listed in the state of group 1, but whose state was not loaded.</summary>
    public IReadOnlyList<GroupId> Missing => [.. Places.Select(static place => place.Id).Except(_groups.Keys).Order()];

    private IEnumerable<GroupPlace> Places => PlacesOf(First.Queues);

    /// <summary>The groups that a state lists. Only that of group 1 has any.</summary>
    public static IEnumerable<GroupPlace> PlacesOf(ReplicatedQueues state) =>
        OfflineGroup
            .List(state, Encoding.UTF8.GetBytes(PlaceKeys))
            .Select(static key => GroupPlace.Decode(key.Value.Span))
            .OfType<GroupPlace>();

    /// <summary>
    /// Takes ownership of a group's state. If that group already has one, the later state is kept and the other is disposed.
    /// </summary>
    public void Add(GroupId id, OfflineGroup group)
    {
        var isLater = !_groups.TryGetValue(id, out var known) || (group.Term, group.Last).CompareTo((known.Term, known.Last)) > 0;
        (isLater ? known : group)?.Dispose();
        _groups[id] = isLater ? group : known!;
    }

    /// <summary>Merges the states of another node, keeping the later state of each group.</summary>
    public void TakeFrom(OfflineCluster other)
    {
        foreach (var (id, group) in other._groups.ToArray())
        {
            Invariant.Check(other._groups.Remove(id));
            Add(id, group);
        }
    }

    /// <summary>Writes all groups to an empty log, with one node as their only voter. Queue numbers and revisions skip ahead.</summary>
    public void Continue(WriteAheadLog log, MemberInfo self, MemberDirectory former, Action<long, long>? progress)
    {
        foreach (var id in Missing)
        {
            Add(id, new OfflineGroup(PayloadOptions.InMemory));
        }

        if (_groups.Count > 1)
        {
            var moves = MendSplits();
            var queues = _groups
                .SelectMany(static group =>
                    group
                        .Value.Queues.Ask(QueueQuery.Queues)
                        .Queues.Select(queue => queue with { Id = queue.Id with { Group = group.Key } })
                )
                .ToDictionary(static queue => queue.Id);
            MendOutboxes(queues, moves);
            MendHomes(queues);
            Place(self.Node);
        }

        OfflineGaps.LeaveInFirst(First);
        foreach (var group in _groups.Values)
        {
            OfflineGaps.LeaveIn(group, TimeProvider.System.GetUtcNow());
            FolderLevel.Mark(log, group.Queues.Level);
        }

        var done = 0L;
        var total = _groups.Values.Sum(static group => group.State.Bytes);
        // Write group 1 last: it holds the cluster's membership, so the node does not count as a member if this is interrupted.
        foreach (var (id, group) in _groups.Reverse())
        {
            ConsensusStore.Continue(log, log.Group(id), self, group.State, group.Last, group.Term.Next, former);
            progress?.Invoke(done = Math.Min(total, done + group.State.Bytes), total);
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
    /// Resolves the splits that were in progress. A split moves queues from one group to a new one. This completes the move of each queue
    /// that its new group has put in service, and undoes the other moves.
    /// </summary>
    /// <returns>The complete moves, the earliest first.</returns>
    private List<QueueMove> MendSplits()
    {
        var moves = First.List(QueueMove.Prefix).ConvertAll(QueueMove.Decode);
        var keys = First.List(SplitPlan.Key);
        var complete = new List<QueueMove>();
        foreach (var id in _groups.Keys)
        {
            Take(id, new(TransferStep.Revert));
        }

        if (SplitPlan.Decode(keys) is { } plan)
        {
            moves.AddRange(
                from queue in plan.Queues
                let name = NameOf(plan.After(queue))
                where name.Length > 0 && (NameOf(plan.Before(queue)) == name || plan.IsAt(SplitPlan.Closed))
                select new QueueMove(plan.Before(queue), plan.After(queue), name)
            );
        }

        keys.ForEach(key => Change(First, QueueOperation.Delete(key.Key)));
        foreach (var move in moves.Distinct().OrderByDescending(static move => move.To.Group))
        {
            var isOpen = NameOf(move.To) == move.Name || complete.Exists(later => later.From == move.To);
            Change(First, isOpen ? move.Put() : QueueOperation.Delete(QueueMove.KeyOf(move.From)));
            if (isOpen)
            {
                complete.Insert(0, move);
                Take(move.From.Group, Transfer.Close([move.From.Value]));
                Take(move.From.Group, new(TransferStep.Release, move.From.Value));
                // Also retire the queue's number in the source group, whose state may be older than the queue and would otherwise give the
                // number out again.
                Take(move.From.Group, new(TransferStep.Discard, move.From.Value));
            }
        }

        return complete;

        string NameOf(QueueId queue) => Encoding.UTF8.GetString(_groups[queue.Group].Queues.Current.NameOf(queue));
    }

    private void Take(GroupId group, Transfer step)
    {
        QueueStatus status;
        do
        {
            status = QueueCodec.DecodeReply(_groups[group].Apply(step.Encode(RequestKind.Command))).Status;
        } while (status == QueueStatus.QueueNotEmpty);

        QueueFailures.ThrowUnlessOk(status, "a split");
    }

    /// <summary>
    /// Makes the outboxes and their cursors consistent with the queues. An older state reuses offsets and queue numbers. So a cursor beyond
    /// the end of its outbox is moved back, or it would skip new messages. An outbox whose target is gone is deleted, or it would deliver
    /// to a new queue with the same number.
    /// </summary>
    private void MendOutboxes(Dictionary<QueueId, QueueInfo> queues, List<QueueMove> moves)
    {
        var outboxes = queues
            .Values.SelectMany(static queue => Outbox.Among(queue.Id.Group, [queue]))
            .Select(outbox => moves.Aggregate(outbox, static (one, move) => one.Target == move.From ? one with { Target = move.To } : one))
            .ToList();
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
            var home in First.List(QueueLimits.HomeKeys.ToArray()).Where(home => !queues.ContainsKey(QueueIdCodec.Decode(home.Value.Span)))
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
            var key = DirectoryKey.Of(name);
            if (First.Queues.Current.Find(name) == QueueId.None && First.Queues.Current.RevisionOf(key) == 0)
            {
                Change(First, QueueOperation.Put(key, QueueIdCodec.Encode(id)));
            }
        }
    }

    private void Place(NodeId self)
    {
        var replicas = Places.ToDictionary(static place => place.Id, static place => place.Replicas);
        foreach (var (id, group) in _groups.Skip(1))
        {
            var place = new GroupPlace(id, replicas.GetValueOrDefault(id, 3), [self]) { Epoch = GroupEpoch.Of(group.Last) }.SettleAt(
                group.Last
            );
            Change(First, QueueOperation.Put(Encoding.UTF8.GetBytes(PlaceKeys + id), place.Encode()));
        }

        Change(First, QueueOperation.Put(GroupDirectory.Version.ToArray(), default));
    }
}
