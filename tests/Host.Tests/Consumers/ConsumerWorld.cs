using Wetware.Client.Scheduling;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Consumers;

/// <summary>
/// Plays the queues, the network, the handlers and the clock around a <see cref="ConsumerCore"/>, and judges each order by its own
/// records. It shares no code with the core.
/// </summary>
internal sealed class ConsumerWorld
{
    private readonly ConsumerSettings _settings;
    private readonly ConsumerCore _core;
    private readonly List<Stored>[] _ready;
    private readonly bool[] _isAssigned;
    private readonly bool[] _isPolled;
    private readonly TimeSpan[] _downUntil;
    private readonly int[] _lastStarted;
    private readonly List<Stored> _all = [];
    private readonly List<Held> _held = [];
    private readonly List<Held> _running = [];
    private readonly List<Held> _hung = [];

    /// <summary>What is on its way to the queues or back. Running an item can add another.</summary>
    private readonly List<Packet> _network = [];

    /// <summary>When each lease in flight was sent.</summary>
    private readonly List<TimeSpan> _leasesInFlight = [];

    /// <summary>The messages of the one busy group of each partition that have not reached a handler, in their order.</summary>
    private readonly List<Stored>[] _backlog;

    /// <summary>The lease of each partition's busy group that the queue knows, followed by those that are lent with it.</summary>
    private readonly List<Held>[] _run;

    private TimeSpan _now;
    private TimeSpan? _stoppedAt;
    private TimeSpan _suspectsUntil;
    private bool _hasEnded;

    /// <summary>Whether a partition has answered so late that the consumer may have leased from another meanwhile.</summary>
    private bool _wasLate;

    /// <summary>Whether the consumer can know that the queues have limits: from its options, or from a reply.</summary>
    private bool _knowsLimits;

    /// <summary>Whether a reply has said that those limits are far away.</summary>
    private bool _wasFar;

    public ConsumerWorld(ConsumerSettings settings)
    {
        _settings = settings;
        _core = new(settings);
        _knowsLimits = settings.IsLimited;
        IsLimited = settings.IsLimited;
        _ready = [.. Enumerable.Range(0, settings.Partitions).Select(static _ => new List<Stored>())];
        _backlog = Array.ConvertAll(_ready, static _ => new List<Stored>());
        _run = Array.ConvertAll(_ready, static _ => new List<Held>());
        _isAssigned = new bool[settings.Partitions];
        _isPolled = new bool[settings.Partitions];
        _downUntil = new TimeSpan[settings.Partitions];
        _lastStarted = [.. Enumerable.Repeat(-1, settings.Partitions)];
        Assign(-1);
    }

    public enum Kind
    {
        Plain,
        Grouped,
        Large,
        Suspect,

        /// <summary>A message of its partition's busy group. Only one of those is ready or leased at a time.</summary>
        Backlog,
    }

    /// <summary>The number of log entries, if acks and leases that leave in one step, or with a publish, share one.</summary>
    public int Entries { get; private set; }

    /// <summary>Whether the queues say that they limit their concurrency or their rate.</summary>
    public bool IsLimited { get; init; }

    /// <summary>Whether those limits are far away now.</summary>
    public bool IsFar { get; set; }

    /// <summary>The number of handlers that have started for a message that followed another, or that had waited under a limit.</summary>
    public int LateStarts { get; private set; }

    /// <summary>The manual lets 64 handlers run on past their timeouts. Each further one keeps its place.</summary>
    public int TakenPlaces => _running.Count + Math.Max(0, _hung.Count - 64);

    public int Running => _running.Count;

    public void Publish(int partition, int count, Kind kind, bool isLocal)
    {
        partition %= _ready.Length;
        Entries++;
        for (var i = 0; i < count; i++)
        {
            _all.Add(new(_all.Count, partition, kind));
            (kind == Kind.Backlog ? _backlog : _ready)[partition].Add(_all[^1]);
        }

        Release(partition);

        if (isLocal && _isPolled[partition])
        {
            var wantsRide = _core.WantsRide;
            Step(() =>
            {
                _core.Publishing(partition, canLease: true);
                Assert.True(wantsRide || _core.Orders.Count == 0, "a publish would have missed its riders");
            });
        }
    }

