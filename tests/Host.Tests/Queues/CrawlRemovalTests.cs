using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Replication;
using Wetware.Host.Services.Crawling;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Protocol;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

/// <summary>What a crawl has stored does not stay for longer than it is needed.</summary>
public sealed class CrawlRemovalTests(QueueNode shared) : IClassFixture<QueueNode>
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    [Long]
    public async Task A_cancelled_crawl_gives_back_its_URLs_and_a_deleted_one_everything()
    {
        var crawls = shared.Node.Session.Crawls;
        var seeds = Enumerable.Range(0, 600).Select(static i => $"http://127.0.0.1:{1 + (i % 2)}/{i}").ToArray();
        var id = await crawls.StartAsync(new CrawlRequest(seeds) { Delay = TimeSpan.FromHours(1), HostPagesMax = 250 }, Limit);
        await crawls.PauseAsync(id, Limit);
        Assert.True(await crawls.ShowAsync(id, 1, Limit) is { State: CrawlState.Paused, Found: 500, OverBudget: 100, Hosts: [_] });
        await crawls.ResumeAsync(id, Limit);
        Assert.Equal(CrawlState.Running, (await crawls.StatusAsync(id, Limit)).State);

        await crawls.CancelAsync(id, Limit);
        Assert.True(await crawls.StatusAsync(id, Limit) is { State: CrawlState.Cancelled, Waiting: 0, Leased: 0, Found: 500 });
        Assert.Equal(FailureReason.Conflict, await ReasonAsync(crawls.ResumeAsync(id, Limit)));

        await crawls.DeleteAsync(id, Limit);
        Assert.Equal(FailureReason.NotFound, await ReasonAsync(crawls.StatusAsync(id, Limit)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(300)]
    public async Task A_crawl_whose_start_fails_leaves_nothing(int good)
    {
        var crawls = shared.Node.Session.Crawls;
        var request = new CrawlRequest([.. Enumerable.Repeat("http://127.0.0.1:1/", good), "bad"]);
        Assert.Equal(FailureReason.Invalid, await ReasonAsync(crawls.StartAsync(request, Limit)));
        Assert.Empty(await crawls.ListAsync(Limit));
    }

    [Fact]
    public async Task A_crawl_without_room_is_refused_in_one_line_and_leaves_nothing()
    {
        using var machine = new Queue.QueueMachine();
        var commands = new Direct(machine);
        var store = new CrawlStore(commands, new(commands, NullLogger.Instance));
        for (var i = 0; i < QueueLimits.QueuesMax - 3; i++)
        {
            await store.CreateAsync($"q{i}", 0, default, Limit);
        }

        var start = new CrawlStarter(new(store)).StartAsync(new(["http://127.0.0.1:1/"]), [], isLoading: false, Limit);
        Assert.Matches(
            @"\Aa crawl needs .*; delete old crawls or queues\z",
            (await Assert.ThrowsAsync<WetwareException>(() => start)).Message
        );
        Assert.Equal((QueueId.None, 1), (machine.Find(CrawlNames.Urls(1)), machine.KeyCount));
    }

    [Fact]
    public async Task Outboxes_of_deleted_queues_make_room_for_a_new_queue()
    {
        using var machine = new Queue.QueueMachine();
        var commands = new Direct(machine);
        var store = new CrawlStore(commands, new(commands, NullLogger.Instance));
        for (var i = 0u; i < QueueLimits.QueuesMax - 2; i++)
        {
            await store.CreateAsync(Outbox.NameFor(new QueueId(5000 + i) { Group = new(2) }), 0, OutboxQueues.Options, Limit);
        }

        await store.CreateAsync("q", 0, default, Limit);
    }

    [Fact]
    public async Task A_resumed_crawl_does_not_wait_for_the_requests_from_before_its_pause()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        using var other = new TcpListener(IPAddress.Loopback, 0);
        Array.ForEach([silent, other], static listener => listener.Start());
        var request = new CrawlRequest([$"http://{silent.LocalEndpoint}/", $"http://{other.LocalEndpoint}/"])
        {
            IgnoreRobots = true,
            Fetch = new() { AllowedNetworks = ["loopback"], Timeout = TimeSpan.FromMinutes(10) },
        };
        var crawls = shared.Node.Session.Crawls;
        var id = await crawls.StartAsync(request, Limit);
        using var hanging = await silent.AcceptSocketAsync(Limit);
        using (await other.AcceptSocketAsync(Limit))
        {
            await crawls.PauseAsync(id, Limit);
        }

        await Eventually.TrueAsync(async () => (await crawls.StatusAsync(id, Limit)).Retries > 0 || other.Pending());

        await crawls.ResumeAsync(id, Limit);
        using var again = await other.AcceptSocketAsync(Limit).AsTask().WaitAsync(TimeSpan.FromMinutes(1), Limit);
        await crawls.DeleteAsync(id, Limit);
    }

    [Fact]
    public async Task A_pause_needs_no_room_and_a_cancel_not_even_that_of_an_ack()
    {
        using var machine = new Queue.QueueMachine();
        var commands = new Direct(machine);
        var book = new CrawlBook(new(commands, new(commands, NullLogger.Instance)));
        var starter = new CrawlStarter(book);
        var id = await starter.StartAsync(new(["http://127.0.0.1:1/"]), [], isLoading: false, Limit);
        commands.EffectMin = SpaceEffect.Drains;
        Assert.Equal(FailureReason.Storage, await ReasonAsync(starter.StartAsync(new(["http://127.0.0.1:1/"]), [], false, Limit)));
        await book.SetAsync(id, CrawlState.Paused, "", Limit);
        commands.EffectMin = SpaceEffect.Clears;
        await book.EndAsync(id, CrawlState.Cancelled, "", Limit);
        Assert.True(await book.StatusAsync(id, 0, isLinear: true) is { State: CrawlState.Cancelled, Found: 1, Waiting: 0 });
        Assert.Equal((QueueId.None, 2), (machine.Find(CrawlNames.Urls(id)), machine.KeyCount));
    }

    private static async Task<FailureReason> ReasonAsync(Task call) => (await Assert.ThrowsAnyAsync<WetwareException>(() => call)).Reason;

    private sealed class Direct(Queue.QueueMachine machine) : IGroupRouter
    {
        /// <summary>Simulates a full disk: commands whose <c>SpaceEffect</c> is below this value are refused.</summary>
        public SpaceEffect EffectMin { get; set; }

        public TimeProvider Time => TimeProvider.System;

        public Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken)
        {
            if (request.Kind == RequestKind.Command && CommandEffects.Of(request.Bytes) < EffectMin)
            {
                return Task.FromResult(Outcome.Refused("no space"));
            }

            var reply = new ArrayBufferWriter<byte>();
            lock (machine)
            {
                if (request.Kind == RequestKind.Command)
                {
                    machine.Apply(machine.Applied.Next, 1, request.Bytes.Span, reply);
                }
                else
                {
                    machine.Query(request.Bytes.Span, reply);
                }

                return Task.FromResult(Outcome.Committed(machine.Applied, reply.WrittenMemory));
            }
        }
    }
}
