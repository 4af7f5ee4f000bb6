using System.Net;
using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

[Medium]
public sealed class TimeTests
{
    [Theory]
    [InlineData("threading", 1)]
    [InlineData("threading", 86_400)]
    [InlineData("timers", 1)]
    [InlineData("periodic", 30)]
    [InlineData("delay", 5)]
    public void A_distant_timer_races_with_a_call(string kind, int seconds)
    {
        var period = TimeSpan.FromSeconds(seconds);
        var report = Fails(() => FlushAsync(kind, period, isLocked: false), Small with { Programs = 50 });
        Assert.Contains("lower TimeJumpMax", report, StringComparison.Ordinal);
        Assert.DoesNotContain(Passes(() => FlushAsync(kind, period, isLocked: true)).Unchecked, gap => gap.Kind == GapKinds.Timer);
    }

    [Fact]
    public void A_timer_that_an_operation_arms_by_a_change_is_no_gap()
    {
        var test = Linearizable.Of(static () => new Prober()).Operation(static prober => prober.Start());
        Assert.DoesNotContain(test.Explore(new() { Programs = 8, Seed = 1 }).Unchecked, gap => gap.Kind == GapKinds.Timer);
    }

    [Fact]
    public void A_timer_that_is_null_throws_as_a_real_one_does() =>
        Passes(static async () =>
        {
            Timer? none = null;
            await InParallelAsync(() => Assert.Throws<NullReferenceException>(() => none!.Change(1, 1)), static () => { });
        });

    [Fact]
    public void A_timeout_does_not_excuse_the_release_of_a_semaphore_that_was_not_taken()
    {
        var failure = Assert.Throws<LinearizabilityException>(() => Explore(releasesAlways: true));
        Assert.Contains(nameof(SemaphoreFullException), failure.Message, StringComparison.Ordinal);
        Explore(releasesAlways: false);

        static void Explore(bool releasesAlways) =>
            Linearizable
                .Of(() => new Sender(releasesAlways))
                .Operation(static sender => sender.TrySendAsync())
                .Invariant(static sender => sender.IsFree)
                .Explore(new() { Programs = 12, Seed = 1 });
    }

    [Fact]
    public void A_timer_that_never_fires_is_listed()
    {
        var options = Small with { TimeJumpMax = TimeSpan.Zero };
        var summary = Passes(() => FlushAsync("timers", TimeSpan.FromSeconds(1), isLocked: false), options);
        Assert.Matches(@"unchecked: the timer or timeout at TimeTests\.cs:\d+ never fired", summary.ToString());
        Assert.Equal(summary, Passes(() => FlushAsync("timers", TimeSpan.FromSeconds(1), isLocked: false), options));
    }

    [Fact]
    [Long]
    public void A_timer_behind_a_faster_one_fires_or_fails_the_test()
    {
        var options = Strict with { Programs = 25 };
        Assert.DoesNotContain(Passes(() => TickAsync(60), options).Unchecked, gap => gap.Kind == GapKinds.Timer);
        Assert.Contains("Accepts = GapKinds.Timer", Fails(() => TickAsync(3_600), options), StringComparison.Ordinal);
        Passes(() => TickAsync(3_600), options with { Accepts = GapKinds.Timer });

        static async Task TickAsync(int seconds)
        {
            await using var fast = new Timer(static _ => { }, null, 1_000, 1_000);
            await using var slow = new Timer(static _ => { }, null, seconds * 1_000, Timeout.Infinite);
            await InParallelAsync(() => Volatile.Write(ref seconds, seconds), () => Volatile.Read(ref seconds));
        }
    }

    [Theory]
    [InlineData("delay")]
    [InlineData("sleep")]
    [InlineData("continuation")]
    public void Code_behind_a_pause_that_never_ends_fails_the_test(string kind)
    {
        var options = Strict with { Programs = 25 };
        Assert.Matches(@"TimeTests\.cs:\d+ never fired.*Accepts = GapKinds\.Timer", Fails(() => PauseAsync(kind), options));
        Assert.Contains(Passes(() => PauseAsync(kind), options with { Accepts = GapKinds.Timer }).Unchecked, gap =>
            gap.Kind == GapKinds.Timer
        );
    }

    [Theory]
    [InlineData("timeout")]
    [InlineData("overtaken")]
    public void A_delay_that_is_a_timeout_or_loses_to_one_is_only_listed(string kind) =>
        Assert.Contains(Passes(() => PauseAsync(kind), Strict with { Programs = 25 }).Unchecked, gap => gap.Kind == GapKinds.Timer);

