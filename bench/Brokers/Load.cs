using System.Diagnostics;

namespace Wetware.Bench.Brokers;

/// <summary>A number of clients, each with messages in flight.</summary>
/// <param name="Clients">The number of connections.</param>
/// <param name="InFlight">The callers of each. A caller publishes its next message when the previous one is acknowledged.</param>
/// <param name="Bytes">The size of a message.</param>
/// <param name="ReadPercent">For keys instead of messages: how many of a hundred calls read. Each caller has its own key.</param>
internal sealed record Load(int Clients, int InFlight, int Bytes, int? ReadPercent = null)
{
    /// <summary>Whether as many other clients lease and ack the messages. The time ends with the last ack.</summary>
    public bool IsConsumed { get; init; }

    public string Name =>
        (
            ReadPercent is not null ? $"keys at followers, {ReadPercent} % reads, "
            : IsConsumed ? "end to end, "
            : "publish, "
        ) + $"{(Clients == 1 ? "" : $"{Clients} x ")}{InFlight} in flight, {(Bytes < 1024 ? $"{Bytes} B" : $"{Bytes >> 10} KB")}";

    /// <summary>Whether a system has what the load needs.</summary>
    public bool Suits(IBroker broker) => (ReadPercent is null || broker.HasKeys) && (!IsConsumed || broker.HasLeases);

    /// <summary>Opens the connections of the load.</summary>
    public async Task ConnectAsync(Connections connections, CancellationToken cancellationToken)
    {
        for (var all = connections.Publishers; all.Count < Clients; )
        {
            all.Add(await connections.Broker.ConnectAsync(ReadPercent is null ? all.Count : 1 + (all.Count % 2), cancellationToken));
        }
    }

    /// <summary>Connects, and publishes for a while.</summary>
    /// <exception cref="InvalidDataException">The system has not stored what it acknowledged.</exception>
    public async Task<Measured> RunAsync(IBroker broker, TimeSpan warmUp, TimeSpan time, CancellationToken cancellationToken)
    {
        await using var connections = new Connections(broker);
        await ConnectAsync(connections, cancellationToken);
        return await RunAsync(connections, warmUp, time, cancellationToken);
    }

    /// <summary>Publishes for a while.</summary>
    /// <exception cref="InvalidDataException">The system has not stored what it acknowledged.</exception>
    public async Task<Measured> RunAsync(Connections connections, TimeSpan warmUp, TimeSpan time, CancellationToken cancellationToken)
    {
        var (broker, publishers) = (connections.Broker, connections.Publishers);
        await using var consumers = new Consumers();
        await consumers.StartAsync(broker, IsConsumed ? Clients : 0, cancellationToken);
        var before = await publishers[0].CountAsync();
        var (warm, _) = await PublishAsync(publishers, warmUp);
        await consumers.AwaitAsync(warm);
        var used = broker.Processor;
        var began = Stopwatch.GetTimestamp();
        var (count, times) = await PublishAsync(publishers, time);
        await consumers.AwaitAsync(warm + count);
        var took = Stopwatch.GetElapsedTime(began);
        used = broker.Processor - used;
        var stored = await publishers[0].CountAsync() - before;
        if (ReadPercent is null && stored < warm + count)
        {
            throw new InvalidDataException($"{broker.Name} acknowledged {warm + count} messages, but stored {stored}");
        }

        times.Sort();
        return new Measured(count / took.TotalSeconds, times[times.Count / 2], used.TotalMilliseconds / count);
    }

    private async Task<(long Count, List<double> Milliseconds)> PublishAsync(List<IPublisher> publishers, TimeSpan time)
    {
        var end = Stopwatch.GetTimestamp() + (long)(time.TotalSeconds * Stopwatch.Frequency);
        var callers = publishers.SelectMany(publisher => Enumerable.Range(0, InFlight).Select(_ => Task.Run(() => CallAsync(publisher))));
        var times = (await Task.WhenAll(callers)).SelectMany(static each => each).ToList();
        return (times.Count, times);

        async Task<List<double>> CallAsync(IPublisher publisher)
        {
            var payload = new byte[Bytes];
            Random.Shared.NextBytes(payload);
            var (mine, key) = (new List<double>(), $"k/{Guid.NewGuid():N}");
            for (var now = Stopwatch.GetTimestamp(); now < end; )
            {
                await (ReadPercent is null ? publisher.PublishAsync(payload) : UseAsync((IKeyClient)publisher, key, payload, mine.Count));
                var then = now;
                now = Stopwatch.GetTimestamp();
                mine.Add(Stopwatch.GetElapsedTime(then, now).TotalMilliseconds);
            }

            return mine;
        }
    }

    /// <exception cref="InvalidDataException">A read has not returned the last written value.</exception>
    private async Task UseAsync(IKeyClient client, string key, byte[] value, int call)
    {
        if (call == 0 || Random.Shared.Next(100) >= ReadPercent)
        {
            BitConverter.TryWriteBytes(value, call);
            await client.PutAsync(key, value);
        }
        else if (!(await client.GetAsync(key)).Span.SequenceEqual(value))
        {
            throw new InvalidDataException($"the value of {key} is not the last one");
        }
    }

    /// <summary>The result of a run.</summary>
    /// <param name="PerSecond">Messages per second.</param>
    /// <param name="Median">The time of a message in milliseconds.</param>
    /// <param name="Processor">The processor time of all servers for a message, in milliseconds.</param>
    internal readonly record struct Measured(double PerSecond, double Median, double Processor);
}
