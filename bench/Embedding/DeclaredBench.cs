using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Measuring.Reports;
using static System.FormattableString;

namespace Wetware.Bench.Embedding;

/// <summary>
/// <c>bench embed declared</c>: orders from their publish to their handler on one embedded node, through queues declared with
/// <c>AddQueue</c> and <c>AddHandler</c>, and through hand-written calls. The paths take turns in short rounds, and each round of a
/// declared path is compared with the adjacent round of its hand-written equivalent.
/// </summary>
internal static class DeclaredBench
{
    private const int InFlight = 256;

    private static readonly HandlerOptions s_handling = new() { Concurrency = 16, Prefetch = InFlight };

    /// <summary>Returns true if no declared path allocates more objects than its hand-written equivalent.</summary>
    public static async Task<bool> RunAsync(bool isSmoke, CancellationToken stop)
    {
        using var folder = new TemporaryFolder();
        var arrivals = new Arrivals();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(arrivals).AddScoped<UnitOfWork>();
        var data = folder.Take();
        var wetware = builder.AddWetware(options => options with { DataFolder = data });
        wetware.AddQueue<Order>("declared").AddHandler<PlainHandler>(s_handling);
        wetware.AddQueue<Order>("declared-scoped").AddHandler<ScopedHandler>(s_handling);
        using var host = builder.Build();
        await host.StartAsync(stop);

        var services = host.Services;
        var queues = services.GetRequiredService<WetwareSession>().Queues;
        var plain = await queues.OpenAsync("by-hand", Order.Serializer(), default, stop);
        var scoped = await queues.OpenAsync("by-hand-scoped", Order.Serializer(), default, stop);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task[] consumers =
        [
            plain.ProcessAsync(new PlainHandler(arrivals).HandleAsync, s_handling, end.Token),
            scoped.ProcessAsync(HandleInScopeAsync, s_handling, end.Token),
        ];
        IMessageQueue<Order>[] paths =
        [
            plain,
            services.GetRequiredKeyedService<IMessageQueue<Order>>("declared"),
            scoped,
            services.GetRequiredKeyedService<IMessageQueue<Order>>("declared-scoped"),
        ];
        var rounds = await MeasureAsync(paths, arrivals, isSmoke, stop);
        await end.CancelAsync();
        await Task.WhenAll(consumers);
        await host.StopAsync(stop);

        Console.WriteLine(
            "| typed publish and handler, 256 in flight | hand-written | declared | ratio | bytes, hand-written | bytes, declared |"
        );
        Console.WriteLine("| --- | --- | --- | --- | --- | --- |");

        var isRight = Compare("handler without state", rounds[0], rounds[1]);
        isRight &= Compare("handler with a scoped service", rounds[2], rounds[3]);
        Console.WriteLine();
        return isRight;

        async ValueTask HandleInScopeAsync(QueueMessage<Order> message, CancellationToken token)
        {
            await using var scope = services.CreateAsyncScope();
            await scope.ServiceProvider.GetRequiredService<ScopedHandler>().HandleAsync(message, token);
        }
    }

    private static async Task<List<Result>[]> MeasureAsync(
        IMessageQueue<Order>[] paths,
        Arrivals arrivals,
        bool isSmoke,
        CancellationToken stop
    )
    {
        // The rates of adjacent rounds differ by about 20 % at random, so it takes 200 rounds to measure their ratio within 2 %.
        var (warmUps, count, each) = isSmoke ? (2, 7, 32) : (20, 200, 32);
        var order = Order.Like(new byte[HostLoads.PayloadBytes]);
        var results = Array.ConvertAll(paths, static _ => new List<Result>());
        for (var round = -warmUps; round < count; round++)
        {
            for (var turn = 0; turn < paths.Length; turn++)
            {
                // Odd rounds swap the two paths of each pair, so that no path always runs after the same other path.
                var path = turn ^ (round & 1);
                var handled = arrivals.Expect(each * InFlight);
                var (before, started) = (AllocationMeter.Total, Stopwatch.GetTimestamp());
                await Task.WhenAll(Enumerable.Range(0, InFlight).Select(_ => PublishAsync(paths[path])));
                await handled.WaitAsync(TimeSpan.FromMinutes(2), stop);
                if (round >= 0)
                {
                    var seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;
                    results[path].Add(new(each * InFlight / seconds, (double)(AllocationMeter.Total - before) / (each * InFlight)));
                }
            }
        }

        return results;

        async Task PublishAsync(IMessageQueue<Order> queue)
        {
            for (var i = 0; i < each; i++)
            {
                await queue.PublishPooledAsync(order, default, stop);
            }
        }
    }

    private static bool Compare(string name, List<Result> byHand, List<Result> declared)
    {
        var ratio = Median(declared.Zip(byHand, static (one, other) => one.Rate / other.Rate));
        var (handRate, rate) = (Median(byHand.Select(static one => one.Rate)), Median(declared.Select(static one => one.Rate)));

        // Background work of the node can only add allocations, so the minimum over all rounds is the best estimate.
        var (handBytes, bytes) = (byHand.Min(static one => one.Bytes), declared.Min(static one => one.Bytes));
        Console.WriteLine(Invariant($"| {name} | {handRate:N0}/s | {rate:N0}/s | {ratio:N2} | {handBytes:N0} | {bytes:N0} |"));
        var isRight = bytes < handBytes + AllocationMeter.Amortized;
        if (!isRight)
        {
            Console.Error.WriteLine(Invariant($"bench: a declared {name} allocates {bytes - handBytes:N1} B more for each message"));
        }

        return isRight;

        static double Median(IEnumerable<double> values) => Spread.Of(values.Select(static value => (double?)value))!.Value.Median;
    }

    private readonly record struct Result(double Rate, double Bytes);

    /// <summary>Counts the orders of a round.</summary>
    private sealed class Arrivals
    {
        private TaskCompletionSource _all = new();
        private int _left;

        public Task Expect(int count)
        {
            _all = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return Interlocked.Exchange(ref _left, count) == 0 ? _all.Task : throw new InvalidDataException("an order was handled twice");
        }

        public ValueTask AddAsync(Order order)
        {
            if (order.Quantity > 0 && Interlocked.Decrement(ref _left) == 0)
            {
                _all.SetResult();
            }

            return default;
        }
    }

    private sealed record UnitOfWork(Arrivals Arrivals);

    private sealed class PlainHandler(Arrivals arrivals) : IMessageHandler<Order>
    {
        public ValueTask HandleAsync(QueueMessage<Order> message, CancellationToken cancellationToken) => arrivals.AddAsync(message.Value);
    }

    private sealed class ScopedHandler(UnitOfWork work) : IMessageHandler<Order>
    {
        public ValueTask HandleAsync(QueueMessage<Order> message, CancellationToken cancellationToken) =>
            work.Arrivals.AddAsync(message.Value);
    }
}