    [Fact]
    public void The_timeout_of_an_http_client_that_never_expires_is_named() =>
        Assert.Matches(
            @"at TimeTests\.cs:\d+ \(HttpClient\.Timeout, which is 100 s unless you set it\) never fired",
            Passes(static async () =>
                {
                    using var client = new HttpClient(new SlowServer(TimeSpan.FromSeconds(1)));
                    using var response = await client.GetAsync(new Uri("http://fake/"));
                })
                .ToString()
        );

    [Fact]
    public void A_periodic_timer_that_is_never_disposed_does_not_continue_in_a_later_run() =>
        Passes(
            static () =>
            {
                GC.Collect();
                GC.WaitForPendingFinalizers();
                var tick = new PeriodicTimer(Timeout.InfiniteTimeSpan).WaitForNextTickAsync().AsTask();
                _ = tick.ContinueWith(static _ => { }, default, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
                return Task.Run(static () => { });
            },
            Small with
            {
                Programs = 1,
                Schedules = 4,
            }
        );

    [Fact]
    public void A_timer_that_is_set_after_a_pause_races_too() =>
        Fails(
            static async () =>
            {
                await Task.Delay(1_000);
                await FlushAsync("threading", TimeSpan.FromSeconds(30), isLocked: false);
            },
            Small with
            {
                Programs = 50,
            }
        );

    [Fact]
    public void A_wait_whose_result_is_asserted_does_not_end_early() =>
        Passes(static async () =>
        {
            using var signal = new ManualResetEventSlim();
            await EndsAsync(InParallelAsync(() => Assert.True(signal.Wait(5_000)), signal.Set));

            static async Task EndsAsync(Task work) => Assert.Same(work, await Task.WhenAny(work, Task.Delay(5_000)));
        });

    [Theory]
    [InlineData("async")]
    [InlineData("interface")]
    [InlineData("configured")]
    [InlineData("handle")]
    public void The_disposal_of_a_timer_can_wait_for_its_callbacks(string way)
    {
        Passes(() => StopAsync(way));
        Fails(() => StopAsync("at once"));

        static async Task StopAsync(string way)
        {
            using var done = new ManualResetEvent(false);
            var isClosed = false;
            var timer = new Timer(_ => Assert.False(isClosed), null, 1, Timeout.Infinite);
            IAsyncDisposable[] disposables = [timer];
            await Task.Delay(1);
            await (
                way == "async" ? timer.DisposeAsync()
                : way == "interface" ? disposables[0].DisposeAsync()
                : default
            );
            if (way == "configured")
            {
                await timer.ConfigureAwait(false).DisposeAsync();
            }

            Assert.True(way != "handle" || (timer.Dispose(done) && done.WaitOne()));
            Close(timer);
            isClosed = true;
        }

        static void Close(Timer timer) => timer.Dispose();
    }

    [Theory]
    [InlineData("semaphore")]
    [InlineData("monitor")]
    [InlineData("token")]
    public void A_timeout_of_seconds_expires_while_the_holder_could_run(string kind)
    {
        Fails(() => EnterAsync(kind, TimeSpan.FromSeconds(30)), Small with { Programs = 50 });
        Passes(() => EnterAsync(kind, TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public void The_waits_of_the_test_itself_do_not_end_early() =>
        Passes(static async () =>
        {
            var done = 0;
            Assert.True(Task.Run(() => done++).Wait(TimeSpan.FromSeconds(5)));
            _ = Task.Run(() => done++);
            await Task.Delay(1_000);
            Assert.Equal(2, done);
        });

    [Fact]
    public void A_timeout_that_only_a_stall_causes_is_listed_and_one_that_time_causes_fails()
    {
        Assert.Contains(new Gap(GapKinds.EarlyTimeout, nameof(TimeoutException)), Passes(() => WithinAsync(Task.Run(() => { }))).Unchecked);
        Assert.Contains(nameof(TimeoutException), Fails(() => WithinAsync(new TaskCompletionSource().Task)), StringComparison.Ordinal);

        static Task WithinAsync(Task task) => task.WaitAsync(TimeSpan.FromSeconds(5));
    }

    [Theory]
    [InlineData(10, 50)]
    [InlineData(1_000, 5_000)]
    public void Timers_fire_in_their_order(int early, int late)
    {
        Passes(() => Task.WhenAll(Task.Run(RaceAsync), Task.Run(RaceAsync)));

        async Task RaceAsync()
        {
            var first = Task.Delay(early);
            var second = Task.Delay(late);
            await second;
            Assert.True(first.IsCompleted);
        }
    }

    [Theory]
    [InlineData(1, 5, "timeout")]
    [InlineData(5, 1, "OK")]
    public void The_timeout_of_an_http_client_is_in_virtual_time(int timeout, int reply, string outcome) =>
        Passes(async () =>
        {
            using var client = new HttpClient(new SlowServer(TimeSpan.FromSeconds(reply))) { Timeout = TimeSpan.FromSeconds(timeout) };
            var call = client.GetAsync(new Uri("http://fake/"));
            var failure = await Record.ExceptionAsync(() => call);
            Assert.Equal(
                outcome,
                failure is TaskCanceledException { InnerException: TimeoutException } ? "timeout" : $"{(await call).StatusCode}"
            );
            Assert.Equal(timeout, client.Timeout.TotalSeconds);
        });

    /// <summary>No jump of time gets past the ticks of the fast timer.</summary>
    private static async Task PauseAsync(string kind)
    {
        var (hour, count) = (TimeSpan.FromHours(1), 0);
        _ = TimeProvider.System.CreateTimer(static _ => { }, null, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1));
        var work = InParallelAsync(() => Interlocked.Increment(ref count), () => Interlocked.Increment(ref count));
        await (
            kind switch
            {
                "timeout" => Task.WhenAny(work, Task.Delay(hour)),
                "overtaken" => Task.WhenAny(LaterAsync(), Task.Delay(5_000)),
                "sleep" => Task.WhenAny(Task.Run(() => Thread.Sleep(hour)), work),
                "continuation" => Task.WhenAny(Task.Delay(hour).ContinueWith(_ => count = 0, TaskScheduler.Default), work),
                _ => Task.WhenAny(LaterAsync(), work),
            }
        );

        async Task LaterAsync()
        {
            await Task.Delay(hour);
            count = 0;
        }
    }

    private static async Task FlushAsync(string kind, TimeSpan period, bool isLocked)
    {
        var (pending, flushed, gate) = (0, 0, new object());
        using var stop = new CancellationTokenSource();
        using var timer = Start(kind, period, Flush, stop.Token);
        await InParallelAsync(Add, Add);
        lock (gate)
        {
            Assert.Equal(2, pending + flushed);
        }

        await stop.CancelAsync();

        void Add()
        {
            lock (gate)
            {
                pending++;
            }
        }

        void Flush()
        {
            lock (isLocked ? gate : new())
            {
                flushed += pending;
                pending = 0;
            }
        }
    }

    private static IDisposable? Start(string kind, TimeSpan period, Action tick, CancellationToken stop)
    {
        switch (kind)
        {
            case "threading":
                return new Timer(_ => tick(), null, period, period);
            case "timers":
                var component = new System.Timers.Timer(period);
                component.Elapsed += (_, _) => tick();
                component.Start();
                return component;
            default:
                var periodic = kind == "periodic" ? new PeriodicTimer(period) : null;
                _ = RepeatAsync(() => periodic?.WaitForNextTickAsync(stop).AsTask() ?? Task.Delay(period, stop));
                return periodic;
        }

        async Task RepeatAsync(Func<Task> wait)
        {
            while (!stop.IsCancellationRequested)
            {
                await wait();
                tick();
            }
        }
    }

    /// <summary>Each caller goes on after its timeout.</summary>
    private static async Task EnterAsync(string kind, TimeSpan timeout)
    {
        using var semaphore = new SemaphoreSlim(1);
        var (inside, gate) = (0, new object());
        await Task.WhenAll(Task.Run(OneAsync), Task.Run(OneAsync));

        async Task OneAsync()
        {
            using var expiry = new CancellationTokenSource(kind == "token" ? timeout : Timeout.InfiniteTimeSpan);
            var isTaken = kind switch
            {
                "monitor" => Monitor.TryEnter(gate, timeout),
                "token" => (await Task.WhenAny(semaphore.WaitAsync(expiry.Token))).IsCompletedSuccessfully,
                _ => await semaphore.WaitAsync(timeout),
            };
            Assert.Equal(1, Interlocked.Increment(ref inside));
            Interlocked.Decrement(ref inside);
            if (isTaken && kind == "monitor")
            {
                Monitor.Exit(gate);
            }
            else if (isTaken)
            {
                semaphore.Release();
            }
        }
    }

    private sealed class SlowServer(TimeSpan delay) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await Task.Delay(delay, cancellationToken);
            return new(HttpStatusCode.OK);
        }
    }

    private sealed class Prober : IDisposable
    {
        private readonly Timer _timer = new(static _ => { });
        private int _starts;

        public bool Start() => Interlocked.Increment(ref _starts) == 1 && _timer.Change(0, Timeout.Infinite);

        public void Dispose() => _timer.Dispose();
    }

    private sealed class Sender(bool releasesAlways) : IDisposable
    {
        private readonly SemaphoreSlim _gate = new(1, 1);

        public bool IsFree => _gate.CurrentCount == 1;

        public async Task TrySendAsync()
        {
            var isTaken = await _gate.WaitAsync(TimeSpan.FromSeconds(5));
            await Task.Delay(isTaken ? 10 : 0);
            if (isTaken || releasesAlways)
            {
                _gate.Release();
            }
        }

        public void Dispose() => _gate.Dispose();
    }
}