    /// <summary>Assigns the partitions whose bits are set.</summary>
    public void Assign(int mask) =>
        Step(() =>
        {
            for (var i = 0; i < _ready.Length; i++)
            {
                _isAssigned[i] = _ready.Length == 1 || (mask & (1 << i)) != 0;
                _core.Assign(i, _isAssigned[i]);
            }
        });

    public void Deliver(int choice, bool fails)
    {
        var possible = _network.FindAll(static packet => packet.CanRun());
        if (possible.Count > 0)
        {
            var packet = possible[choice % possible.Count];
            _network.Remove(packet);
            (fails && packet.Fail is { } fail ? fail : packet.Run)();
        }
    }

    /// <summary>Runs the network until nothing moves. No time passes, so the consumer must then be busy, or have nothing to do.</summary>
    public void Settle()
    {
        for (var steps = 0; _network.Exists(static packet => packet.CanRun()); steps++)
        {
            Assert.True(steps < 10_000, "the consumer spins");
            Deliver(0, fails: false);
        }

        var hasWork = Enumerable.Range(0, _ready.Length).Any(i => _isAssigned[i] && _now >= _downUntil[i] && _ready[i].Count > 0);
        var isExcused = _stoppedAt is not null || (_held.Count > 0 && (_now < _suspectsUntil || _settings.IsSerial));
        Assert.False(hasWork && TakenPlaces < _settings.Concurrency && !isExcused, "a handler is free while a message is ready");
        var waits = _held.Exists(static one => one is { StartedAt: null } and not { StartWithin.Ticks: > 0 });
        Assert.False(_knowsLimits && !_hasEnded && waits, "a message waits although a limit is near");
    }

    public void Finish(int choice, HandlerEnd end)
    {
        if (_hung.Count > 0 && choice % 5 == 0)
        {
            var hung = _hung[0];
            _hung.RemoveAt(0);
            Step(() => Assert.Equal(MessageStage.Hung, _core.Finish(hung, end)));
            return;
        }

        if (_running.Count == 0 || _hasEnded)
        {
            return;
        }

        var message = _running[choice % _running.Count];
        if (_settings.IsLoop)
        {
            FinishLoop(message, completes: end == HandlerEnd.Ack);
            return;
        }

        if (message.IsPausing)
        {
            end = HandlerEnd.Other;
        }

        message.IsPausing |= end == HandlerEnd.Pause;
        if (end != HandlerEnd.Pause)
        {
            _running.Remove(message);
        }

        if (end == HandlerEnd.Ack)
        {
            message.SucceededAt = _now;
            message.Stored.HasSucceeded = true;
        }
        else if (end == HandlerEnd.Other)
        {
            _network.Add(new(() => Step(() => End(message))));
        }

        Step(() => _core.Finish(message, end));
    }

    /// <summary>Lets time pass. The core gets a step only at the times that it has asked for.</summary>
    public void Wait(TimeSpan time)
    {
        var end = _now + time;
        while (_core.Due <= end && !_hasEnded)
        {
            Assert.True(_core.Due > _now);
            _now = _core.Due;
            Step(static () => { });
        }

        _now = end;
        CheckDeadlines();
    }

    public void Stop()
    {
        _stoppedAt ??= _now;
        Step(_core.Stop);
    }

    /// <summary>Lets all succeed from here on. Each message must be handled once, or be back in its queue after a stop.</summary>
    public void Complete()
    {
        Assign(-1);
        for (var rounds = 0; _stoppedAt is null ? !_all.TrueForAll(static one => one.IsDone) : !_hasEnded; rounds++)
        {
            Assert.True(rounds < 100_000, "the consumer does not finish");
            Settle();
            if (_running.Count > 0)
            {
                Finish(1, HandlerEnd.Ack);
            }
            else if (TakenPlaces > 0 && !_hasEnded)
            {
                // Only the return of a hung handler frees a place.
                Finish(0, HandlerEnd.Ack);
            }
            else
            {
                Wait(TimeSpan.FromMilliseconds(20));
            }
        }

        Stop();
        Settle();
        Assert.True(_hasEnded);
        Assert.All(_all, one => Assert.True(one.IsDone || one.IsGivenUp || IsQueued(one), $"{one.Number} is lost"));
    }

