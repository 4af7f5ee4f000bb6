using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Wetware.Fuzz.Processes;
using Wetware.Samples.Ledger;
using Wetware.Samples.Orders;

namespace Wetware.Fuzz.Rollouts;

/// <summary>Customers behind a load balancer. Each repeats a request at any ready copy until it is acknowledged.</summary>
internal sealed class Traffic(Fleet fleet)
{
    public const int Customers = 4;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(40);

    /// <summary>
    /// How long a request may keep failing. It is long because, if the only copy gets a broken build, the application is down until the
    /// rollback.
    /// </summary>
    private static readonly TimeSpan s_outageMax = TimeSpan.FromMinutes(3);

    private volatile bool _isEnding;
    private uint _turn;

    /// <summary>For each customer, the number of completed rounds. A round is a booking, a transfer of one cent and an order.</summary>
    public long[] Rounds { get; } = new long[Customers];

    public ConcurrentBag<Guid> Orders { get; } = [];

    public long Acknowledged => 3 * Rounds.Sum();

    /// <summary>The highest version whose command the machine has accepted.</summary>
    public long Version { get; private set; } = 1;

    public static bool IsDelayed(long round) => round % 3 == 0;

    public static string AccountOf(int customer) => $"customer{customer}";

    /// <summary>Starts the customers. After <see cref="End"/>, each completes its round.</summary>
    public Task[] Start(CancellationToken stop) =>
        [.. Enumerable.Range(0, Customers).Select(customer => ShopAsync(customer, stop)), TryFeaturesAsync(stop)];

    public void End() => _isEnding = true;

    private async Task ShopAsync(int customer, CancellationToken stop)
    {
        for (var round = 1L; !_isEnding; round++)
        {
            var booked = await InsistAsync($"/seats/{customer}-{round}", new Seats.Booking(customer), stop);
            if (booked != $"{round}")
            {
                throw new ProcessFailure($"booking {round} of customer {customer} was answered with {booked}");
            }

            var delay = IsDelayed(round) ? TimeSpan.FromSeconds(1) : TimeSpan.Zero;
            await InsistAsync($"/transfers/{customer}-{round}", new Transfer("bank", AccountOf(customer), 1, delay), stop);
            var order = new Order(Guid.NewGuid(), "tea", 1);
            await InsistAsync("/orders", order, stop);
            Orders.Add(order.Id);
            Rounds[customer] = round;
            await Task.Delay(s_pause, stop);
        }
    }

    /// <summary>
    /// Makes the copies send the newest command of their builds. A replica that runs an older build must never have to apply it.
    /// </summary>
    private async Task TryFeaturesAsync(CancellationToken stop)
    {
        while (!_isEnding)
        {
            if (await TryAsync("/feature", "", stop) is (true, var version))
            {
                Version = Math.Max(Version, long.Parse(version, CultureInfo.InvariantCulture));
            }

            await Task.Delay(10 * s_pause, stop);
        }
    }

    private async Task<string> InsistAsync<T>(string path, T body, CancellationToken stop)
    {
        for (var clock = Stopwatch.StartNew(); ; await Task.Delay(s_pause, stop))
        {
            var (isDone, text) = await TryAsync(path, body, stop);
            if (isDone)
            {
                return text;
            }

            if (clock.Elapsed > s_outageMax)
            {
                throw new ProcessFailure($"{path} has failed for {s_outageMax.TotalSeconds} s: {text}");
            }
        }
    }

    private async Task<(bool IsDone, string Text)> TryAsync<T>(string path, T body, CancellationToken stop)
    {
        var ready = fleet.Running.FindAll(static copy => copy.IsReady);
        if (ready.IsEmpty)
        {
            return (false, "no copy is ready");
        }

        var target = ready[(int)(Interlocked.Increment(ref _turn) % ready.Count)];
        try
        {
            using var answer = await fleet.Http.PostAsJsonAsync(new Uri(target.Url, path), body, stop);
            var text = await answer.Content.ReadAsStringAsync(stop);
            return answer.IsSuccessStatusCode || answer.StatusCode == HttpStatusCode.ServiceUnavailable
                ? (answer.IsSuccessStatusCode, text)
                : throw new ProcessFailure($"{target} has answered {path} with {(int)answer.StatusCode} {text}");
        }
        catch (Exception failure)
            when (failure is HttpRequestException or SocketException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            return (false, failure.Message);
        }
    }
}
