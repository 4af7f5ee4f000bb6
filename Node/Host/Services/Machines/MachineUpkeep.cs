using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Loops;
using Wetware.Host.Machines;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Replication;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines;

/// <summary>
/// Proposes the entries that a machine needs without a client: for its timers, its published messages and its digest. The leader does that
/// at once. Followers take over what stays undone, because the machine of the leader may have stopped. Safe for concurrent use.
/// </summary>
internal sealed class MachineUpkeep : IDisposable
{
    /// <summary>Milliseconds for which a follower leaves timers and messages to the leader.</summary>
    private const long GraceMilliseconds = 2_000;

    /// <summary>Milliseconds between two digests of a machine that changes.</summary>
    private const long CompareMilliseconds = 2_000;

    /// <summary>The longest wait while something is due, in milliseconds. The leader and the clock can change meanwhile.</summary>
    private const long WaitMillisecondsMax = 1_000;

    /// <summary>Milliseconds between two attempts of a stopped replica to pass the leadership on. The others may have stopped too.</summary>
    private const long TransferMilliseconds = 30_000;

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    private readonly RaftLoop _loop;
    private readonly ReplicaQueues _replica;
    private readonly MachineSlot _slot;
    private readonly MachinePublisher _publisher;
    private readonly ILogger _logger;
    private readonly BackgroundJob _timing;
    private readonly BackgroundJob _publishing;
    private readonly ITimer _alarm;
    private readonly Lock _gate = new();
    private Progress _progress = new(Mismatch: "");
    private bool? _hasDigest;

    // The digests that are left to take: one of the latest state, and one entry that compares it.
    private int _comparisons;
    private long _compareAt;
    private long _transferAt;
    private (ulong Number, long Since) _oldest = (ulong.MaxValue, 0);

    public MachineUpkeep(RaftLoop loop, ReplicaQueues replica, MachineSlot slot, MachinePublisher publisher, ILogger logger)
    {
        (_loop, _replica, _slot, _publisher, _logger) = (loop, replica, slot, publisher, logger);
        _timing = new BackgroundJob($"the timers of machine '{slot.Name}'", s_interval, TimeAsync, loop.Jobs);
        _publishing = new BackgroundJob($"the messages of machine '{slot.Name}'", s_interval, PublishAsync, loop.Jobs);
        _alarm = TimeProvider.System.CreateTimer(_ => _timing.Wake(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The state of the machine after its last work.</summary>
    public Progress Latest
    {
        get
        {
            lock (_gate)
            {
                return _progress;
            }
        }
    }

    private RaftGroup Group => _replica.Group;

    /// <inheritdoc cref="MachineSlot.Watch"/>
    public void Observe(MachineCore? core)
    {
        if (core is null)
        {
            _timing.Wake();
            return;
        }

        _hasDigest ??= core.Digest() is not null;
        var (before, now) = (
            Latest,
            new Progress(core.Applied, core.Commands, core.NextDue, core.Unpublished.Count, core.LastDigest, core.Mismatch)
        );
        var wakes = now.NextDue != before.NextDue || (now.NextDue != 0 && now.NextDue <= core.Clock) || Group.IsAsleep;
        lock (_gate)
        {
            _progress = now;
            if (_hasDigest.Value && (now.Commands != before.Commands || now.NextDue != before.NextDue))
            {
                (wakes, _comparisons) = (wakes || _comparisons == 0, 2);
            }
        }

        if (wakes)
        {
            _timing.Wake();
        }

        if (now.Unpublished > 0 && now.Applied != before.Applied)
        {
            _publishing.Wake();
        }

        if (now.Mismatch.Length > 0 && before.Mismatch.Length == 0)
        {
            Digests.Metrics.Mismatches.Add(1);
            Digests.Log.Mismatch(_logger, Group.Id.Value, $"machine '{_slot.Name}': {now.Mismatch}; nothing is overwritten");
        }
    }

    public void Dispose()
    {
        _alarm.Dispose();
        _ = _timing.DisposeAsync().AsTask();
        _ = _publishing.DisposeAsync().AsTask();
    }

    /// <summary>Its call also lets a sleeping group continue that has held back entries.</summary>
    private async Task<bool> TimeAsync(CancellationToken stop)
    {
        var (progress, isLeader, isDown) = (Latest, Group.Status.IsLeader, _slot.State is { Trouble.Length: > 0 });
        if (isDown && isLeader && _loop.Now >= _transferAt)
        {
            // A new member would have to apply all entries since it has stopped.
            _transferAt = _loop.Now + TransferMilliseconds;
            _ = _loop.Post(new RaftEvent(RaftEventKind.Call, Group.Id) { Subject = (Action)Group.TransferLeadership });
        }

        var clock = await _loop.CallAsync(Group.Id, () => Group.ReadClock(_loop.Now)).ConfigureAwait(false);
        var left =
            isDown || progress.NextDue == 0 ? long.MaxValue : (long)progress.NextDue - (long)clock + (isLeader ? 0 : GraceMilliseconds);
        if (left <= 0)
        {
            await ProposeAsync(new(MachineRequestKind.Tick), stop).ConfigureAwait(false);
        }

        if (!isDown && TakeComparison() && isLeader)
        {
            var (index, digest) = progress.Digest ?? default;
            await ProposeAsync(new(MachineRequestKind.Compare, index.Value, digest), stop).ConfigureAwait(false);
        }

        if (isDown || left < long.MaxValue || Volatile.Read(ref _comparisons) > 0)
        {
            _alarm.Change(
                TimeSpan.FromMilliseconds(left is > 0 and < WaitMillisecondsMax ? left : WaitMillisecondsMax),
                Timeout.InfiniteTimeSpan
            );
        }

        return false;
    }

    private bool TakeComparison()
    {
        lock (_gate)
        {
            var isDue = _comparisons > 0 && _loop.Now >= _compareAt;
            (_comparisons, _compareAt) = isDue ? (_comparisons - 1, _loop.Now + CompareMilliseconds) : (_comparisons, _compareAt);
            return isDue;
        }
    }

    private async Task<bool> PublishAsync(CancellationToken stop)
    {
        if (Latest.Unpublished == 0 || _slot.State is not MachineRunner { Trouble: "" } runner)
        {
            return false;
        }

        if (await runner.CallAsync(MachinePublisher.Next).WaitAsync(stop).ConfigureAwait(false) is [var oldest, ..] messages)
        {
            _oldest = _oldest.Number == oldest.Number ? _oldest : (oldest.Number, _loop.Now);
            if (Group.Status.IsLeader || _loop.Now - _oldest.Since >= GraceMilliseconds)
            {
                await _publisher.MoveAsync(Group.Id, _slot.Name, messages, stop).ConfigureAwait(false);
            }
        }

        return true;
    }

    /// <summary>An entry that is lost is proposed again in a later round.</summary>
    private async Task ProposeAsync(MachineRequest request, CancellationToken stop) =>
        await _replica.SendAsync(new(Group.Id, RequestKind.Command, request.Encode()), stop).ConfigureAwait(false);

    /// <summary>What other threads know of a machine. See <see cref="MachineCore"/>.</summary>
    internal readonly record struct Progress(
        LogIndex Applied = default,
        ulong Commands = 0,
        ulong NextDue = 0,
        int Unpublished = 0,
        (LogIndex Index, ulong Value)? Digest = null,
        string Mismatch = ""
    );
}
