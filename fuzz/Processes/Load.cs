using System.Diagnostics;
using System.Globalization;
using Wetware.Core;

namespace Wetware.Fuzz.Processes;

/// <summary>
/// Clients that publish, lease and ack during operations on their cluster. At the end, their answers are compared with the queues.
/// </summary>
internal sealed class Load(Cluster cluster, Prng random)
{
    private const int Publishers = 4;
    private const int Consumers = 3;

    private Prng _random = random;

    /// <summary>The number of groups.</summary>
    public int Groups { get; init; } = 1;

    /// <summary>Starts hosts and clients, runs the operations, and prints what the clients experienced.</summary>
    /// <param name="hosts">The number of hosts at the start.</param>
    /// <param name="operate">The operations. Returns their number.</param>
    /// <param name="stop">Cancels the run.</param>
    /// <exception cref="ProcessFailure">A client lost a message, received one twice or waited too long, or an operation failed.</exception>
    public async Task RunAsync(int hosts, Func<Gaps, CancellationToken, Task<int>> operate, CancellationToken stop)
    {
        while (cluster.Hosts.Count < hosts)
        {
            cluster.Add();
        }

        await cluster.SettledAsync(stop).ConfigureAwait(false);
        if (Groups > 1)
        {
            await cluster.GrowAsync(Groups, Clients.Queue, Clients.Other, stop).ConfigureAwait(false);
        }

        var (clock, ledger, gaps) = (Stopwatch.StartNew(), new Ledger(), new Gaps(Publishers));
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var clients = new Clients(ledger, gaps, () => cluster.Addresses);
        var operations = Task.Run(() => operate(gaps, end.Token), CancellationToken.None);
        Task[] all =
        [
            operations,
            .. Enumerable.Range(0, Publishers).Select(i => Later(draws => clients.PublishAsync(i, draws, end.Token))),
            .. Enumerable.Range(0, Consumers).Select(_ => Later(draws => clients.ConsumeAsync(draws, end.Token))),
            Later(draws => clients.CountAsync(new((ulong)Groups), draws, end.Token)),
        ];
        // Clients end only when they are told to, or when they find a fault.
        var first = await Task.WhenAny(all).ConfigureAwait(false);
        await end.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(all).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first.ConfigureAwait(false);
        await Task.WhenAll(all[1..]).ConfigureAwait(false);
        await cluster.AgreedAsync(stop).ConfigureAwait(false);
        await cluster.DeliveredAsync(Clients.Other, stop).ConfigureAwait(false);
        ledger.Check(
            await cluster.ReadAsync(Clients.Queue).ConfigureAwait(false),
            await cluster.ReadAsync(Clients.Other).ConfigureAwait(false)
        );
        var count = await operations.ConfigureAwait(false);
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"ok: {count} operations in {clock.Elapsed.TotalSeconds:0} s; {ledger.Published} messages "
                    + $"published, {ledger.Acked} acked, none lost, none twice; {ledger.InDoubt} of unknown outcome\n{gaps}"
            )
        );
    }

    private Task Later(Func<Prng, Task> run)
    {
        var draws = new Prng(_random.Next());
        return Task.Run(() => run(draws), CancellationToken.None);
    }
}
