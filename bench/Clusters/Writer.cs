using System.Diagnostics;
using System.Globalization;
using System.Text;
using Wetware.Client;
using Wetware.Fuzz.Processes;

namespace Wetware.Bench.Clusters;

/// <summary>A client that publishes numbered messages, and measures the longest time between two successful ones.</summary>
internal sealed class Writer : IAsyncDisposable
{
    /// <summary>The concurrent callers. Each waits for its own message before it publishes the next one.</summary>
    private const int Callers = 4;

    private readonly WetwareClient _client;
    private readonly Written _written;
    private readonly CancellationTokenSource _end = new();
    private readonly long[] _last = new long[Callers];
    private readonly Task _writing;
    private long _longest;

    private Writer(WetwareClient client, MessageQueue queue, Written written)
    {
        (_client, _written) = (client, written);
        Array.Fill(_last, Stopwatch.GetTimestamp());
        _writing = Task.WhenAll(Enumerable.Range(0, Callers).Select(caller => Task.Run(() => WriteAsync(queue, caller))));
    }

    /// <summary>The longest time that a caller has waited since <see cref="Reset"/>.</summary>
    public TimeSpan Longest => TimeSpan.FromSeconds((double)Volatile.Read(ref _longest) / Stopwatch.Frequency);

    /// <param name="cluster">The cluster.</param>
    /// <param name="through">The node that the client uses first.</param>
    /// <param name="written">Numbers the messages, and records which were acknowledged.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    public static async Task<Writer> StartAsync(Cluster cluster, RealHost through, Written written, CancellationToken cancellationToken)
    {
        string[] addresses = [through.Address, .. cluster.Others(through)];
        var client = await WetwareClient.ConnectAsync(addresses, WetwareClientOptions.Default, cancellationToken);
        if (client.Address.ToString() != through.Address)
        {
            throw new ProcessFailure($"the client uses {client.Address}, not {through.Address}");
        }

        return new Writer(client, await client.Session.Queues.OpenAsync(Written.Queue, cancellationToken: cancellationToken), written);
    }

    public void Reset() => Volatile.Write(ref _longest, 0);

    /// <summary>Waits until each caller has written again.</summary>
    public async Task ProgressAsync(TimeSpan within, CancellationToken cancellationToken)
    {
        var since = Stopwatch.GetTimestamp();
        while (_last.Any(last => Volatile.Read(ref last) <= since))
        {
            if (_writing.IsFaulted)
            {
                await _writing;
            }

            if (Stopwatch.GetElapsedTime(since) > within)
            {
                throw new ProcessFailure($"a majority is healthy, but a client has not written for {within.TotalSeconds} s");
            }

            await Task.Delay(10, cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _writing;
        await _client.DisposeAsync();
        _end.Dispose();
    }

    private async Task WriteAsync(MessageQueue queue, int caller)
    {
        while (!_end.IsCancellationRequested)
        {
            var number = _written.Begin();
            await queue.PublishPooledAsync(Encoding.UTF8.GetBytes(number.ToString(CultureInfo.InvariantCulture)));
            _written.Acknowledge(number);
            var now = Stopwatch.GetTimestamp();
            var gap = now - _last[caller];
            Volatile.Write(ref _last[caller], now);
            for (var longest = Volatile.Read(ref _longest); gap > longest; )
            {
                longest = Interlocked.CompareExchange(ref _longest, gap, longest);
            }
        }
    }
}
