using System.Diagnostics;

namespace Wetware.Bench.Brokers;

/// <summary>The consumers of a load, each with its own connection.</summary>
internal sealed class Consumers : IAsyncDisposable
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(40);
    private readonly CancellationTokenSource _stop = new();
    private readonly List<(IPublisher Client, Task Work)> _all = [];
    private long _acked;

    public async Task StartAsync(IBroker broker, int count, CancellationToken stop)
    {
        while (_all.Count < count)
        {
            var client = await broker.ConnectAsync(_all.Count, stop);
            _all.Add((client, ((IConsumer)client).ConsumeAsync(() => Interlocked.Increment(ref _acked), _stop.Token)));
        }
    }

    /// <summary>Waits until the consumers have acked exactly <c>count</c> messages. Returns at once if there are no consumers.</summary>
    /// <exception cref="InvalidDataException">
    /// They have acked more than <c>count</c> messages, or have stopped short of it for 40 s.
    /// </exception>
    public async Task AwaitAsync(long count, CancellationToken stop)
    {
        var quiet = Stopwatch.StartNew();
        while (_all.Count > 0 && Volatile.Read(ref _acked) is var acked && acked != count)
        {
            await Task.Delay(4, stop);
            if (Volatile.Read(ref _acked) != acked)
            {
                quiet.Restart();
            }
            else if (acked > count || quiet.Elapsed > s_timeout)
            {
                throw new InvalidDataException($"{count} messages were published, and {acked} acked");
            }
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
