using System.Numerics;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client.Scheduling;

/// <summary>Decides when a consumer leases, from which partition and how many messages, and when it waits for new ones.</summary>
/// <remarks>
/// Leases grow by slow start. Three idle consumers with 1,024 handlers each meet a burst of 600. If each asked for all that it has room
/// for, the first would take the burst. So each asks for 32, then for 64 and 128, and they share it.
/// </remarks>
internal sealed class LeasePlanner
{
    private readonly ConsumerSettings _settings;
    private readonly Agenda _agenda;
    private readonly HandlerPool _pool;
    private readonly PartitionState[] _partitions;

    /// <summary>The number of the partition that gets the next turn.</summary>
    private int _turn;

    /// <summary>Invariant: the sum of the partitions' <see cref="PartitionState.Reserved"/>.</summary>
    private int _reserved;

    /// <summary>The partition whose lease in flight has said that the consumer is idle. No other lease may overlap with it.</summary>
    private PartitionState? _claimant;

    /// <summary>The partition whose next messages are suspects, for which the consumer was too busy. It leases from no other.</summary>
    private PartitionState? _blocker;

    /// <summary>When the consumer became blocked, or when one of its leases has last ended since.</summary>
    private TimeSpan _blockedSince;

    /// <summary>Until when the consumer leases only if it holds nothing, because of suspects; null if there is no such time.</summary>
    private TimeSpan? _isolatedUntil;

    public LeasePlanner(ConsumerSettings settings, Agenda agenda, HandlerPool pool)
    {
        _settings = settings;
        _agenda = agenda;
        _pool = pool;
        _partitions = [.. Enumerable.Range(0, settings.Partitions).Select(static number => new PartitionState(number))];
        _partitions[0].IsAssigned = settings.Partitions == 1;
    }

    /// <summary>The most messages that the application will still take.</summary>
    public int Wanted { get; set; } = int.MaxValue;

    /// <summary>The number of replies whose handlers are being started, and for which the next lease waits.</summary>
    public int Gathering { get; set; }

    /// <summary>The number of lease commands in flight.</summary>
    public int InFlight { get; private set; }

    /// <summary>Whether the consumer must end its leases before it gets more.</summary>
    public bool IsIsolated => _isolatedUntil is not null && _pool.Held.Count > 0;

    /// <summary>Whether a message that this process publishes now could start at once, and the consumer is not busy.</summary>
    public bool IsFree => _pool.Running + _reserved < Math.Min(_settings.Concurrency, ConsumerLimits.FirstLeaseMax);

    public PartitionState this[int number] => _partitions[number];

    /// <summary>Whether the last command of each other assigned partition has failed.</summary>
    public bool AreOthersDown(int number) => _partitions.All(other => other.Number == number || other.HasOutage || !other.IsAssigned);

    public void Assign(PartitionState partition, bool isAssigned)
    {
        partition.IsAssigned = isAssigned;
        if (!isAssigned)
        {
            Unblock(partition);
        }
    }

    /// <summary>Reserves room for the next lease that is due, and returns it; null if none is.</summary>
    public LeaseRequest? NextLease()
    {
        var room = Room();
        for (var i = 0; room > 0 && i < _partitions.Length; i++)
        {
            var partition = _partitions[(_turn + i) % _partitions.Length];
            var isDue = !partition.IsDrained || (partition.HasAcked && partition.Channels == 0);
            if (isDue && CanLease(partition, room))
            {
                _turn = partition.Number + 1;
                return Reserve(partition, room);
            }
        }

        return null;
    }

    /// <summary>Reserves room for a lease that shares the log entry of a publish, and returns it; null if the message is for others.</summary>
    public LeaseRequest? LeaseAlong(PartitionState partition)
    {
        var room = IsFree && partition.Channels == 0 ? Room() : 0;
        return room > 0 && CanLease(partition, room) ? Reserve(partition, room) : null;
    }

    /// <summary>Starts and cancels polls.</summary>
    public void PlanPolls()
    {
        foreach (var partition in _partitions)
        {
            if (partition is { IsPolling: false, IsDrained: true, IsOpen: true, Channels: 0 } && WantsMessages())
            {
                partition.IsPolling = true;
                _agenda.Orders.Add(new(OrderKind.Poll) { Partition = partition.Number });
            }
            else if (partition is { IsPolling: true, IsCancellingPoll: false } && (!partition.IsAssigned || ShouldStepAside()))
            {
                partition.IsCancellingPoll = true;
                _agenda.Orders.Add(new(OrderKind.CancelPoll) { Partition = partition.Number });
            }
        }
    }