    private bool IsQueued(Stored message) => _ready[message.Partition].Contains(message) || _backlog[message.Partition].Contains(message);

    /// <summary>Makes the next message of a partition's busy group ready, unless one is ready or leased.</summary>
    private void Release(int partition)
    {
        if (_run[partition].Count == 0 && _backlog[partition] is [var next, ..] && !_ready[partition].Exists(IsOfBacklog))
        {
            _backlog[partition].RemoveAt(0);
            _ready[partition].Add(next);
        }

        static bool IsOfBacklog(Stored message) => message.Kind == Kind.Backlog;
    }

    /// <summary>A loop completes its lease and leaves the ack to the core, or has rejected the message itself.</summary>
    private void FinishLoop(Held message, bool completes)
    {
        if (!completes)
        {
            _running.Remove(message);
            Step(() =>
            {
                _core.Finish(message, HandlerEnd.Other);
                End(message);
            });
            return;
        }

        var ack = new Held(message.Stored)
        {
            StartedAt = message.StartedAt,
            SucceededAt = _now,
            AckCanWait = message.AckCanWait,
            IsSuspect = false,
        };
        message.Stored.HasSucceeded = true;
        _held.Add(ack);
        Step(() => _core.Complete(ack));
        _running.Remove(message);
        Step(() =>
        {
            _core.Finish(message, HandlerEnd.Acked);
            Free(message);
        });
    }

    /// <summary>Removes a message from its run, with all before it. The rest goes on only behind one that has succeeded.</summary>
    private void EndInRun(Stored message)
    {
        var run = _run[message.Partition];
        if (run.FindIndex(one => one.Stored == message) is >= 0 and var place)
        {
            Assert.All(run[..place], static one => Assert.True(one.Stored.HasSucceeded, "an ack removes a message that is not done"));
            run.RemoveRange(0, place + 1);
            if (!message.HasSucceeded && run.Count > 0)
            {
                TakeBack(run[0]);
            }

            Release(message.Partition);
        }
    }

    /// <summary>Ends a run before one of its messages, unless that has ended already.</summary>
    private void TakeBack(Held first)
    {
        var run = _run[first.Partition];
        if (run.IndexOf(first) is >= 0 and var place)
        {
            _backlog[first.Partition].InsertRange(0, run[place..].Select(static one => one.Stored));
            run.RemoveRange(place, run.Count - place);
            Release(first.Partition);
        }
    }

    private void Step(Action input)
    {
        _wasLate |= _ready.Length > 1 && _leasesInFlight.Exists(sent => _now - sent >= ConsumerLimits.PartitionPatience);
        _core.Advance(_now);
        input();
        _core.Decide();
        var orders = _core.Orders;
        _core.Orders = [];
        Entries += orders.Exists(static order => order is { Kind: OrderKind.Lease or OrderKind.Ack, Rides: false }) ? 1 : 0;
        orders.ForEach(CarryOut);
        CheckDeadlines();
        Assert.InRange(TakenPlaces, 0, _settings.Concurrency);
        if (!_hasEnded)
        {
            Assert.Equal(_held.Count, _core.Held);
        }
    }

    private void CheckDeadlines()
    {
        if (_hasEnded)
        {
            return;
        }

        Assert.False(_now > _stoppedAt + _settings.DrainTimeout + TimeSpan.FromSeconds(5), "the stop takes too long");
        foreach (var message in _held)
        {
            var mayWait = message.AckCanWait && _stoppedAt is null && _now - message.SucceededAt < TimeSpan.FromMilliseconds(50);
            Assert.True(message.SucceededAt is null || message.IsLeaving || mayWait, "an ack is late");
        }

        Assert.All(_running, one => Assert.True(one.IsInterrupted || one.IsPausing || !(_now - one.StartedAt >= _settings.Timeout)));
    }

