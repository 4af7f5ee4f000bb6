using System.Diagnostics;
using System.Security.Cryptography;
using Wetware.Bench.Measurements;
using Wetware.Measuring.Loops;

namespace Wetware.Bench.Brokers;

/// <summary>A number of clients, each with operations in flight.</summary>
/// <param name="Clients">The number of connections.</param>
/// <param name="InFlight">The number of concurrent callers on each connection.</param>
/// <param name="Bytes">The size of a message or value in bytes.</param>
/// <param name="Operation">What the callers do.</param>
/// <param name="ReadPercent">For keys: how many of a hundred calls read.</param>
internal sealed record Load(int Clients, int InFlight, int Bytes, Operation Operation = Operation.Publish, int ReadPercent = 0)
{
    /// <summary>The messages in a batch. This is etcd's default limit on the operations in a transaction.</summary>
    public const int BatchMessages = 128;

    /// <summary>The load for benchmarks that run only a single load.</summary>
    public static Load Standard { get; } = new(1, 64, 256);

    public static Load Batches { get; } = new(1, 8, 256, Operation.Batch);

    public string Name =>
        Operation switch
        {
            Operation.Keys => $"keys at followers, {ReadPercent} % reads",
            Operation.Batch => $"batches of {BatchMessages}",
            Operation.EndToEnd => "end to end",
            Operation.TracedPublish => "publish in a recorded span",
            Operation.OpenAndPublish => "open and publish",
            _ => "publish",
        } + $", {(Clients == 1 ? "" : $"{Clients} x ")}{InFlight} in flight, {(Bytes % 1024 != 0 ? $"{Bytes} B" : $"{Bytes >> 10} KB")}";

    public Features Needs =>
        Operation switch
        {
            Operation.Keys => Features.Keys,
            Operation.EndToEnd => Features.Leases,
            _ => Features.None,
        };

    /// <summary>
    /// Checks the number of stored messages. It retries until the count is right, because RabbitMQ's count can be some seconds old.
    /// </summary>
    /// <exception cref="InvalidDataException">The system still has more or fewer messages than expected when the retries end.</exception>
    public static Task CheckAsync(IBroker broker, IPublisher client, long expected, CancellationToken stop) =>
        Servers.UntilAsync(
            async () =>
                await client.CountAsync() is var stored && stored == expected
                    ? stored
                    : throw new InvalidDataException($"{broker.Name} has {stored} messages instead of {expected}"),
            stop
        );

    /// <summary>Ends a round: checks the number of stored messages, removes them, and lets the servers come to rest.</summary>
    public static async Task EmptyAsync(IBroker broker, IPublisher client, long expected, TimeSpan time, CancellationToken stop)
    {
        await CheckAsync(broker, client, expected, stop);
        await client.PurgeAsync().WaitAsync(TimeSpan.FromMinutes(2) + time, stop);
        await CheckAsync(broker, client, 0, stop);
        await broker.Servers.SettleAsync(time / 4, stop);
    }

    /// <summary>Opens the connections. They stay open for all rounds, so that no round pays for handshakes.</summary>
    public async Task<Comparison.Cell> ConnectAsync(IBroker broker, Resources owner, CancellationToken stop)
    {
        var clients = new IPublisher[Clients];
        for (var i = 0; i < Clients; i++)
        {
            clients[i] = owner.Add(await broker.ConnectAsync(Operation == Operation.Keys ? 1 + (i % 2) : i, stop));
        }

        return new(Name, broker.Name, time => RunAsync(broker, clients, time, stop));
    }

    public Func<ValueTask>[] Callers(params IPublisher[] clients) => Callers("k/", clients);

    private Func<ValueTask>[] Callers(string keyPrefix, IPublisher[] clients) =>
        [.. clients.SelectMany(client => Enumerable.Repeat(client, InFlight)).Select(client => NewCaller(client, keyPrefix))];

    /// <summary>Runs a round, checks it, and leaves the queue empty.</summary>
    private async Task<Round> RunAsync(IBroker broker, IPublisher[] clients, TimeSpan time, CancellationToken stop)
    {
        await using var consumers = new Consumers();
        await consumers.StartAsync(broker, Operation == Operation.EndToEnd ? Clients : 0, stop);
        var callers = Callers(broker.KeyPrefix, clients);
        var meter = new CostMeter(broker.Servers.All, await broker.ReadLoopTimesAsync(stop));
        var round = await ClosedLoop.RunAsync(callers, time, stop);
        round = round with
        {
            Operations = round.Operations * (Operation == Operation.Batch ? BatchMessages : 1),
            PayloadBytes = ReadPercent == 0 ? Bytes : null,
        };
        var rest = Stopwatch.StartNew();
        await consumers.AwaitAsync(round.Operations, stop);
        round = meter.Charge(round with { Time = round.Time + rest.Elapsed }, await broker.ReadLoopTimesAsync(stop));
        await Task.WhenAll(callers.Select(static call => call.Target).OfType<KeyCaller>().Select(static caller => caller.ReadAsync()));
        await EmptyAsync(broker, clients[0], Operation is Operation.Keys or Operation.EndToEnd ? 0 : round.Operations, time, stop);
        return round;
    }

    private Func<ValueTask> NewCaller(IPublisher client, string keyPrefix)
    {
        var payload = RandomNumberGenerator.GetBytes(Bytes);
        var batch = Enumerable.Repeat<ReadOnlyMemory<byte>>(payload, Operation == Operation.Batch ? BatchMessages : 0).ToArray();
        return Operation switch
        {
            Operation.Keys => new KeyCaller((IKeyClient)client, keyPrefix, payload, ReadPercent).CallAsync,
            Operation.Batch => () => new(client.PublishBatchAsync(batch)),
            Operation.TracedPublish => () => new(((IRequestClient)client).PublishTracedAsync(payload)),
            Operation.OpenAndPublish => () => new(((IRequestClient)client).OpenAndPublishAsync(payload)),
            _ => () => new(client.PublishAsync(payload)),
        };
    }

    private sealed class KeyCaller(IKeyClient client, string prefix, byte[] value, int readPercent)
    {
        private readonly string _key = $"{prefix}{Guid.NewGuid():N}";
        private int _puts;

        public ValueTask CallAsync()
        {
            if (_puts > 0 && Random.Shared.Next(100) < readPercent)
            {
                return new(ReadAsync());
            }

            BitConverter.TryWriteBytes(value, ++_puts);
            return new(client.PutAsync(_key, value));
        }

        public async Task ReadAsync()
        {
            if (!(await client.GetAsync(_key)).Span.SequenceEqual(value))
            {
                throw new InvalidDataException($"the value of {_key} is not the last one");
            }
        }
    }
}
