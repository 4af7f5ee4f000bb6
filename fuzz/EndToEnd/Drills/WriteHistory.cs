using Wetware.Client;
using Wetware.Core;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Writes of all kinds to all groups, with the order in which they began and were acknowledged.</summary>
internal sealed class WriteHistory(Drill drill, IReadOnlyList<GroupId> groups)
{
    private static readonly LockOptions s_lasting = new() { TimeToLive = TimeSpan.FromMinutes(30) };

    private readonly List<Write> _writes = [];

    // The ids of the machine's commands, in the order of its replies. One caller at a time sends them.
    private readonly List<long> _commands = [];
    private long _commandsBefore;
    private bool _isCalling;
    private long _events;

    private enum Kind
    {
        Message,
        Key,
        Lock,
        Command,
    }

    /// <summary>The longest time that a write has taken.</summary>
    public TimeSpan Slowest { get; private set; }

    public async Task OpenAsync()
    {
        foreach (var group in groups)
        {
            await drill.Session.Queues.Placed(QueuePlacement.In(group)).OpenAsync(QueueOf(group));
        }

        _commandsBefore = await CountCommandsAsync(drill.Session);
    }

    /// <summary>Makes one write after the other, each to any group. So there are chains in both directions between all groups.</summary>
    public async Task RunChainAsync(WetwareSession session, CancellationToken stop)
    {
        var queues = new Dictionary<GroupId, MessageQueue>();
        foreach (var group in groups)
        {
            queues[group] = await session.Queues.FindAsync(QueueOf(group), CancellationToken.None);
        }

        while (!stop.IsCancellationRequested)
        {
            var kind = drill.Pick(Enum.GetValues<Kind>().Where(one => one != Kind.Command || (drill.Traffic.CallsMachine && !_isCalling)));
            var write = new Write(_writes.Count, kind, drill.Pick(groups.AsEnumerable()), ++_events);
            _writes.Add(write);
            var began = drill.Cluster.Elapsed;
            await SendAsync(session, write, queues[write.Group]);
            write.Acknowledged = ++_events;
            Slowest = TimeSpan.FromTicks(Math.Max(Slowest.Ticks, (drill.Cluster.Elapsed - began).Ticks));
            await Task.Delay(drill.Pick(0, 5, 40), CancellationToken.None);
        }
    }

    /// <summary>Returns the current position in the order of events, for <see cref="CheckAsync"/>.</summary>
    public long Mark() => ++_events;

    /// <summary>Checks that a restored cluster is in a state that the original cluster could have been in.</summary>
    /// <param name="session">A session of the restored cluster.</param>
    /// <param name="begun">The result of <c>Mark</c> when the backup began.</param>
    public async Task CheckAsync(WetwareSession session, long begun)
    {
        var held = _commands.Take((int)(await CountCommandsAsync(session) - _commandsBefore)).ToHashSet();
        foreach (var group in groups)
        {
            held.UnionWith(await Effects.ReadAsync(session, QueueOf(group)));
            held.UnionWith(
                await session.Keys.In(group).ListAsync("chain/").Select(static key => BitConverter.ToInt64(key.Value.Span)).ToListAsync()
            );
        }

        foreach (var write in _writes.Where(static write => write.Kind == Kind.Lock))
        {
            if ((await session.Locks.In(write.Group).GetHoldersAsync($"chain{write.Id}")).Count > 0)
            {
                held.Add(write.Id);
            }
        }

        var missing = _writes.Where(write => !held.Contains(write.Id)).MinBy(static write => write.Acknowledged);
        var latest = _writes.FindLast(write => held.Contains(write.Id));
        Expect.That(missing is not null && latest is not null);
        Violation.Unless(missing.Acknowledged > begun, $"the backup lacks {missing}, which was acknowledged before it began");
        Violation.Unless(missing.Acknowledged > latest.Began, $"the backup has {latest}, but lacks the earlier {missing}");
    }

    private static string QueueOf(GroupId group) => $"chain{group}";

    private async Task<long> CountCommandsAsync(WetwareSession session) =>
        drill.Traffic.CallsMachine ? BitConverter.ToInt64(await session.Machines.Get(Tally.Name).QueryAsync([])) : 0;

    private async Task SendAsync(WetwareSession session, Write write, MessageQueue queue)
    {
        var id = BitConverter.GetBytes(write.Id);
        switch (write.Kind)
        {
            case Kind.Message:
                await queue.PublishAsync(id);
                break;
            case Kind.Key:
                await session.Keys.In(write.Group).PutAsync($"chain/{write.Id}", id);
                break;
            case Kind.Lock:
                Expect.That(await session.Locks.In(write.Group).TryLeaseAsync($"chain{write.Id}", default, s_lasting) is not null);
                break;
            default:
                _isCalling = true;
                _commands.Add(write.Id);
                await session.Machines.Get(Tally.Name).ExecuteAsync(id);
                _isCalling = false;
                break;
        }
    }

    private sealed record Write(long Id, Kind Kind, GroupId Group, long Began)
    {
        public long Acknowledged { get; set; } = long.MaxValue;
    }
}
