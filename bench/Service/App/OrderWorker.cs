using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Wetware.Client;

namespace Wetware.Bench.Service.App;

/// <summary>
/// Counts the orders of this copy, and samples the time since their requests. Like the README's handler, it has no fields.
/// </summary>
internal sealed class OrderWorker : IMessageHandler<Order>
{
    private static readonly ConcurrentQueue<long> s_latencies = new();
    private static long s_handled;

    public static int SampledEvery { get; set; } = 1;

    public static long Handled => Volatile.Read(ref s_handled);

    public static void Handle(Order order)
    {
        // The recurring order has no timestamp, and does not count.
        if (
            long.TryParse(order.Item, CultureInfo.InvariantCulture, out var sent)
            && Interlocked.Increment(ref s_handled) % SampledEvery == 0
        )
        {
            s_latencies.Enqueue(Stopwatch.GetTimestamp() - sent);
        }
    }

    /// <summary>The samples since the last call, in ticks of the <see cref="Stopwatch"/>, which all processes of a host share.</summary>
    public static long[] TakeLatencies()
    {
        var taken = s_latencies.ToArray();
        s_latencies.Clear();
        return taken;
    }

    public ValueTask HandleAsync(QueueMessage<Order> message, CancellationToken cancellationToken)
    {
        Handle(message.Value);
        return ValueTask.CompletedTask;
    }
}
