using System.Buffers;
using System.Threading.Channels;
using Wetware.Core;
using Wetware.Crawler.Fetch;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Crawler.Tests;

/// <summary>A <c>QueueMachine</c> in memory that can lose answers.</summary>
/// <param name="now">Returns the time in Unix milliseconds; null for the system's clock.</param>
internal sealed class LocalQueue(Func<ulong>? now = null) : ICrawlStore, IDisposable
{
    private readonly Lock _lock = new();
    private readonly QueueMachine _machine = new();
    private TaskCompletionSource _applied = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets an item whenever a caller begins to wait for keys.</summary>
    public Channel<bool> Waits { get; } = Channel.CreateUnbounded<bool>();

    /// <summary>Called before each command. If it returns true, the command takes effect, but its answer is lost.</summary>
    public Func<QueueCommand, bool>? LosesAnswer { get; set; }

    /// <summary>Called before each command. If it returns true, the command is refused as by a full disk.</summary>
    public Func<QueueCommand, bool>? Refuses { get; set; }

    public void Dispose() => _machine.Dispose();

    public ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var reply = Refuses?.Invoke(command) == true ? throw new WetwareException(FailureReason.Storage, "no space") : Execute(command);
        return LosesAnswer?.Invoke(command) == true
            ? throw new WetwareException(FailureReason.Unavailable, "the answer got lost")
            : ValueTask.FromResult(reply);
    }

    public QueueReply Execute(QueueCommand command)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(command, 0, 0, bytes);
        var time = now?.Invoke() ?? (ulong)DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var reply = new ArrayBufferWriter<byte>();
        lock (_lock)
        {
            _machine.Apply(_machine.Applied.Next, time, bytes.WrittenSpan, reply);
            _applied.SetResult();
            _applied = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        return QueueCodec.DecodeReply(reply.WrittenMemory);
    }

    public QueueAnswer Ask(QueueQuery query)
    {
        var (question, answer) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        QueueCodec.Encode(query, question);
        lock (_lock)
        {
            _machine.Query(question.WrittenSpan, answer);
        }

        return QueueCodec.DecodeAnswer(answer.WrittenMemory);
    }

    public Task<QueueAnswer> AskAsync(QueueQuery query, bool isLinear) => Task.FromResult(Ask(query));

    public async Task WhenReadyAsync(QueueId queue, bool isIdleOnly, CancellationToken cancellationToken)
    {
        // Stands for the leader's timer, which moves the clock of the queue state.
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(2));
        while (!IsReady() && await timer.WaitForNextTickAsync(cancellationToken))
        {
            Execute(QueueCommand.Tick);
        }

        bool IsReady() => isIdleOnly ? Ask(QueueQuery.Lanes(queue, 0)) is not { Lanes.HasIdle: false } : Stats(queue).Ready > 0;
    }

    public async Task WhenChangedAsync(IReadOnlyList<KeyValue> keys, CancellationToken cancellationToken)
    {
        Waits.Writer.TryWrite(true);
        while (true)
        {
            Task next;
            lock (_lock)
            {
                if (keys.Any(key => _machine.RevisionOf(key.Key.Span) != key.Revision))
                {
                    return;
                }

                next = _applied.Task;
            }

            await next.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Creates the queues of a crawl.</summary>
    public CrawlPlan Plan(CrawlRequest request, CanonicalUrl seed, RetryPolicy? retry = null, string name = "") =>
        new(
            [new(Execute(QueueCommand.CreateQueue(name + "urls", Frontier.Options(request))).Queue)],
            Execute(QueueCommand.CreateQueue(name + "results", Frontier.Output)).Queue,
            $"ww/{name}keys/",
            request,
            new CrawlScope(request, [seed.Authority]),
            retry ?? new RetryPolicy(AttemptsMax: 4, PauseMilliseconds: 10, PauseMillisecondsMax: 50)
        );

    public void Seed(CrawlPlan plan, CanonicalUrl url) =>
        Assert.Equal(QueueStatus.Ok, Execute(QueueCommand.Transact(plan.Seed(new UrlTask(url, 0, "")))).Status);

    /// <summary>The counts of a crawl, which must add up at any time.</summary>
    public CrawlStatus Status(CrawlPlan plan)
    {
        var status = Frontier.Count(new(1, [], default, 0, 0, 0, 0, 0, 0), [Ask(QueueQuery.Lanes(plan.Partitions[0].Urls, 10))], 0);
        Assert.Equal(status.Found, status.Waiting + status.Leased + status.Pages + status.Refused + status.Failed);
        return status;
    }

    public QueueStats Stats(QueueId queue)
    {
        lock (_lock)
        {
            return _machine.Stats(queue)!.Value;
        }
    }

    /// <summary>All results, read without a lease.</summary>
    public List<PageItem> Results(QueueId queue)
    {
        var items = new List<PageItem>();
        for (var from = 0UL; ; )
        {
            var page = Ask(QueueQuery.Scan(queue, from, 100));
            if (page.Entries.Count == 0)
            {
                return items;
            }

            foreach (var entry in page.Entries)
            {
                Assert.True(PageItemCodec.TryDecode(entry.Payload, out var item));
                items.Add(item);
            }

            from = page.Next;
        }
    }
}
