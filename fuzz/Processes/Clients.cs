using System.Globalization;
using System.Text;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Fuzz.Processes;

/// <summary>
/// Clients that publish, lease and ack like real programs, through all reachable nodes. They record everything in a common ledger.
/// </summary>
internal sealed class Clients(Ledger ledger, Gaps gaps, Func<string[]> addresses)
{
    public const string Queue = "orders";
    public const string Other = "done";

    /// <summary>The pause between two writes of a client. This is not a benchmark.</summary>
    private const int PauseMillisecondsMax = 20;

    /// <summary>The number of keys in which a client counts: enough that most values stay unchanged while a host restarts.</summary>
    private const int CountersMax = 200;

    /// <summary>The timeouts of calls. The first one is shorter than an election.</summary>
    private static readonly TimeSpan[] s_patience = [TimeSpan.FromSeconds(0.3), TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(20)];

    private static readonly TimeSpan s_dial = TimeSpan.FromSeconds(60);
    private static readonly ConsumeOptions s_few = new() { Prefetch = 4, Visibility = TimeSpan.FromSeconds(5) };

    /// <summary>Publishes messages, one after another.</summary>
    public async Task PublishAsync(int publisher, Prng random, CancellationToken end)
    {
        var client = await ConnectAsync(end).ConfigureAwait(false);
        await using var closing = client.ConfigureAwait(false);
        var queue = await OpenAsync(client, Queue, end).ConfigureAwait(false);
        while (!end.IsCancellationRequested)
        {
            var number = ledger.Begin(publisher);
            var payload = Encoding.UTF8.GetBytes(number.ToString(CultureInfo.InvariantCulture));
            var offset = 0UL;
            var failure = await Deadline
                .CallAsync(
                    $"publishing message {number}",
                    DrawPatience(ref random),
                    async token => offset = (await queue.PublishAsync(payload, default, token).ConfigureAwait(false)).Offset,
                    end
                )
                .ConfigureAwait(false);
            ledger.Answered(number, failure, offset);
            if (failure is null)
            {
                gaps.Wrote(publisher);
            }

            await Task.Delay((int)random.Below(PauseMillisecondsMax), CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Leases messages, and acks, moves or returns them.</summary>
    public async Task ConsumeAsync(Prng random, CancellationToken end)
    {
        var client = await ConnectAsync(end).ConfigureAwait(false);
        await using var closing = client.ConfigureAwait(false);
        var queue = await OpenAsync(client, Queue, end).ConfigureAwait(false);
        var other = await OpenAsync(client, Other, end).ConfigureAwait(false);
        while (!end.IsCancellationRequested)
        {
            try
            {
                await foreach (var lease in queue.ConsumeAsync(s_few, end).ConfigureAwait(false))
                {
                    var number = ledger.Handed(lease.Payload.Span, lease.Offset, lease.Attempts);
                    await using var release = lease.ConfigureAwait(false);
                    await SettleAsync(client, other, lease, number, random.Below(10), DrawPatience(ref random), end).ConfigureAwait(false);
                }
            }
            catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
            {
                // Without a quorum, no message is leased.
            }
        }
    }

    /// <summary>
    /// Increments counters that are stored as 1,000-byte values. A read must return an intact value, which must not be older than one that
    /// was read or written before.
    /// </summary>
    public async Task CountAsync(GroupId group, Prng random, CancellationToken end)
    {
        var client = await ConnectAsync(end).ConfigureAwait(false);
        await using var closing = client.ConfigureAwait(false);
        var (keys, known) = (client.Session.Keys.In(group), new ulong[CountersMax]);
        while (!end.IsCancellationRequested)
        {
            var key = (int)random.Below(CountersMax);
            await Deadline
                .CallAsync($"counting in key {key}", DrawPatience(ref random), token => AddAsync(key, token), end)
                .ConfigureAwait(false);
            await Task.Delay(5 * (int)random.Below(PauseMillisecondsMax), CancellationToken.None).ConfigureAwait(false);
        }

        async Task AddAsync(int key, CancellationToken token)
        {
            var name = string.Create(CultureInfo.InvariantCulture, $"counter/{key}");
            var found = await keys.GetAsync(name, token).ConfigureAwait(false);
            var count = found is { Value.Length: >= sizeof(ulong) } some ? BitConverter.ToUInt64(some.Value.Span) : 0;
            // A write of unknown outcome can have added one.
            if (count - known[key] > 1 || (found is { } whole && !whole.Value.Span.SequenceEqual(ValueOf(key, count))))
            {
                throw new ProcessFailure($"key {key} of group {group} has count {count} after {known[key]}, or wrong bytes");
            }

            known[key] = count;
            var options = new PutOptions { ExpectedRevision = found?.Revision ?? 0 };
            await keys.PutAsync(name, ValueOf(key, count + 1), options, token).ConfigureAwait(false);
            known[key]++;
        }
    }

    private static byte[] ValueOf(int key, ulong count)
    {
        var value = new byte[1000];
        new Prng((count * CountersMax) + (ulong)key).Fill(value);
        BitConverter.TryWriteBytes(value, count);
        return value;
    }

    private async Task SettleAsync(
        WetwareClient client,
        MessageQueue other,
        Lease lease,
        int number,
        ulong choice,
        TimeSpan patience,
        CancellationToken end
    )
    {
        if (choice == 0)
        {
            return;
        }

        var isMoved = choice < 4;
        var failure = await Deadline
            .CallAsync(
                $"acking message {number}",
                patience,
                async token =>
                {
                    if (isMoved)
                    {
                        var transaction = client.Session.Queues.Transaction().Ack(lease).Publish(other, lease.Payload);
                        await transaction.CommitAsync(token).ConfigureAwait(false);
                    }
                    else
                    {
                        await lease.AckAsync(token).ConfigureAwait(false);
                    }
                },
                end
            )
            .ConfigureAwait(false);
        ledger.Settled(number, lease.Attempts, failure, isMoved);
    }

    private static TimeSpan DrawPatience(ref Prng random) => s_patience[(int)random.Below((ulong)s_patience.Length)];

    private async Task<WetwareClient> ConnectAsync(CancellationToken end)
    {
        WetwareClient? client = null;
        var failure = await Deadline
            .CallAsync(
                "connecting",
                s_dial,
                async token =>
                    client = await WetwareClient.ConnectAsync(addresses(), WetwareClientOptions.Default, token).ConfigureAwait(false),
                end
            )
            .ConfigureAwait(false);
        return client ?? throw new ProcessFailure($"all nodes are running, but a client cannot connect: {failure?.Message}");
    }

    private static async Task<MessageQueue> OpenAsync(WetwareClient client, string name, CancellationToken end)
    {
        MessageQueue? queue = null;
        var failure = await Deadline
            .CallAsync(
                $"opening queue {name}",
                s_dial,
                async token => queue = await client.Session.Queues.OpenAsync(name, cancellationToken: token).ConfigureAwait(false),
                end
            )
            .ConfigureAwait(false);
        return queue ?? throw new ProcessFailure($"all nodes are running, but queue '{name}' cannot be opened: {failure?.Message}");
    }
}
