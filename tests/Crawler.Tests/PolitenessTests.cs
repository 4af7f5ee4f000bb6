using System.Collections.Concurrent;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Tests;

/// <summary>A server sees the workers of all nodes as one client.</summary>
public class PolitenessTests
{
    private static readonly FetcherOptions Loopback = new() { Settings = new() { AllowedNetworks = ["loopback"] } };

    [Fact]
    [Long]
    public async Task The_delay_holds_between_all_requests_also_for_redirects_from_other_hosts()
    {
        // The clock of the queue advances by a millisecond with each command.
        var (times, clock) = (new ConcurrentQueue<ulong>(), 1_000UL);
        await using var slow = await TestSite.StartAsync(
            (context, _) =>
            {
                times.Enqueue(Volatile.Read(ref clock));
                return context.Request.Path.Value switch
                {
                    "/robots.txt" => TestSite.Text(context, "User-agent: *\nCrawl-delay: 0.05\n"),
                    ['/', _] and var path => TestSite.Redirect(context, path + "/"),
                    _ => TestSite.Html(context),
                };
            }
        );
        await using var fast = await TestSite.StartAsync(
            (context, _) =>
                context.Request.Path.Value is ['/', _] path ? TestSite.Redirect(context, slow.Origin + path)
                : context.Request.Path == "/robots.txt" ? TestSite.Redirect(context, slow.Origin + "/robots.txt")
                : TestSite.Html(context, "a", "b", "c", "d")
        );
        await using var crawl = new Crawl(fast.Url("/"), Loopback, pagesMax: 5, rules: new([]) { Hosts = ["*"] }, now: () =>
            Interlocked.Increment(ref clock)
        );
        crawl.AddWorker();
        crawl.AddWorker();
        crawl.AddWorker();
        var results = await crawl.FinishAsync();
        Assert.Equal((PageOutcome.Page, slow.Origin + "/d/", 2), (results["/d"].Outcome, results["/d"].FinalUrl, results["/d"].Redirects));
        Assert.Equal(10, times.Count);
        Assert.All(times.Zip(times.Skip(1), static (before, after) => after - before), gap => Assert.True(gap >= 50, $"{gap}"));
    }

    [Fact]
    public async Task A_host_that_asks_for_a_rest_gets_no_request_and_holds_no_worker()
    {
        await using var busy = await TestSite.StartAsync(
            (context, _) =>
            {
                context.Response.Headers.RetryAfter = "3000";
                return TestSite.Status(context, 429);
            }
        );
        var reached = new TaskCompletionSource();
        await using var other = await TestSite.StartAsync(
            (context, self) =>
                self.Requests.Count == 20 && reached.TrySetResult()
                    ? TestSite.Html(context)
                    : TestSite.Html(context, $"{self.Requests.Count}", $"{busy.Origin}/{self.Requests.Count}")
        );
        await using var crawl = new Crawl(other.Url("/"), Loopback, rules: new([]) { Hosts = ["*"], IgnoreRobots = true });
        crawl.AddWorker(parallelism: 1);
        await reached.Task.WaitAsync(TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken);
        Assert.InRange(busy.Requests.Values.Sum(), 0, 1);
        var host = crawl.Queue.Status(crawl.Plan).Hosts[0];
        Assert.Equal((busy.Url("/").Authority, 19UL), (host.Name, host.Waiting + host.Leased));
    }

