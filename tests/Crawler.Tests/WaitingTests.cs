using Microsoft.Extensions.Time.Testing;
using Wetware.Core.Threading;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Tests;

/// <summary>A slow server delays no work for other servers.</summary>
public class WaitingTests
{
    private static readonly FetcherOptions Patient = new()
    {
        Settings = new() { AllowedNetworks = ["loopback"], Timeout = TimeSpan.FromMinutes(5) },
    };

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(CrawlLimits.WorkerVisitsMax - 1, false)]
    [InlineData(CrawlLimits.WorkerVisitsMax + 1, true)]
    public async Task Silent_hosts_do_not_keep_out_one_that_was_not_tried(int hosts, bool breaksOff)
    {
        using var silent = new RawServer(_ => "");
        var reached = new TaskCompletionSource<CrawlStatus>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var crawl = new Crawl(Host(silent, 0), Patient);
        using var fast = new RawServer(_ => reached.TrySetResult(crawl.Queue.Status(crawl.Plan)) ? "" : null);
        Array.ForEach([.. Enumerable.Range(1, hosts - 1).Select(i => Host(silent, i)), fast.Url()], url =>
            crawl.Queue.Seed(crawl.Plan, url)
        );
        crawl.AddWorker(parallelism: 1, visibility: TimeSpan.FromMinutes(5));
        var status = await reached.Task.WaitAsync(TimeSpan.FromSeconds(60), Limit);
        Assert.Equal((breaksOff, true), (status.Retries > 0, status.Leased <= CrawlLimits.WorkerVisitsMax));
    }

    [Fact]
    public void Workers_do_not_multiply_the_room_of_the_node()
    {
        using var room = new FetchSlots(new(Parallelism: 256, SocketsMax: 100), TimeProvider.System);
        Assert.InRange(room.Free, CrawlLimits.WorkerBodiesMax, 100);
    }

    [Fact]
    public async Task A_request_that_waits_for_a_descriptor_does_not_time_out_and_some_never_wait()
    {
        var (time, waits, others) = (new FakeTimeProvider(), new TaskCompletionSource(), new List<SocketLimit.Request>());
        var sockets = new SocketLimit(descriptorsMax: 0, () => waits.TrySetResult());
        using var server = new RawServer(_ => RawServer.Response("A: b"));
        using var fetcher = LoopbackNetwork.Fetcher(Patient, time, sockets);
        Assert.Equal(200, (await fetcher.FetchAsync(new(server.Url()), Limit)).Status);
        while (others.Count < SocketLimit.RequestsMin)
        {
            others.Add(await sockets.EnterAsync(Limit));
        }

        Assert.True(sockets.IsTight && !waits.Task.IsCompleted);
        var fetch = fetcher.FetchAsync(new(server.Url()), Limit);
        Assert.True(waits.Task.IsCompleted);
        time.Advance(2 * Patient.Settings.Timeout);
        others[0].Dispose();
        Assert.Equal(200, (await fetch).Status);
    }

    [Fact]
    public async Task A_page_with_many_links_takes_turns_with_large_bodies()
    {
        const int Links = CrawlLimits.CommandLinksMax + 1;
        using var queue = new LocalQueue(static () => 1000);
        var html = string.Concat(Enumerable.Range(0, Links).Select(static i => $"<a href={i}>"));
        using var server = new RawServer(_ => RawServer.Response("Content-Type: text/html", html));
        using var fetcher = LoopbackNetwork.Fetcher(Patient);
        var plan = queue.Plan(new([]) { IgnoreRobots = true }, server.Url());
        var budget = new CrawlBudget();
        using BodyPermit permit = new(budget, Limit),
            other = new(budget, Limit);
        var turn = plan.UrlOf(default, new(server.Url(), 0, ""));
        var decision = await new Visitor(plan, queue, fetcher, Patient).VisitAsync(turn, 1000, permit, Limit);
        Assert.Equal(((uint)Links, false), (decision.Item!.Links, other.TryHoldLarge()));
    }

    [Fact]
    public async Task Repeated_attempts_get_half_of_the_room_and_are_never_broken_off()
    {
        var time = new FakeTimeProvider();
        using var room = new FetchSlots(new(Parallelism: 1, SocketsMax: 0), time);
        using var deadline = new FetchDeadline(TimeSpan.FromMinutes(5), TimeProvider.System, default);
        var visits = new List<RunningVisit>();
        foreach (var attempts in (uint[])[2, 2, 2, 1])
        {
            var started = new TaskCompletionSource<RunningVisit>();
            room.Start(new(new LeaseToken(1, 1), attempts, Deadline: 0, default), visit => Task.FromResult(started.TrySetResult(visit)));
            visits.Add(await started.Task);
            visits[^1].BeginRequest(deadline);
        }

        room.Preempt(4);
        Assert.Equal((0, false), (room.Free, deadline.Token.IsCancellationRequested));
        time.Advance(TimeSpan.FromSeconds(1));
        room.Preempt(4);
        Assert.Equal(
            [(false, true), (false, true), (true, true), (false, false)],
            visits.Select(visit => (visit.IsDeferred, visit.IsWaiting))
        );
    }

    [Fact]
    public async Task A_lent_worker_waits_for_a_due_host_and_asks_once()
    {
        var (time, due, asked, end) = (new FakeTimeProvider(), new TaskCompletionSource(), 0, new TaskCompletionSource());
        using var slots = new FetchSlots(new(Parallelism: 1, SocketsMax: 100), time);
        using var deadline = new FetchDeadline(TimeSpan.FromMinutes(5), TimeProvider.System, default);
        await LendAsync(slots, deadline, end.Task);
        slots.Want(false);
        slots.Sweep();

        var changed = slots.WhenChangedAsync(_ => ++asked > 0 ? due.Task : Task.CompletedTask, Limit);
        time.Advance(TimeSpan.FromHours(1));

        Assert.Equal((false, 1), (changed.IsCompleted, asked));
        due.SetResult();
        await changed.WaitAsync(TimeSpan.FromMinutes(1), Limit);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Full_slots_wake_for_an_old_attempt_or_for_room_that_another_partition_leaves(bool ages)
    {
        var (time, end, options) = (
            new FakeTimeProvider(),
            new TaskCompletionSource(),
            new CrawlWorkerOptions(Parallelism: 1, SocketsMax: 0)
        );
        using var slots = new FetchSlots(options, time);
        using var deadline = new FetchDeadline(TimeSpan.FromMinutes(5), TimeProvider.System, default);
        options.Budget.AddVisits(1);
        while (slots.Free > 0)
        {
            await LendAsync(slots, deadline, end.Task);
        }

        slots.Sweep();
        var changed = slots.WhenChangedAsync(static _ => Task.CompletedTask, Limit);
        time.Advance(TimeSpan.FromMilliseconds(CrawlLimits.FirstAttemptMillisecondsMin - 1));
        Assert.False(changed.IsCompleted);

        time.Advance(TimeSpan.FromMilliseconds(ages ? 1 : 0));
        options.Budget.AddVisits(ages ? 0 : -1);
        await changed.WaitAsync(TimeSpan.FromMinutes(1), Limit);
    }

    private static async Task LendAsync(FetchSlots slots, FetchDeadline deadline, Task end)
    {
        var started = new TaskCompletionSource<RunningVisit>();
        slots.Start(new(new LeaseToken(1, 1), 1, Deadline: 0, default), visit => started.TrySetResult(visit) ? end : Task.CompletedTask);
        (await started.Task).BeginRequest(deadline);
    }

    [Theory]
    [InlineData(0, Limits.DownloadBytesMax)]
    [InlineData(7, Limits.DownloadBytesMax / 2)]
    public async Task A_large_body_does_not_wait_for_slow_downloads(int beyond, int bytesMax)
    {
        var sent = new byte[(Limits.DownloadBytesMax / 2) + (1 << 20) + 7];
        new Random(1).NextBytes(sent);
        var budget = new CrawlBudget();
        using BodyPermit slow = new(budget, default),
            permit = new(budget, default);
        await slow.GrowAsync(Limits.DownloadBytesMax + 1, Limit);
        bytesMax += beyond << 16;
        var body = await Body.ReadAsync(new MemoryStream(sent), sent.Length, bytesMax, permit, Limit)
            .AsTask()
            .WaitAsync(TimeSpan.FromSeconds(60), Limit);
        Assert.True(body.IsCut == (beyond > 0) && body.Bytes.AsSpan().SequenceEqual(sent.AsSpan(0, Math.Min(bytesMax, sent.Length))));
    }

    [Fact]
    public async Task A_body_waits_for_a_seat_and_meanwhile_needs_its_worker()
    {
        using var server = new RawServer(_ => RawServer.Response("Content-Type: text/html", "<p>"));
        using var fetcher = LoopbackNetwork.Fetcher(Patient);
        using var bodies = new SemaphoreSlim(0);
        var visit = new RunningVisit(default, 0, bodies, static () => { });
        using var permit = new BodyPermit(new(), Limit) { Visit = visit };
        var fetch = fetcher.FetchAsync(new(server.Url()) { Permit = permit }, Limit).AsTask();
        await Eventually.TrueAsync(() => visit.HasAnswer && !visit.IsWaiting);

        Assert.False(fetch.IsCompleted);
        bodies.Release();
        Assert.Equal((3, 0), ((await fetch).Body.Length, bodies.CurrentCount));
    }

    [Fact]
    public async Task A_lookup_does_not_block_the_pool()
    {
        var isPooled = true;
        using var lookups = new SemaphoreSlim(1);
        await Network.LookUpAsync(
            lookups,
            () => (isPooled = Thread.CurrentThread.IsThreadPoolThread) ? [] : [System.Net.IPAddress.Any],
            Limit
        );
        Assert.False(isPooled);
    }

    [Fact]
    public async Task The_rehearsal_gets_as_far_as_the_links() => Assert.Single((await FetchWarmUp.BeginAsync()).Links);

    [Fact]
    public async Task Crawls_with_different_lanes_take_turns_at_a_host()
    {
        var now = 1000UL;
        using var queue = new LocalQueue(() => now);
        var times = new List<(char Crawl, ulong At)>();
        using var server = new RawServer(_ => RawServer.Response("A: b"));
        using var fetcher = LoopbackNetwork.Fetcher(Patient);
        var rules = new CrawlRequest([]) { IgnoreRobots = true, Delay = TimeSpan.FromSeconds(1) };
        var plans = "ab".ToDictionary(
            name => name,
            name => queue.Plan(rules with { ByDomain = name == 'a' }, server.Url(), name: $"{name}")
        );
        for (; times.Count < 6; now += 70)
        {
            foreach (var (name, plan) in plans)
            {
                queue.Seed(plan, server.Url($"/{now}"));
                var lease = queue.Execute(QueueCommand.Lease(plan.Partitions[0].Urls, 1, 600_000));
                if (lease.Messages is [var message])
                {
                    using var permit = new BodyPermit(new(), default);
                    var visitor = new Visitor(plan, queue, fetcher, Patient) { SinceOtherLanes = () => 0 };
                    var decision = await visitor.VisitAsync(plan.UrlOf(message, new(server.Url(), 0, "")), lease.Clock, permit, Limit);
                    Assert.Equal(QueueStatus.Ok, queue.Execute(decision.Command).Status);
                    times.AddRange(decision.Item is null ? [] : [(name, now)]);
                }
            }
        }

        Assert.Equal(("ababab", 6), (string.Concat(times.Select(one => one.Crawl)), server.Requests.Count));
        Assert.All(times.Zip(times.Skip(1)), pair => Assert.InRange(pair.Second.At - pair.First.At, 1001UL, 1200UL));
    }

    [Fact]
    public async Task The_turn_of_a_crawl_that_is_gone_ends_in_seconds_however_long_requests_may_take()
    {
        var now = 1000UL;
        using var queue = new LocalQueue(() => now);
        var url = Samples.Url("http://a.example/");
        var plan = queue.Plan(new([]) { Fetch = Patient.Settings }, url);
        var (turns, turn) = (new HostLock(plan, new(plan), queue, TimeProvider.System), plan.UrlOf(default, new(url, 0, "")));
        Assert.Null(await turns.TakeAsync(turn, delay: 1000, now, visit: null, Limit));
        Assert.NotNull(await turns.TakeAsync(turn, delay: 1000, now += 6000, visit: null, Limit));
        Assert.Null(await turns.TakeAsync(turn, delay: 1000, now += 1000, visit: null, Limit));
    }

    [Fact]
    public async Task A_slow_visit_keeps_its_turn()
    {
        var (time, visit) = (new FakeTimeProvider(), new TaskCompletionSource<CrawlDecision>());
        using var queue = new LocalQueue(Now);
        var url = Samples.Url("http://a.example/");
        var plan = queue.Plan(new([]) { Fetch = Patient.Settings }, url);
        var (turns, turn) = (new HostLock(plan, new(plan), queue, time), plan.UrlOf(default, new(url, 0, "")));
        Assert.Null(await turns.TakeAsync(turn, delay: 1000, Now(), visit: null, Limit));
        _ = turns.KeepAsync(turn, delay: 1000, visit.Task, Limit);

        // Without a synchronization context, the renewal runs within the call that moves the time.
        await Task.Run(() => time.Advance(TimeSpan.FromSeconds(2)), Limit);
        Assert.NotNull(await turns.TakeAsync(turn, delay: 1000, Now() + 6000, visit: null, Limit));

        ulong Now() => (ulong)time.GetUtcNow().ToUnixTimeMilliseconds();
    }

    [Fact]
    public async Task The_next_crawl_lends_its_worker_until_the_turn_of_another_ends()
    {
        using var queue = new LocalQueue(static () => 1000);
        using var bodies = new SemaphoreSlim(0);
        var url = Samples.Url("http://a.example/");
        var (plan, visit) = (queue.Plan(new([]), url), new RunningVisit(default, 0, bodies, static () => { }));
        var (turns, turn) = (new HostLock(plan, new(plan), queue, new FakeTimeProvider()), plan.UrlOf(default, new(url, 0, "")));
        queue.Execute(QueueCommand.Transact(QueueOperation.Put(HostLock.KeyOf(url, ""), "other"u8.ToArray(), 6000)));

        var taking = turns.TakeAsync(turn, delay: 0, now: 1000, visit, Limit);
        Assert.Equal((false, true), (taking.IsCompleted, visit.IsWaiting));
        Assert.Single(queue.Ask(QueueQuery.Get(HostLock.KeyOf(url, HostLock.Next))).Keys);
        queue.Execute(QueueCommand.Transact(QueueOperation.Delete(HostLock.KeyOf(url, ""))));

        Assert.Equal((0u, false), ((await taking)!.Command.Operations[0].NewPace!.RestMilliseconds, visit.IsWaiting));
        Assert.Null(await turns.TakeAsync(turn, delay: 0, now: 1000, visit, Limit));
    }

    [Fact]
    public async Task A_third_crawl_writes_nothing_until_the_next_one_has_taken_the_lock()
    {
        using var queue = new LocalQueue(static () => 1000);
        using var bodies = new SemaphoreSlim(0);
        var url = Samples.Url("http://a.example/");
        var (plan, visit) = (queue.Plan(new([]), url), new RunningVisit(default, 0, bodies, static () => { }));
        var (turns, turn) = (new HostLock(plan, new(plan), queue, new FakeTimeProvider()), plan.UrlOf(default, new(url, 0, "")));
        var (key, next) = (HostLock.KeyOf(url, ""), HostLock.KeyOf(url, HostLock.Next));
        queue.Execute(QueueCommand.Transact(QueueOperation.Put(key, "first"u8.ToArray(), 6000)));
        queue.Execute(QueueCommand.Transact(QueueOperation.Put(next, "second"u8.ToArray(), 3000)));

        var taking = turns.TakeAsync(turn, delay: 0, now: 1000, visit, Limit);
        Assert.Equal((false, true), (taking.IsCompleted, visit.IsWaiting));
        Assert.Equal("second"u8, Assert.Single(queue.Ask(QueueQuery.Get(next)).Keys).Value.Span);
        queue.Execute(QueueCommand.Transact(QueueOperation.Put(key, "second"u8.ToArray(), 6000), QueueOperation.Delete(next)));

        Assert.Equal((0u, false), ((await taking)!.Command.Operations[0].NewPace!.RestMilliseconds, visit.IsWaiting));
        Assert.Empty(queue.Ask(QueueQuery.Get(next)).Keys);
    }

    [Fact]
    public async Task A_worker_waits_for_the_one_that_has_claimed_a_robots_file()
    {
        using var queue = new LocalQueue(static () => 1000);
        using var bodies = new SemaphoreSlim(0);
        var url = Samples.Url("http://a.example/");
        var (plan, visit) = (queue.Plan(new([]), url), new RunningVisit(default, 0, bodies, static () => { }));
        var claim = System.Text.Encoding.UTF8.GetBytes($"{plan.Keys}robots/http/{Frontier.LaneOf(url):x}/claim");
        queue.Execute(QueueCommand.Transact(QueueOperation.Put(claim, default, 6000)));
        using var permit = new BodyPermit(new(), Limit) { Visit = visit };
        var leased = plan.UrlOf(new(new LeaseToken(1, 1), 1, Deadline: 9000, default), new(url, 0, ""));

        var finding = new SharedRobots(plan, new(plan), queue, null!, new FakeTimeProvider())
            .FindAsync(leased, 1000, permit, Limit)
            .AsTask();
        Assert.Equal((false, true), (finding.IsCompleted, visit.IsWaiting));
        queue.Execute(QueueCommand.Transact(QueueOperation.Delete(claim)));

        Assert.Equal((0u, false), ((await finding).Instead!.Command.Operations[0].NewPace!.RestMilliseconds, visit.IsWaiting));
    }

    [Fact]
    public async Task Requests_of_programs_wake_one_by_one_as_slots_become_free_and_give_up_at_their_deadline()
    {
        var time = new FakeTimeProvider();
        using var queue = new LocalQueue(() => (ulong)time.GetUtcNow().ToUnixTimeMilliseconds());
        var (url, waiters) = (Samples.Url("http://a.example/"), new FairSemaphore<(ulong, bool)>(long.MaxValue, holdersPerKey: 1));
        var permits = Enumerable.Range(0, CrawlLimits.HostPermitsMax + 1).Select(_ => new HostPermit(queue, url, delay: 0, time)).ToArray();
        var takes = Array.ConvertAll(permits, permit => permit.TakeAsync(waiters, Limit));
        Assert.Equal((CrawlLimits.HostPermitsMax - 1, 1), (takes.Count(static take => take.IsCompleted), queue.Waits.Reader.Count));

        await permits[0].ReleaseAsync(pause: 0, visit: null);
        Assert.True(await takes[^2]);
        await queue.Waits.Reader.ReadAsync(Limit);
        await queue.Waits.Reader.ReadAsync(Limit);
        Assert.False(takes[^1].IsCompleted);

        queue.Execute(QueueCommand.Transact(QueueOperation.Put(Frontier.RestKeyOf(url), default, 3_000_000)));
        time.Advance(TimeSpan.FromMilliseconds(CrawlLimits.PermitWaitMillisecondsMax));
        Assert.False(await takes[^1]);
    }

    [Fact]
    public async Task A_request_that_must_be_alone_leaves_the_next_turn_to_crawls_for_a_moment()
    {
        var time = new FakeTimeProvider();
        using var queue = new LocalQueue(() => (ulong)time.GetUtcNow().ToUnixTimeMilliseconds());
        var (url, waiters) = (Samples.Url("http://a.example/"), new FairSemaphore<(ulong, bool)>(long.MaxValue, holdersPerKey: 1));
        var (first, next) = (new HostPermit(queue, url, delay: null, time), QueueQuery.Get(HostLock.KeyOf(url, HostLock.Next)));
        Assert.True(await first.TakeAsync(waiters, Limit));

        var second = new HostPermit(queue, url, delay: null, time).TakeAsync(waiters, Limit);
        await queue.Waits.Reader.ReadAsync(Limit);
        Assert.Empty(queue.Ask(next).Keys);
        time.Advance(TimeSpan.FromMilliseconds(3 * HostLock.RetryMilliseconds));
        await queue.Waits.Reader.ReadAsync(Limit);
        Assert.Single(queue.Ask(next).Keys);

        await first.ReleaseAsync(pause: 0, visit: null);
        Assert.True(await second);
        Assert.Empty(queue.Ask(next).Keys);
    }

    private static CanonicalUrl Host(RawServer server, int number) => Samples.Url($"http://h{number}.localhost:{server.Address.Port}/");
}
