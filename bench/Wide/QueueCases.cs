using Wetware.Client;
using Wetware.Protocol.Queues;
using Backlog = Wetware.Bench.Wide.WideLab.Backlog;

namespace Wetware.Bench.Wide;

/// <summary>Queues through the C# client.</summary>
internal sealed class QueueCases(WideLab lab)
{
    public const string Publish = "publish";
    public const string PublishLarge = "publish 1 MiB";
    public const string Handle = "handle";
    public const string Scan = "scan";

    private const string HandleSingly = "handle, concurrency 1";
    private const int Count = 100_000;

    private static readonly Dictionary<string, string> s_headers = new(StringComparer.Ordinal) { ["tenant"] = "acme", ["kind"] = "order" };

    public IEnumerable<WideCase> All() =>
        [
            new(Publish, null, () => PublishAsync(static _ => default)),
            new("publish with priorities", Publish, () => PublishAsync(static i => new() { Priority = (int)(i % 8) })),
            new("publish with delays", Publish, () =>
                PublishAsync(static i => new() { Delay = TimeSpan.FromSeconds(600 + (i * 7_919 % 3_600)) })
            ),
            new("publish with a time to live", Publish, () => PublishAsync(static _ => new() { TimeToLive = TimeSpan.FromHours(1) })),
            new("publish with headers", Publish, () => PublishAsync(static _ => new() { Headers = s_headers })),
            new("publish with deduplication", Publish, () => PublishAsync(static i => PublishOptions.Keyed($"{i}"), new(Dedupe: true))),
            new("publish with idempotency keys", Publish, () => PublishAsync(_ => new() { IdempotencyKey = lab.NewName() })),
            new("publish to 1,000 groups", Publish, () => PublishAsync(static i => new() { Group = $"{i % 1_000}" })),
            new("publish to one group", Publish, () => PublishAsync(static _ => new() { Group = "one" })),
            new("publish to a ring", Publish, () => PublishAsync(static _ => default, new(MessagesMax: 1_000) { DropsOldest = true })),
            new(PublishLarge, null, () => lab.PublishAsync(default, 4, async (queue, _) => await queue.PublishAsync(lab.Large))),
            .. Typed(lines: 2),
            .. Typed(lines: 200),
            new(Handle, null, () => HandleAsync(new(Count))),
            new(HandleSingly, Handle, () => HandleAsync(new(Count), concurrency: 1)),
            new("handle priorities", Handle, () => HandleAsync(new(Count, static i => new() { Priority = (int)(i % 8) }))),
            new("handle delayed", Handle, () => HandleAsync(new(Count, static _ => new() { Delay = TimeSpan.FromMilliseconds(1) }))),
            new("handle 1,000 groups", Handle, () => HandleAsync(new(Count, static i => new() { Group = $"{i % 1_000}" }))),
            new("handle 16 groups", Handle, () => HandleAsync(new(Count, static i => new() { Group = $"{i % 16}" }))),
            new("handle one group", HandleSingly, () => HandleAsync(new(Count, static _ => new() { Group = "one" }))),
            new("handle a busy group among others", Handle, () =>
                HandleAsync(new(Count, static i => new() { Group = i % 10 == 0 ? "busy" : $"{i}" }))
            ),
            new("handle, RateMax 1,000,000", Handle, () => HandleAsync(new(Count) { Options = new() { RateMax = 1_000_000 } })),
            new("handle, ConcurrencyMax 10,000", Handle, () => HandleAsync(new(Count) { Options = new() { ConcurrencyMax = 10_000 } })),
            new("handle, ConcurrencyMax 20", Handle, () => HandleAsync(new(Count / 10) { Options = new() { ConcurrencyMax = 20 } })),
            new("handle and fail", Handle, () =>
                HandleAsync(new(Count / 10) { Options = new(AttemptsMax: 1) }, static _ => throw new IOException("down"))
            ),
            new("handle in a transaction", Handle, () => HandleAsync(new(Count / 10), CommitAsync)),
            new("handle 1 MiB", PublishLarge, () => HandleAsync(new(100) { IsLarge = true })),
            new("loop", Handle, () => lab.DrainAsync(new(Count), LoopAsync)),
            new("loop over one group", HandleSingly, () => lab.DrainAsync(new(Count, static _ => new() { Group = "one" }), LoopAsync)),
            new(Scan, Handle, () => ReadAsync(new(Count), static queue => queue.ScanAsync())),
            new("scan by following", Scan, () => ReadAsync(new(Count), static queue => queue.FollowAsync(QueuePosition.Start))),
            new("scan 1 MiB", PublishLarge, () => ReadAsync(new(100) { IsLarge = true }, static queue => queue.ScanAsync())),
            new("purge", Handle, () => lab.DrainAsync(new(Count), (queue, _) => queue.PurgeAsync(lab.Stop))),
        ];

