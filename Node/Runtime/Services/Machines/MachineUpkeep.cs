using Wetware.Host.Consensus;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Replication;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Services.Machines;

/// <summary>
/// Proposes the entries that an application's state machine needs without a client: for its timers, its expired idempotency records and its
/// published messages. The leader does that at once. Followers do it after a grace period, because the state machine on the leader may have
/// stopped. Safe for concurrent use.
/// </summary>
internal sealed class MachineUpkeep : IDisposable
{
    /// <summary>Milliseconds for which a follower leaves timers and messages to the leader.</summary>
    private const long GraceMilliseconds = 2_000;

    /// <summary>
    /// The longest time between two checks while a timer is set or the machine is down, in milliseconds. It is short, because the leader
    /// and the group's clock can change meanwhile.
    /// </summary>
    private const long WaitMillisecondsMax = 1_000;

    /// <summary>
    /// Milliseconds between two leadership transfers by a replica whose machine has stopped. It is long, because the machine may have
    /// stopped on the other replicas too.
    /// </summary>
    private const long TransferMilliseconds = 30_000;

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    private readonly RaftLoop _loop;
    private readonly GroupReplica _replica;
    private readonly MachineSlot _slot;
    private readonly MachinePublisher _publisher;
    private readonly BackgroundJob _timing;
    private readonly BackgroundJob _publishing;
    private readonly ITimer _alarm;
    private (ulong NextDue, ulong Applied) _seen;
    private long _transferAt;
    private (ulong Number, long Since) _oldest = (ulong.MaxValue, 0);

    public MachineUpkeep(RaftLoop loop, GroupReplica replica, MachineSlot slot, MachinePublisher publisher)
    {
        _loop = loop;
        _replica = replica;
        _slot = slot;
        _publisher = publisher;
        _timing = new BackgroundJob($"the timers of the machine in group {replica.Group.Id}", s_interval, TimeAsync, loop.Jobs);
        _publishing = new BackgroundJob($"the messages of the machine in group {replica.Group.Id}", s_interval, PublishAsync, loop.Jobs);
        _alarm = loop.Jobs.Guard.CreateTimer(loop.Time, _timing.Wake);
    }

    private RaftGroup Group => _replica.Group;

    /// <inheritdoc cref="MachineSlot.Watch"/>
    public void Observe(IMachineState state, in MachineProgress now)
    {
        var due = DueOf(now);
        if (IsDown(state) || due != _seen.NextDue || (due != 0 && due <= now.Clock) || Group.IsAsleep)
        {
            _timing.Wake();
        }

        if (now.Unpublished > 0 && now.Applied.Value != _seen.Applied)
        {
            _publishing.Wake();
        }

        _seen = (due, now.Applied.Value);
    }

    /// <summary>
    /// Proposes a tick, which fires the due timers. Returns whether all timers up to a time (in milliseconds on the group's clock) have
    /// fired, and true if the machine does not run here.
    /// </summary>
    public async Task<bool> FireTimersAsync(ulong time, CancellationToken stop)
    {
        if (_slot.State is not MachineRunner runner || IsDown(runner))
        {
            return true;
        }

        var tick = await ProposeAsync(MachineRequests.Tick(Group.Status.Level), stop).ConfigureAwait(false);
        var now = await runner.CallAsync(static core => new MachineProgress(core)).WaitAsync(stop).ConfigureAwait(false);
        return tick.Kind == OutcomeKind.Committed && now.Clock >= time && (now.NextDue == 0 || now.NextDue > time);
    }

    public void Dispose()
    {
        _alarm.Dispose();
        _ = _timing.DisposeAsync().AsTask();
        _ = _publishing.DisposeAsync().AsTask();
    }

    private static bool IsDown(IMachineState? state) => state is { Fault: not null } or MachineRunner { Liveness: MachineLiveness.Hung };

    /// <summary>
    /// When the machine next needs an entry; 0 for never. Records expire only with entries. If they have filled the memory or the disk, no
    /// command is accepted, so they would stay for ever without a tick.
    /// </summary>
    private static ulong DueOf(in MachineProgress progress) =>
        progress.RecordsExpire is { } expiry && (progress.NextDue == 0 || expiry < progress.NextDue) ? expiry : progress.NextDue;

    /// <summary>
    /// Proposes a tick for due timers, and sets the alarm for the next one. Its call on the Raft loop also resumes an idle group
    /// that has held back entries.
    /// </summary>
    private async Task<bool> TimeAsync(CancellationToken stop)
    {
        var state = _slot.State;
        var isLeader = Group.Status.IsLeader;
        var isDown = IsDown(state);
        // Transfers are normally TransferMilliseconds apart. A leader whose machine also has a backlog answers no proposals, so it
        // transfers the leadership at once.
        if (isDown && isLeader && (_loop.Now >= _transferAt || state is MachineRunner { IsBacklogged: true }))
        {
            // Hand over the leadership: with this leader's machine stopped, a new member would have to apply all entries since the stop.
            _transferAt = _loop.Now + TransferMilliseconds;
            _ = _loop.Post(new RaftEvent(RaftEventKind.Call, Group.Id) { Subject = (Action)Group.TransferLeadership });
        }

        var clock = await _loop.CallAsync(Group.Id, () => Group.ReadClock(_loop.Now)).ConfigureAwait(false);
        var progress = !isDown && state is MachineRunner runner ? runner.Latest : default;
        var due = DueOf(progress);
        var left = due == 0 ? long.MaxValue : (long)due - (long)clock + (isLeader ? 0 : GraceMilliseconds);
        if (left <= 0 && !_replica.AwaitsRaise)
        {
            // An entry that is lost is proposed again in a later round.
            var level = Group.Status.Level;
            var tick = progress.RecordsExpire <= clock ? MachineRequests.Expiry(level) : MachineRequests.Tick(level);
            await ProposeAsync(tick, stop).ConfigureAwait(false);
        }

        if (isDown || left < long.MaxValue)
        {
            _alarm.Change(
                TimeSpan.FromMilliseconds(left is > 0 and < WaitMillisecondsMax ? left : WaitMillisecondsMax),
                Timeout.InfiniteTimeSpan
            );
        }

        return false;
    }

    private async Task<bool> PublishAsync(CancellationToken stop)
    {
        if (_slot.State is not MachineRunner { Fault: null, Latest.Unpublished: > 0 } runner)
        {
            return false;
        }

        // A replica that is down, has not finished its start checks, or differs from the others publishes nothing: its messages may be wrong.
        if (IsDown(runner) || !runner.IsTrusted)
        {
            return true;
        }

        if (
            await runner
                .CallAsync(static core => core.Doubt is null ? MachinePublisher.Next(core) : [])
                .WaitAsync(stop)
                .ConfigureAwait(false)
            is [var oldest, ..] messages
        )
        {
            _oldest = _oldest.Number == oldest.Number ? _oldest : (oldest.Number, _loop.Now);
            if (Group.Status.IsLeader || _loop.Now - _oldest.Since >= GraceMilliseconds)
            {
                await _publisher.MoveAsync(Group.Id, _slot.Name, messages, stop).ConfigureAwait(false);
            }
        }

        return true;
    }

    private Task<Outcome> ProposeAsync(MachineRequest tick, CancellationToken stop) =>
        _replica.ProposeAsync(tick.Encode(), default, stop).AsTask();
}
