using System.Diagnostics;
using Wetware.Client;
using Wetware.Core;
using Wetware.Fuzz.Processes;

namespace Wetware.Fuzz.Hostile;

/// <summary>
/// An honest client that leases messages for a day, and acks each after some seconds. No wrong clock may make such a lease expire.
/// </summary>
internal sealed class LeaseWatch(Func<string[]> addresses)
{
    private const string Queue = "kept";
    private static readonly TimeSpan s_lease = TimeSpan.FromDays(1);
    private static readonly TimeSpan s_held = TimeSpan.FromSeconds(3);
    private static readonly ConsumeOptions s_one = new() { Prefetch = 1, Visibility = s_lease };

    /// <summary>The number of leases that were held.</summary>
    public int Held { get; private set; }

    /// <summary>Publishes, leases, waits and acks until it is cancelled.</summary>
    /// <exception cref="ProcessFailure">A lease ended early.</exception>
    public async Task RunAsync(CancellationToken end)
    {
        var client = await WetwareClient.ConnectAsync(addresses(), WetwareClientOptions.Default, end).ConfigureAwait(false);
        await using var closing = client.ConfigureAwait(false);
        while (!end.IsCancellationRequested)
        {
            try
            {
                var queue = await client.Session.Queues.OpenAsync(Queue, cancellationToken: end).ConfigureAwait(false);
                await queue.PublishAsync(default, cancellationToken: end).ConfigureAwait(false);
                await HoldAsync(queue, end).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
            {
                // There was no leader for a while, or the attacks have ended.
            }
        }
    }

    private async Task HoldAsync(MessageQueue queue, CancellationToken end)
    {
        await foreach (var lease in queue.ConsumeAsync(s_one, end).ConfigureAwait(false))
        {
            await using var release = lease.ConfigureAwait(false);
            var held = Stopwatch.StartNew();
            await Task.Delay(s_held, end).ConfigureAwait(false);
            try
            {
                await lease.AckAsync(end).ConfigureAwait(false);
                Held++;
            }
            catch (WetwareException failure) when (failure.Reason == FailureReason.Conflict)
            {
                throw new ProcessFailure($"a lease of {s_lease.TotalHours} hours ended within {held.Elapsed.TotalSeconds:0} s");
            }

            return;
        }
    }
}