    private IEnumerable<WideCase> Typed(int lines)
    {
        var order = new Order("ann", [.. Enumerable.Range(0, lines).Select(static i => new Line($"item {i}", i, 5))]);
        var cart = new Cart(order.Owner);
        order.Lines.ForEach(cart.Add);
        var record = $"publish a record of {lines} lines";
        return
        [
            new(record, lines == 2 ? Publish : null, () => PublishValueAsync(order)),
            new($"publish a class of {lines} lines", record, () => PublishValueAsync(cart)),
        ];
    }

    private Task<WideResult> PublishAsync(Func<long, PublishOptions> with, QueueOptions options = default) =>
        lab.PublishAsync(options, 256, async (queue, number) => await queue.PublishPooledAsync(lab.Small.AsMemory(), with(number)));

    /// <summary>Publishes with the serializer of a declared queue.</summary>
    private Task<WideResult> PublishValueAsync<T>(T value) => lab.WithQueueAsync(default, async queue =>
        {
            var typed = await lab.Session.Queues.OpenAsync(queue.Name, PayloadJson.Default.SerializerOf<T>(), default, lab.Stop);
            return await lab.LoopAsync(256, async _ => await typed.PublishPooledAsync(value));
        });

    private Task<WideResult> HandleAsync(Backlog backlog, Func<QueueMessage, ValueTask>? work = null, int concurrency = 16) =>
        lab.DrainAsync(backlog, async (queue, count) =>
        {
            using var done = CancellationTokenSource.CreateLinkedTokenSource(lab.Stop);
            await queue.ProcessAsync(CountAsync, new() { Concurrency = concurrency, OnError = static _ => { } }, done.Token);

            ValueTask CountAsync(QueueMessage message, CancellationToken lost)
            {
                if (Interlocked.Decrement(ref count) == 0)
                {
                    done.Cancel();
                }

                return work?.Invoke(message) ?? default;
            }
        });

    private async ValueTask CommitAsync(QueueMessage message) =>
        await lab.Session.Queues.Transaction().Ack(message.Lease).Put($"total/{message.Offset % 1_000}", lab.Small).CommitAsync(lab.Stop);

    private async Task LoopAsync(MessageQueue queue, int count)
    {
        await foreach (var lease in queue.ConsumeAsync(null, lab.Stop).Take(count))
        {
            lease.Complete();
        }
    }

    private Task<WideResult> ReadAsync(Backlog backlog, Func<MessageQueue, IAsyncEnumerable<ScannedMessage>> read) =>
        lab.DrainAsync(
            backlog,
            async (queue, count) => WideLab.Require(await read(queue).Take(count).CountAsync(lab.Stop) == count, "each message is read"),
            onlyReads: true
        );

    private sealed record Line(string Item, int Quantity, decimal Price);

    private sealed record Order(string Owner, List<Line> Lines);

    private sealed class Cart(string owner)
    {
        private readonly List<Line> _lines = [];

        public string Owner { get; } = owner;

        public IReadOnlyList<Line> Lines => _lines;

        public void Add(Line line) => _lines.Add(line);
    }
}
