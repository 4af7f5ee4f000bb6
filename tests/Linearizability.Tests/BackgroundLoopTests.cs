using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

/// <summary>A test starts a loop, waits, and stops it. The wait can end in the middle of a tick.</summary>
[Medium]
public sealed class BackgroundLoopTests
{
    private static readonly ExploreOptions s_options = Strict with { Programs = 15, Accepts = GapKinds.SingleThread };
    private static readonly ExploreOptions s_thorough = s_options with { Programs = 200 };

    [Theory]
    [InlineData(100, 150, 0)]
    [InlineData(100, 201, 0)]
    [InlineData(100, 250, 0)]
    [InlineData(1_000, 3_500, 0)]
    [InlineData(1_000, 2_700, 200)]
    public void A_loop_that_reads_its_disposed_source_fails(int period, int wait, int work)
    {
        Assert.Contains(nameof(ObjectDisposedException), Fails(() => StopAsync(keepsToken: false), s_thorough), StringComparison.Ordinal);
        Passes(() => StopAsync(keepsToken: true), s_options);

        async Task StopAsync(bool keepsToken)
        {
            var source = new CancellationTokenSource();
            var loop = new Worker().RunAsync(source, keepsToken, period, work);
            await Task.Delay(wait);
            await source.CancelAsync();
            source.Dispose();
            await loop;
        }
    }

    [Theory]
    [InlineData("timer")]
    [InlineData("periodic")]
    [InlineData("delay")]
    [InlineData("thread")]
    public void A_tick_after_the_stop_fails_an_assertion(string kind)
    {
        Assert.Contains("the scenario threw EqualException", Fails(() => StopAsync(isLocked: false), s_thorough), StringComparison.Ordinal);
        Passes(() => StopAsync(isLocked: true), s_options);

        async Task StopAsync(bool isLocked)
        {
            using var worker = new Worker { IsLocked = isLocked };
            worker.Start(kind);
            await Task.Delay(2_500);
            worker.Stop();
            var ticks = worker.Ticks;
            await Task.Delay(2_000);
            Assert.Equal(ticks, worker.Ticks);
        }
    }

    [Theory]
    [InlineData("timer")]
    [InlineData("periodic")]
    [InlineData("delay")]
    [InlineData("thread")]
    public void A_test_may_count_on_the_ticks_before_its_wait_ends(string kind) =>
        Passes(
            async () =>
            {
                using var worker = new Worker { IsLocked = true };
                worker.Start(kind);
                await Task.Delay(2_500);
                var ticks = worker.Ticks;
                worker.Stop();
                Assert.True(worker.Log.Count >= 2);
                Assert.True(ticks >= 2);
            },
            s_options
        );

    [Fact]
    public void A_test_may_wait_for_a_loop_to_end() =>
        Passes(
            static async () =>
            {
                var worker = new Worker();
                _ = worker.RepeatAsync(3);
                await Task.Delay(3_500);
                Assert.Equal(worker.Ticks, worker.Log.Count);
            },
            s_options
        );

    private sealed class Worker : IDisposable
    {
        private readonly Lock _gate = new();
        private IDisposable? _timer;
        private volatile bool _isStopped;
        private int _ticks;

        public bool IsLocked { get; init; }

        public int Ticks => Volatile.Read(ref _ticks);

        public List<int> Log { get; } = [];

        public async Task RunAsync(CancellationTokenSource source, bool keepsToken, int period, int work)
        {
            var token = source.Token;
            while (!source.IsCancellationRequested)
            {
                await Task.Delay(period, keepsToken ? token : source.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await Task.Delay(work, CancellationToken.None);
                Interlocked.Increment(ref _ticks);
            }
        }

        public void Start(string kind)
        {
            if (kind == "timer")
            {
                _timer = new Timer(_ => Tick(), null, 1_000, 1_000);
            }
            else if (kind == "thread")
            {
                new Thread(Repeat) { IsBackground = true }.Start();
            }
            else
            {
                _timer = kind == "periodic" ? new PeriodicTimer(TimeSpan.FromSeconds(1)) : null;
                _ = RepeatAsync(int.MaxValue);
            }
        }

        public async Task RepeatAsync(int times)
        {
            for (var done = 0; done < times && !_isStopped; done++)
            {
                await (_timer is PeriodicTimer periodic ? periodic.WaitForNextTickAsync().AsTask() : Task.Delay(1_000));
                Tick();
            }
        }

        public void Stop()
        {
            lock (_gate)
            {
                _isStopped = true;
            }
        }

        public void Dispose()
        {
            Stop();
            _timer?.Dispose();
        }

        private void Repeat()
        {
            while (!_isStopped)
            {
                Thread.Sleep(1_000);
                Tick();
            }
        }

        private void Tick()
        {
            lock (IsLocked ? _gate : new Lock())
            {
                if (!_isStopped)
                {
                    Locked(Log, () => Log.Add(Interlocked.Increment(ref _ticks)));
                }
            }
        }
    }
}
