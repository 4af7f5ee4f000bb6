using System.Threading.Channels;
using static Wetware.Linearizability.Tests.Classes;

namespace Wetware.Linearizability.Tests;

/// <summary>The background work of a class is one more thread.</summary>
public sealed class BackgroundWorkTests
{
    [Fact]
    public void Its_race_with_a_call_is_reported_with_a_trace()
    {
        var report = Fails(TestOf(isAtomic: false));
        Assert.Matches(@"(?s)^not linearizable.*interleaving:.*task \d.*BackgroundWorkTests\.cs:\d+.*replay: set Seed = 1", report);
        Assert.Empty(Passes(TestOf(isAtomic: true)).Unchecked);

        static Linearizable<Outbox> TestOf(bool isAtomic) =>
            Linearizable.Of(() => new Outbox(isAtomic)).Operation(outbox => outbox.Add()).Operation(outbox => outbox.Total());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public void A_result_may_show_its_progress_and_is_compared_after_its_end(int milliseconds)
    {
        Assert.Contains("background work", Fails(TestOf(isAtomic: false)), StringComparison.Ordinal);
        Assert.Contains("while background work could change it", Passes(TestOf(isAtomic: true)).ToString(), StringComparison.Ordinal);

        Linearizable<Visits> TestOf(bool isAtomic) =>
            Linearizable.Of(() => new Visits(isAtomic, milliseconds)).Operation(visits => visits.Note()).Operation(visits => visits.Count);
    }

    [Fact]
    public void It_may_change_a_result_before_its_call_returns() =>
        Passes(
            Linearizable
                .Of(() => new int[1])
                .Operation(jobs =>
                {
                    var job = new[] { Interlocked.Increment(ref jobs[0]), 0 };
                    _ = Task.Run(() => Volatile.Write(ref job[1], 1));
                    Thread.MemoryBarrier();
                    return job;
                })
        );

    [Fact]
    public void A_test_can_accept_that_its_timing_decides_the_final_state()
    {
        var test = Linearizable.Of(() => new Batches()).Operation(batches => batches.Add()).Operation(batches => batches.Count);
        Fails(test);
        Passes(test, Brief with { Accepts = GapKinds.UncomparedResult });
    }

    [Fact]
    public void An_exception_that_nobody_awaits_fails_the_test_if_it_needs_a_race()
    {
        var report = Fails(TestOf(isLocked: false, failsAtTimes: false), Brief);
        Assert.StartsWith("a task that nobody awaits threw ObjectDisposedException", report, StringComparison.Ordinal);
        Passes(TestOf(isLocked: false, failsAtTimes: false), Brief with { Accepts = AdviceOf(report) });
        Assert.Contains(Passes(TestOf(isLocked: true, failsAtTimes: true)).Unchecked, static gap =>
            gap.Name.EndsWith("threw InvalidOperationException", StringComparison.Ordinal)
        );

        static Linearizable<Notifier> TestOf(bool isLocked, bool failsAtTimes) =>
            Linearizable.Of(() => new Notifier(isLocked, failsAtTimes)).Operation(one => one.Notify()).Operation(one => one.Close());
    }

    private sealed class Notifier(bool isLocked, bool failsAtTimes)
    {
        private readonly object _gate = new();
        private int _isClosed;

        public void Notify() => _ = SendAsync();

        public bool Close()
        {
            lock (_gate)
            {
                return Interlocked.Exchange(ref _isClosed, 1) == 0;
            }
        }

        private async Task SendAsync()
        {
            await Task.Delay(10);
            if (failsAtTimes && Random.Shared.Next(3) == 0)
            {
                throw new InvalidOperationException("the server is down");
            }

            lock (isLocked ? _gate : new object())
            {
                if (Volatile.Read(ref _isClosed) == 0)
                {
                    ObjectDisposedException.ThrowIf(Volatile.Read(ref _isClosed) == 1, this);
                }
            }
        }
    }

    private sealed class Outbox(bool isAtomic)
    {
        private readonly Lock _gate = new();
        private int _pending;
        private int _sent;

        public void Add()
        {
            lock (_gate)
            {
                _pending++;
            }

            _ = Task.Run(Flush);
        }

        public int Total()
        {
            lock (_gate)
            {
                return _pending + _sent;
            }
        }

        private void Flush()
        {
            var seen = Total();
            lock (_gate)
            {
                _sent = isAtomic ? _pending + _sent : seen;
                _pending = 0;
            }
        }
    }

    private sealed class Visits(bool isAtomic, int milliseconds)
    {
        private int _count;

        public int Count => Volatile.Read(ref _count);

        public void Note() =>
            _ = Task.Run(async () =>
            {
                await Task.Delay(milliseconds);
                if (isAtomic)
                {
                    Interlocked.Increment(ref _count);
                }
                else
                {
                    _count++;
                }
            });
    }

    private sealed class Batches
    {
        private readonly Channel<int> _items = Channel.CreateUnbounded<int>();
        private int _count;

        public Batches() => Worker = Task.Run(WorkAsync);

        public Task Worker { get; }

        public int Count => Volatile.Read(ref _count);

        public bool Add() => _items.Writer.TryWrite(1);

        private async Task WorkAsync()
        {
            while (await _items.Reader.WaitToReadAsync())
            {
                while (_items.Reader.TryRead(out _)) { }

                Interlocked.Increment(ref _count);
            }
        }
    }
}