    [Fact]
    public async Task A_host_that_never_answers_does_not_keep_the_workers_from_another()
    {
        using var silent = new RawServer(_ => "");
        var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var fast = new RawServer(_ => reached.TrySetResult() ? RawServer.Response("A: b") : null);
        var patient = Loopback with { Settings = Loopback.Settings with { Timeout = TimeSpan.FromMinutes(5) } };
        await using var crawl = new Crawl(silent.Url(), patient);
        crawl.Queue.Seed(crawl.Plan, fast.Url());
        crawl.AddWorker(parallelism: 1);
        await reached.Task.WaitAsync(TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task A_visit_that_waits_for_the_cluster_does_not_lend_its_worker()
    {
        using var server = new RawServer(_ => RawServer.Response("A: b"));
        using var queue = new LocalQueue();
        using var fetcher = LoopbackNetwork.Fetcher(Loopback);
        using var slots = new FetchSlots(new(Parallelism: 1), TimeProvider.System);
        var (plan, stop) = (queue.Plan(new([]) { IgnoreRobots = true }, server.Url()), TestContext.Current.CancellationToken);
        queue.Seed(plan, server.Url());
        var lease = queue.Execute(QueueCommand.Lease(plan.Partitions[0].Urls, 1, 600_000));
        var (started, committed) = (new TaskCompletionSource<RunningVisit>(), new TaskCompletionSource());
        slots.Start(lease.Messages[0], visit => started.TrySetResult(visit) ? committed.Task : Task.CompletedTask);
        using var permit = new BodyPermit(new(), stop) { Visit = await started.Task };

        var turn = plan.UrlOf(lease.Messages[0], new(server.Url(), 0, ""));
        await new Visitor(plan, queue, fetcher, Loopback).VisitAsync(turn, lease.Clock, permit, stop);

        Assert.Equal((1, true, 0), (server.Requests.Count, slots.IsBusy, slots.Workers));
    }

    [Fact]
    public async Task While_the_disks_are_full_no_page_is_fetched_and_no_attempt_is_lost()
    {
        using var server = new RawServer(_ => RawServer.Response("A: b"));
        await using var crawl = new Crawl(server.Url(), rules: new([]) { IgnoreRobots = true });
        var (refusals, stalls) = (0, new ConcurrentQueue<string?>());
        crawl.Observer.OnStall = stalls.Enqueue;
        crawl.Queue.Refuses = command =>
            command.Operations.Any(one => one.Kind is OperationKind.Enqueue or OperationKind.Put)
            && Interlocked.Increment(ref refusals) < 4;
        crawl.AddWorker(parallelism: 1);
        Assert.Equal((1u, 2), ((await crawl.FinishAsync())["/"].Attempts, server.Requests.Count));
        Assert.Equal(["no space", null], stalls);
    }

    [Fact]
    public async Task A_new_crawl_waits_for_the_rest_that_an_earlier_one_was_asked_for()
    {
        using var server = new RawServer(_ => RawServer.Response("Retry-After: 3000", status: 429));
        using var queue = new LocalQueue();
        using var fetcher = LoopbackNetwork.Fetcher(Loopback);
        for (var crawl = 0; crawl < 2; crawl++)
        {
            var plan = queue.Plan(new([]), server.Url());
            queue.Seed(plan, server.Url());
            using var permit = new BodyPermit(new(), default);
            var visitor = new Visitor(plan, queue, fetcher, Loopback);
            var lease = queue.Execute(QueueCommand.Lease(plan.Partitions[0].Urls, 1, 600_000));
            queue.Execute(
                (await visitor.VisitAsync(plan.UrlOf(lease.Messages[0], new(server.Url(), 0, "")), lease.Clock, permit, default)).Command
            );
            Assert.True(queue.Status(plan).Hosts[0].Rest.TotalSeconds > 2000);
            queue.Execute(QueueCommand.DeleteQueue(plan.Partitions[0].Urls));
        }

        Assert.Single(server.Requests);
    }

    [Fact]
    public async Task The_target_of_several_redirects_is_fetched_once()
    {
        await using var site = await TestSite.StartAsync(
            (context, _) =>
                context.Request.Path.Value is ['/', var target, _]
                    ? TestSite.Redirect(context, $"/{target}", 301)
                    : TestSite.Html(context, "a1", "a2", "a")
        );
        await using var crawl = new Crawl(site.Url("/"));
        crawl.AddWorker(parallelism: 1);
        Assert.Equal(site.Url("/a").Text, (await crawl.FinishAsync())["/a1"].FinalUrl);
        Assert.Equal(1, site.Requests["/a"]);
    }

    [Fact]
    public async Task A_robots_file_that_fails_for_a_moment_costs_no_page()
    {
        await using var site = await TestSite.StartAsync(
            (context, self) => self.Requests["/robots.txt"] < 3 ? TestSite.Status(context, 503) : TestSite.Html(context, "a")
        );
        await using var crawl = new Crawl(site.Url("/"));
        crawl.AddWorker();
        Assert.Equal(2, (await crawl.FinishAsync()).Values.Count(item => item.Outcome == PageOutcome.Page));
    }
}
