using System.Text;
using Wetware.Client;
using Wetware.Core.Threading;
using Wetware.Samples.Ledger;
using Wetware.Samples.Orders;
using ProcessFailure = Wetware.Fuzz.Processes.ProcessFailure;

namespace Wetware.Fuzz.Rollouts;

/// <summary>Compares what the cluster has with what the customers were told, after the traffic has ended.</summary>
internal sealed class Audit(WetwareSession session, Traffic traffic, CancellationToken stop)
{
    /// <summary>How long timers, outboxes and consumers have to finish. It outlasts a lease.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(90);

    /// <exception cref="ProcessFailure">Something is lost or doubled.</exception>
    public async Task RunAsync()
    {
        var rounds = traffic
            .Rounds.SelectMany(static (count, customer) => Enumerable.Range(1, (int)count).Select(round => (customer, round)))
            .ToArray();
        await RequireAsync(Seats.Confirmations, [.. rounds.Select(static one => $"{one.customer}/{one.round}")], Text);
        await RequireAsync(
            "payments",
            [.. from one in rounds where Traffic.IsDelayed(one.round) select $"bank paid {Traffic.AccountOf(one.customer)} 1"],
            Text
        );
        await RequireAsync(OrderBook.Shipments, [.. traffic.Orders.Select(static id => $"{id}")], static bytes =>
            $"{OrderBook.Serializer.Deserialize(bytes.Span).Id}"
        );
        foreach (var (customer, count) in traffic.Rounds.Index())
        {
            var cents = await session.Machines.Get(Ledger.Contract).QueryAsync(Traffic.AccountOf(customer), stop);
            var seats = await session.Machines.Get(Seats.ContractOf(new())).QueryAsync(customer, stop);
            if (count == 0 || cents != count || seats != count)
            {
                throw new ProcessFailure($"customer {customer} has {cents} cents and {seats} seats after {count} rounds");
            }
        }

        var before = (await ReadAsync(Numberer.Name, 1, Number)).Count;
        var numbers = await ReadAsync(Numberer.Name, before + 1, Number);
        if (numbers.Count == before || numbers.Index().Any(static one => one.Item != one.Index + 1))
        {
            throw new ProcessFailure(
                numbers.Count == before ? "the singleton does not run" : "the singleton has repeated or skipped a number"
            );
        }
    }

    private static string Text(ReadOnlyMemory<byte> payload) => Encoding.UTF8.GetString(payload.Span);

    private static long Number(ReadOnlyMemory<byte> payload) => BitConverter.ToInt64(payload.Span);

    private async Task RequireAsync(string queue, string[] expected, Func<ReadOnlyMemory<byte>, string> read)
    {
        var found = (await ReadAsync(queue, expected.Length, read)).CountBy(static one => one).ToDictionary();
        var wanted = expected.CountBy(static one => one).ToDictionary();
        if (wanted.Keys.Union(found.Keys).FirstOrDefault(one => wanted.GetValueOrDefault(one) != found.GetValueOrDefault(one)) is { } wrong)
        {
            throw new ProcessFailure(
                $"queue {queue} has '{wrong}' {found.GetValueOrDefault(wrong)} times, not {wanted.GetValueOrDefault(wrong)}"
            );
        }
    }

    /// <summary>Waits until a queue has <c>count</c> ready messages or the time is over, and returns all that it has.</summary>
    private async Task<List<T>> ReadAsync<T>(string name, int count, Func<ReadOnlyMemory<byte>, T> read)
    {
        var queue = await session.Queues.OpenAsync(name, default, stop);
        var retry = new Retry(TimeSpan.FromMilliseconds(250)) { Timeout = s_timeout };
        while ((await queue.StatsAsync(stop)).Ready < (ulong)count && !retry.HasExpired)
        {
            await retry.DelayAsync(stop);
        }

        return await queue.ScanAsync(cancellationToken: stop).Select(message => read(message.Payload)).ToListAsync(stop);
    }
}