    private void CarryOut(Order order)
    {
        Assert.False(_hasEnded, "an order follows the end");
        var message = (Held)order.Message!;
        switch (order.Kind)
        {
            case OrderKind.Lease:
                Lease(order.Lease, order.Rides);
                break;
            case OrderKind.Poll:
                Poll(order.Partition);
                break;
            case OrderKind.CancelPoll:
                Assert.True(_isPolled[order.Partition]);
                _network.RemoveAll(packet => packet.Polled == order.Partition);
                _network.Add(new(() => EndPoll(order.Partition, () => _core.Polled(order.Partition, isReady: false))));
                break;
            case OrderKind.Start:
                Start(message);
                break;
            case OrderKind.Ack:
                Assert.True(message is { SucceededAt: not null, IsLeaving: false });
                message.IsLeaving = true;
                _network.Add(new(() => Step(() => End(message))));
                break;
            case OrderKind.Return:
                Return([.. order.Returned!.Cast<Held>()]);
                break;
            case OrderKind.Interrupt:
                Assert.True(_now - message.StartedAt >= _settings.Timeout || _now - _stoppedAt >= _settings.DrainTimeout);
                message.IsInterrupted = true;
                break;
            case OrderKind.TimeOut:
                Assert.True(message.IsInterrupted && _running.Remove(message) && _held.Remove(message));
                message.Stored.IsDone = true;
                EndInRun(message.Stored);
                _hung.Add(message);
                break;
            case OrderKind.Abandon:
                Assert.True(_now - _stoppedAt >= _settings.DrainTimeout + TimeSpan.FromSeconds(5));
                break;
            case OrderKind.End:
                EndConsumer();
                break;
        }
    }

    private void Lease(LeaseRequest request, bool rides)
    {
        var partition = request.Partition;
        Assert.True(_stoppedAt is null && _isAssigned[partition] && _now >= _downUntil[partition]);
        Assert.InRange(request.Count, 1, QueueLimits.LeaseCountMax);
        Assert.True(!rides || _running.Count < Math.Min(_settings.Concurrency, 32), "a busy consumer takes a publish");
        Assert.True(!_settings.IsLoop || _running.Count == 0, "a loop leases while it works");
        Assert.True(request.Sharing != LeaseSharing.Batch || _held.TrueForAll(IsLeavingUnseenOrCompleted));
        var bytes = _held.Sum(static one => (long)one.Bytes);
        var waiting = _held.Count(one =>
            one is { StartedAt: null, IsLeaving: false, Follows: false, StartWithin: not { Ticks: 0 } } && !IsLate(one.Partition)
        );
        var wanted = waiting + _running.Count + request.Count;
        var window = _settings.FixedPrefetch ?? (bytes >= 8 << 20 ? 0 : QueueLimits.LeaseCountMax);
        Assert.True(wanted <= _settings.Concurrency + window, "the lease exceeds the window");
        Assert.True(request.MayWait || _running.Count + request.Count <= _settings.Concurrency, "a consumer prefetches without saying so");
        Assert.True(!_knowsLimits || _wasFar || !request.MayWait, "a consumer prefetches although a limit is near");
        Assert.True(request.RunLength == 0 || _settings.FixedPrefetch is null);
        var sent = _now;
        _leasesInFlight.Add(sent);
        _network.Add(
            new(() => Apply(request, sent))
            {
                Fail = () =>
                {
                    _leasesInFlight.Remove(sent);
                    _downUntil[partition] = _now + TimeSpan.FromMilliseconds(200);
                    Step(() => _core.LeaseFailed(request, TimeSpan.FromMilliseconds(200)));
                },
            }
        );
    }

    /// <summary>The messages of such a partition go back after its lease in flight. They must not hold up other partitions meanwhile.</summary>
    private bool IsLate(int partition) =>
        _ready.Length > 1 && _held.Exists(one => one.Partition == partition && one.StartedAt is null && one.StartBy <= _now);

    private bool IsLeavingUnseenOrCompleted(Held message) => message.IsLeaving && (message.StartedAt is null || _settings.IsLoop);

