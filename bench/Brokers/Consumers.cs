namespace Wetware.Bench.Brokers;

/// <summary>The consumers of a load, each with its own connection.</summary>
internal sealed class Consumers : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly List<(IPublisher Client, Task Work)> _all = [];
    private long _acked;

    public async Task StartAsync(IBroker broker, int count, CancellationToken stop)
    {
        while (_all.Count < count)
        {
            var client = await broker.ConnectAsync(_all.Count, stop);
            await ((IConsumer)client).PurgeAsync();
            _all.Add((client, ((IConsumer)client).ConsumeAsync(() => Interlocked.Increment(ref _acked), _stop.Token)));
        }
    }

    /// <summary>Waits until they have acked some messages, if there are consumers.</summary>
    /// <exception cref="InvalidDataException">They have got another number of messages.</exception>
    public async Task AwaitAsync(long count)
    {
        for (var pauses = 0; _all.Count > 0 && Volatile.Read(ref _acked) != count; pauses++)
        {
            await Task.Delay(pauses < 10_000 ? 4 : throw new InvalidDataException($"{count} messages were published, and {_acked} acked"));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        foreach (var (client, work) in _all)
        {
            await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await client.DisposeAsync();
        }

        _stop.Dispose();
    }
}