    public void Polled(int number, bool isReady)
    {
        var partition = _partitions[number];
        Invariant.Check(partition.IsPolling);
        partition.IsPolling = false;
        partition.IsCancellingPoll = false;

        // A lease in flight may take the message. If it does not, the next poll returns at once.
        if (isReady && partition.Channels == 0)
        {
            partition.IsDrained = false;
        }
    }

    public void Leased(in LeaseRequest request, in LeaseReply reply)
    {
        var partition = Release(request);
        var isBlocked = reply.Hint == LeaseHint.NeedsIdleConsumer;
        var isNear = reply.Hint == LeaseHint.NearLimit || reply is { IsLimited: true, IsFar: false };
        if ((isNear || reply.Count > 0) && (isNear != partition.IsNearLimit || isNear != _pool.IsNearLimit))
        {
            partition.IsNearLimit = isNear;
            _pool.IsNearLimit = Array.Exists(_partitions, static other => other.IsNearLimit);
        }

        partition.HasOutage = false;
        partition.HasSuspects = isBlocked || reply.HasSuspects;
        partition.IsDrained = !isBlocked && reply.Hint != LeaseHint.NearLimit && HasDrained(request, reply);
        partition.Fitting = reply.Fitting;
        partition.RepliedAt = _agenda.Now;
        var reach = partition.IsDrained ? 2 * reply.Count : Math.Max(partition.Reach, 2 * reply.Count);
        partition.Reach = Math.Clamp(reach, ConsumerLimits.FirstLeaseMax, QueueLimits.LeaseCountMax);

        // A partition that is paused, because its poll has failed meanwhile, must not hold up the others.
        if (isBlocked && partition is { IsAssigned: true, RetryAt: null })
        {
            Block(partition);
            return;
        }

        Unblock(partition);
        if (reply.HasSuspects)
        {
            Isolate(_settings.Visibility);
        }
    }

    /// <summary>Ends the reservation of a lease that has ended.</summary>
    public PartitionState Release(in LeaseRequest request)
    {
        var partition = _partitions[request.Partition];
        Invariant.Check((partition.Channels & (1u << request.Channel)) != 0);
        partition.Channels &= ~(1u << request.Channel);
        InFlight--;
        Unreserve(partition, Math.Min(request.Count, partition.Reserved));
        return partition;
    }

    /// <summary>Leaves a partition alone for a time, because a lease or a poll has failed.</summary>
    public void Pause(PartitionState partition, TimeSpan pause)
    {
        partition.HasOutage = true;
        partition.IsDrained = false;
        partition.RetryAt = _agenda.Now + pause;
        _agenda.WakeAt(_agenda.Now + pause);
        Unblock(partition);
    }

    /// <summary>Records that one of the consumer's leases has ended.</summary>
    public void Progressed() => _blockedSince = _agenda.Now;

    public void CheckDeadlines()
    {
        if (_isolatedUntil is { } end && _agenda.HasCome(end))
        {
            _isolatedUntil = null;
        }

        foreach (var partition in _partitions)
        {
            if (partition.RetryAt is { } retry && _agenda.HasCome(retry))
            {
                partition.RetryAt = null;
            }

            // A partition without a quorum must not hold up the others. If its messages still come, they wait beyond the window.
            if (_partitions.Length > 1 && partition.Reserved > 0 && _agenda.HasCome(partition.AskedAt + ConsumerLimits.PartitionPatience))
            {
                Unreserve(partition, partition.Reserved);
                Unblock(partition);
            }
        }
    }

    /// <summary>Rounds a count down to three significant bits, so that a window that keeps changing needs few cached commands.</summary>
    private static int Round(int count)
    {
        var dropped = Math.Max(0, BitOperations.Log2((uint)count) - 2);
        return count >> dropped << dropped;
    }

    private int Room() => _claimant is not null || IsIsolated || Gathering > 0 ? 0 : _pool.RoomBeside(_reserved);

    /// <summary>Whether to wait for messages. No other consumer reads an assigned partition, so a poll there takes nobody's turn.</summary>
    private bool WantsMessages() => _partitions.Length > 1 ? !_pool.IsClosed : _pool.RoomBeside(asked: 0) > 0;

    /// <summary>Whether a new message would wake this consumer in vain, while other consumers of the queue sleep on.</summary>
    private bool ShouldStepAside() => _partitions.Length == 1 && _pool.IsFull && (_pool.IsStalled || _pool.Prefetch == 0);