    private void Apply(LeaseRequest request, TimeSpan sent)
    {
        var isRefused = IsLimited && !IsFar && request.MayWait;
        var ready = _ready[request.Partition];
        var areSuspects = !isRefused && ready is [{ Kind: Kind.Suspect }, ..];
        var isBlocked = areSuspects && request.Sharing == LeaseSharing.Busy;
        var taken = ready
            .TakeWhile((one, i) => !isBlocked && areSuspects == (one.Kind == Kind.Suspect) && (i == 0 || one.Kind != Kind.Large))
            .Take(isRefused ? 0 : request.Count)
            .Select(static one => new Held(one))
            .ToList();
        ready.RemoveRange(0, taken.Count);
        AddRun(taken, request, hasRoom: ready.Count == 0);
        foreach (var message in taken)
        {
            message.LeasedAt = _now;
            message.StartWithin = IsLimited ? TimeSpan.FromMilliseconds(IsFar && request.MayWait ? 50 : 0) : null;
        }

        var hint = ready.Count > 0 ? LeaseHint.Backlog : LeaseHint.Drained;
        if (isRefused)
        {
            hint = LeaseHint.NearLimit;
        }

        var reply = new LeaseReply(
            taken.Count,
            isBlocked ? LeaseHint.NeedsIdleConsumer : hint,
            areSuspects && !isBlocked,
            1024,
            TimeSpan.FromMilliseconds(3)
        )
        {
            IsLimited = IsLimited && taken.Count > 0,
            IsFar = IsLimited && IsFar && taken.Count > 0,
        };
        _network.Add(
            new(() =>
                Step(() =>
                {
                    _leasesInFlight.Remove(sent);
                    if (areSuspects)
                    {
                        Assert.True(isBlocked || _wasLate || !_held.Exists(HoldsUpSuspects), "two leases of suspects are held");
                        _suspectsUntil = _now + _settings.Visibility;
                    }

                    if (_hasEnded)
                    {
                        taken.ForEach(static one => one.Stored.IsGivenUp = true);
                        return;
                    }

                    _knowsLimits |= reply.IsLimited || isRefused;
                    _wasFar |= reply.IsFar;
                    taken.ForEach(message => (message.Age, message.ArrivedAt) = (_now - sent, _now));
                    _held.AddRange(taken);
                    taken.ForEach(_core.Add);
                    _core.Leased(request, reply);
                    if (taken.Count > 1 && _core.TryGather())
                    {
                        _network.Add(new(() => Step(_core.Gathered)));
                    }
                })
            )
        );
    }

    private void AddRun(List<Held> taken, LeaseRequest request, bool hasRoom)
    {
        if (taken.Find(static one => one.Stored.Kind == Kind.Backlog) is not { } leader)
        {
            return;
        }

        var backlog = _backlog[request.Partition];
        var count = hasRoom ? Math.Min(Math.Min(request.RunLength, request.Count - taken.Count), backlog.Count) : 0;
        var lent = backlog[..count].ConvertAll(static one => new Held(one) { Follows = true });
        backlog.RemoveRange(0, count);
        taken.InsertRange(taken.IndexOf(leader) + 1, lent);
        _run[request.Partition] = [leader, .. lent];
        _run[request.Partition][..^1].ForEach(static one => one.AckCanWait = true);
    }

    /// <summary>A suspect on its way back cannot run. If its partition is slow to take it, others wait only for a visibility timeout.</summary>
    private bool HoldsUpSuspects(Held message) =>
        message.IsSuspect && (_now < _suspectsUntil || message is not { StartedAt: null, IsLeaving: true });

    private void Poll(int partition)
    {
        Assert.False(_isPolled[partition]);
        _isPolled[partition] = true;
        _network.Add(
            new(() => EndPoll(partition, () => _core.Polled(partition, isReady: true)))
            {
                Polled = partition,
                CanRun = () => _ready[partition].Count > 0,
                Fail = () =>
                {
                    _downUntil[partition] = _now + TimeSpan.FromMilliseconds(200);
                    EndPoll(partition, () => _core.PollFailed(partition, TimeSpan.FromMilliseconds(200)));
                },
            }
        );
    }

    private void EndPoll(int partition, Action input)
    {
        _isPolled[partition] = false;
        Step(input);
    }

