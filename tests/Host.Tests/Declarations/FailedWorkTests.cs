using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Protocol.Queues;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Declarations;

/// <summary>What a declared service shows and does while its handler fails.</summary>
[Simulated]
public sealed class FailedWorkTests : IAsyncDisposable
{
    private readonly Copies _copies = new();
    private readonly Warnings _errors = new() { Level = LogLevel.Error };
    private volatile bool _isDown = true;

    public async ValueTask DisposeAsync()
    {
        await _copies.DisposeAsync();
        _errors.Dispose();
    }

    [Fact]
    public async Task A_moved_letter_is_counted_has_its_causes_and_is_logged_once_as_an_error()
    {
        var host = await StartAsync(attempts: 9);

        // .NET has logged the readiness probes of the start.
        _errors.Lines.Clear();

        // The consumer's handle still has the declared limit.
        await _copies.Queues.UpdateAsync("parcels", static options => options with { AttemptsMax = 2 }, Stop);
        await host.Services.GetRequiredService<IMessageQueue<Parcel>>().PublishAsync(new("tea"), default, Stop);
        var letters = _copies.Queues.DeadLettersOf(await _copies.Queues.FindAsync("parcels", Stop));
        await UntilAsync(static queue => queue.RetryCount == 1);
        Assert.EndsWith(
            "IOException: card declined",
            (await letters.ListPendingRetriesAsync(Stop).SingleAsync(Stop)).Retry!.Error,
            StringComparison.Ordinal
        );
        Assert.Empty(_errors.Lines);

        await Eventually.TrueAsync(() => !_errors.Lines.IsEmpty);
        Assert.Contains("attempt 2: that was the last attempt", Assert.Single(_errors.Lines), StringComparison.Ordinal);
        var letter = (await letters.ListAsync(Stop).SingleAsync(Stop)).DeadLetter!;
        Assert.Matches("^InvalidOperationException: €+ ---> IOException: card declined$", letter.Error);
        Assert.Matches("(?s)^System.InvalidOperationException.*FailedWorkTests.Handle.*---> System.IO.IOException", letter.StackTrace);
        var metrics = await _copies.Node.Consensus.Loop.CallAsync(new(1), _copies.Node.Consensus.States.ListQueues);
        Assert.Equal(["parcels"], metrics.Where(static one => one.States.Contains(("dead", 1UL))).Select(static one => one.Queue));

        // The letter stays one of its source after the dead-letter queue has changed.
        await _copies.Queues.UpdateAsync("parcels", static options => options with { DeadLetters = "" }, Stop);
        Assert.Equal(1, await letters.DropAllAsync(Stop));
        await UntilAsync(static queue => queue.DeadLetterCount == 0);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_node_logs_a_death_that_no_handler_sees(bool expires)
    {
        await StartAsync(attempts: 1);
        var queue = await _copies.Queues.OpenAsync("plain", new(AttemptsMax: 1), Stop);
        await queue.PublishAsync(new byte[1], default, Stop);
        _errors.Lines.Clear();
        var commands = _copies.Queues.Commands;
        var leased = await commands.ExecuteAsync(QueueCommand.Lease(queue.Id, 1, expires ? 100u : 60_000), Stop);
        if (!expires)
        {
            await commands.ExecuteAsync(QueueCommand.Transact(QueueOperation.Nack(queue.Id, leased.Messages[0].Token)), Stop);
        }

        await Eventually.TrueAsync(() => !_errors.Lines.IsEmpty);
        Assert.Contains("message 0 of queue 'plain'", Assert.Single(_errors.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void A_sibling_in_an_aggregate_is_not_shown_as_a_cause() =>
        Assert.EndsWith(
            "(a) (c) ---> IOException: a ---> FormatException: b",
            ExceptionText.Summary(new AggregateException(new IOException("a", new FormatException("b")), new TimeoutException("c"))),
            StringComparison.Ordinal
        );

    [Fact]
    public async Task A_paused_queue_rests_and_its_job_does_not_pile_up()
    {
        _isDown = false;
        await StartAsync(attempts: 1, static queue =>
            queue.AddRecurring("tick", TimeSpan.FromSeconds(1), new("tea"), static job => job with { SkipWhileUnfinished = true })
        );
        await _copies.Queues.PauseAsync("parcels", Stop);
        var before = _copies.Node.Groups[0].Applied.Value;
        await Eventually.TrueAsync(async () => (await _copies.Node.Session.Recurring.GetAsync("tick", Stop))!.Skipped >= 5);

        Assert.True(await _copies.Queues.DescribeAsync("parcels", Stop) is { IsPaused: true, Stats: { Ready: 1, Open: 1 } });
        Assert.InRange(_copies.Node.Groups[0].Applied.Value - before, 5UL, 20UL);
        await _copies.Queues.ResumeAsync("parcels", Stop);
        await UntilAsync(static queue => queue.Stats.Acked >= 3);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_attempts_of_the_template_and_the_readme_outlast_an_hour(int firstDelaySeconds)
    {
        const double ShortestJitter = 0.75;
        var options = new HandlerOptions { RetryDelay = TimeSpan.FromSeconds(firstDelaySeconds) };
        var shortest = Enumerable
            .Range(0, 25 - 1)
            .Select(i => ShortestJitter * Math.Min(firstDelaySeconds << i, options.RetryDelayMax.TotalSeconds))
            .ToArray();
        Assert.All(shortest, (seconds, i) => Assert.True(options.DelayAfter((uint)i + 1).TotalSeconds >= seconds));
        Assert.True(shortest.Sum() > 3600);
    }

    [Fact]
    public async Task A_dead_letter_queue_of_the_same_type_is_not_the_injected_one()
    {
        var host = await _copies.StartReadyAsync(static wetware =>
        {
            wetware.AddQueue<Parcel>("lost");
            wetware.AddQueue<Parcel>("parcels", new() { AttemptsMax = 1, DeadLetters = "lost" });
        });
        Assert.Same(host.Services.GetKeyedService<IMessageQueue<Parcel>>("parcels"), host.Services.GetService<IMessageQueue<Parcel>>());
    }

    private Task UntilAsync(Func<QueueInfo, bool> holds) =>
        Eventually.TrueAsync(async () => holds(await _copies.Queues.DescribeAsync("parcels", Stop)));

    private ValueTask Handle(QueueMessage<Parcel> message) =>
        _isDown ? throw new InvalidOperationException(new string('€', 1_000), new IOException("card declined")) : default;

    private Task<IHost> StartAsync(uint attempts, Action<QueueBuilder<Parcel>>? more = null) =>
        _copies.StartReadyAsync(wetware =>
        {
            wetware.Services.AddSingleton<ILoggerFactory>(_errors).AddSingleton(new Func<QueueMessage<Parcel>, ValueTask>(Handle));
            var queue = wetware
                .AddQueue<Parcel>("parcels", new() { AttemptsMax = attempts, DeadLetters = "lost" })
                .AddHandler<ParcelHandler>();
            more?.Invoke(queue);
        });
}