    private bool CanLease(PartitionState partition, int room)
    {
        if (!partition.IsOpen)
        {
            return false;
        }

        // Two overlapping leases would each make the consumer busy for the other, so that neither ever got the suspects.
        if (_blocker is not null)
        {
            return _blocker == partition && _reserved == 0 && partition.Channels == 0;
        }

        if (partition.Channels == 0)
        {
            return true;
        }

        var canOverlap = _settings.Concurrency > 1 && _partitions.Length == 1 && room <= partition.Reach && !_pool.IsNearLimit;
        return canOverlap && BitOperations.PopCount(partition.Channels) < ConsumerLimits.LeasesInFlightMax;
    }

    private LeaseRequest Reserve(PartitionState partition, int room)
    {
        var channel = BitOperations.TrailingZeroCount(~partition.Channels);
        var count = CountFor(partition, room);
        var mayWait = _settings.IsLoop ? count > 1 : _pool.Prefetch > 0;
        var request = new LeaseRequest(partition.Number, channel, count, NextSharing())
        {
            MayWait = mayWait,
            RunLength = mayWait ? _pool.RunLength : 0,
        };
        partition.Channels |= 1u << channel;
        partition.Reserved += request.Count;
        partition.AskedAt = _agenda.Now;
        partition.HasAcked = false;
        _reserved += request.Count;
        _isolatedUntil = null;
        InFlight++;
        if (request.Sharing != LeaseSharing.Busy)
        {
            _claimant = partition;
        }

        if (_partitions.Length > 1)
        {
            _agenda.WakeAt(_agenda.Now + ConsumerLimits.PartitionPatience);
        }

        return request;
    }

    private int CountFor(PartitionState partition, int room)
    {
        if (_agenda.Now - partition.RepliedAt > ConsumerLimits.Quiet)
        {
            partition.Reach = ConsumerLimits.FirstLeaseMax;
        }

        var count = room;
        if (!_settings.IsLoop)
        {
            // The queue halves its suspects, and each lease of them waits for the one before. A small lease would add such rounds.
            count = Math.Min(count, partition.HasSuspects ? partition.Fitting : Math.Min(partition.Fitting, partition.Reach));
        }

        if (_settings.FixedPrefetch is null && count > _settings.Concurrency)
        {
            count = Round(count);
        }

        return Math.Clamp(Wanted, 1, count);
    }

    private LeaseSharing NextSharing()
    {
        if (_settings.IsLoop)
        {
            return _settings.FixedPrefetch is null ? LeaseSharing.Window : LeaseSharing.Batch;
        }

        if (_settings.IsSerial)
        {
            return LeaseSharing.Batch;
        }

        if (_reserved > 0)
        {
            return LeaseSharing.Busy;
        }

        // After being blocked for a visibility timeout, lease as if idle, so that a hung handler cannot stop the queue.
        var hasWaitedEnough = _blocker is not null && _agenda.Now - _blockedSince >= _settings.Visibility && _pool.CanStartSuspects;
        return _pool.Held.Count == 0 || hasWaitedEnough ? LeaseSharing.Idle : LeaseSharing.Busy;
    }

    private bool HasDrained(in LeaseRequest request, in LeaseReply reply)
    {
        if (reply.Count == 0)
        {
            return true;
        }

        if (_settings.IsLoop)
        {
            // While a loop works through several messages, more have probably come.
            return reply is { Count: 1, Hint: LeaseHint.Drained };
        }

        return reply.Hint == LeaseHint.Drained || (reply is { Hint: LeaseHint.None, HasSuspects: false } && reply.Count < request.Count);
    }

    private void Unreserve(PartitionState partition, int count)
    {
        partition.Reserved -= count;
        _reserved -= count;
        Invariant.Check(_reserved >= 0);
        if (_claimant == partition)
        {
            _claimant = null;
        }
    }

    private void Block(PartitionState partition)
    {
        if (_blocker is null)
        {
            _blocker = partition;
            _blockedSince = _agenda.Now;
        }

        Isolate(_settings.Visibility < ConsumerLimits.BlockedPause ? _settings.Visibility : ConsumerLimits.BlockedPause);
    }

    private void Unblock(PartitionState partition)
    {
        if (_blocker == partition)
        {
            _blocker = null;
        }
    }

    private void Isolate(TimeSpan longest)
    {
        _isolatedUntil = _agenda.Now + longest;
        _agenda.WakeAt(_agenda.Now + longest);
    }
}