    private void Start(Held message)
    {
        Assert.True(_stoppedAt is null, "a handler starts after the stop");
        Assert.True(message is { StartedAt: null, IsLeaving: false } && _held.Contains(message), "a message starts twice under one lease");
        var hasWaited = _now > message.ArrivedAt;
        Assert.False(hasWaited && _now > message.LeasedAt + message.StartWithin, "a message starts later than its limit allows");
        LateStarts += message.Follows || (hasWaited && message.StartWithin is not null) ? 1 : 0;
        if (message.Stored.Kind == Kind.Backlog)
        {
            var earlier = _all[..message.Stored.Number].Where(one => one.Kind == Kind.Backlog && one.Partition == message.Partition);
            Assert.True(earlier.All(static one => one.HasSucceeded || one.IsDone), "a group's messages overlap, or are out of order");
            Assert.Contains(message, _run[message.Partition]);
            Assert.False(message.Follows && _now - message.LeasedAt > _settings.Visibility / 2, "a run goes on too long");
        }
        else
        {
            var isOrdered = _settings is { Concurrency: 1, FixedPrefetch: null };
            Assert.True(
                !isOrdered || message.Stored.Number > _lastStarted[message.Partition],
                "a single handler gets messages out of order"
            );
            _lastStarted[message.Partition] = message.Stored.Number;
        }

        message.StartedAt = _now;
        _running.Add(message);
    }

    private void Return(Held[] messages)
    {
        Assert.All(messages, static one => Assert.True(one is { StartedAt: null, IsLeaving: false }));
        Array.ForEach(messages, static one => one.IsLeaving = true);
        var (ready, keepsPlaces) = (_ready[messages[0].Partition], _core.KeepsPlaces);
        _network.Add(
            new(() =>
            {
                ready.InsertRange(
                    keepsPlaces ? 0 : ready.Count,
                    messages.Select(static one => one.Stored).Where(static one => one.Kind != Kind.Backlog)
                );
                Array.ForEach(Array.FindAll(messages, static one => !one.IsCovered), TakeBack);
                Step(() => Array.ForEach(messages, Free));
            })
        );
    }

    private void End(Held message)
    {
        Assert.False(message.Stored.IsDone, "a message is handled twice");
        message.Stored.IsDone = true;
        EndInRun(message.Stored);
        Free(message);
    }

    private void Free(Held message)
    {
        Assert.True(_held.Remove(message));
        _core.Settled(message);
    }

    private void EndConsumer()
    {
        var isForced = _now - _stoppedAt >= _settings.DrainTimeout + TimeSpan.FromSeconds(5);
        Assert.True(
            isForced || (_stoppedAt is not null && _held.Count == 0 && _leasesInFlight.Count == 0),
            "the stop leaves messages leased"
        );
        _held.ForEach(static one => one.Stored.IsGivenUp = true);
        _hasEnded = true;
    }

    private sealed record Packet(Action Run)
    {
        public Func<bool> CanRun { get; init; } = static () => true;

        public Action? Fail { get; init; }

        public int? Polled { get; init; }
    }

    private sealed class Stored(int number, int partition, Kind kind)
    {
        public int Number => number;

        public int Partition => partition;

        public Kind Kind => kind;

        public bool IsDone { get; set; }

        /// <summary>Whether a handler has succeeded with it. Its ack may still be on its way.</summary>
        public bool HasSucceeded { get; set; }

        /// <summary>Whether the consumer had to end while it held the message.</summary>
        public bool IsGivenUp { get; set; }
    }

    private sealed class Held : HeldMessage
    {
        public Held(Stored stored)
        {
            Stored = stored;
            Partition = stored.Partition;
            Bytes = stored.Kind == Kind.Large ? 5 << 20 : 100;
            IsSuspect = stored.Kind == Kind.Suspect;
            AckCanWait = stored.Kind is Kind.Plain or Kind.Large;
        }

        public Stored Stored { get; }

        public TimeSpan LeasedAt { get; set; }

        public TimeSpan ArrivedAt { get; set; }

        public TimeSpan? StartedAt { get; set; }

        public TimeSpan? SucceededAt { get; set; }

        public bool IsInterrupted { get; set; }

        public bool IsPausing { get; set; }

        /// <summary>Whether its ack or its return was ordered.</summary>
        public bool IsLeaving { get; set; }
    }
}
