using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Wetware.Bench.Brokers;
using Wetware.Bench.Start;
using Wetware.Measuring.Loops;

namespace Wetware.Bench.Service;

/// <summary>Three copies of the service on one system, with the servers of that system if it has any.</summary>
/// <param name="system">One of <see cref="Systems"/>.</param>
internal sealed class Deployment(string system) : IAsyncDisposable
{
    public const int Copies = 3;

    private const string Own = "ww";
    private const string Channel = "channel";
    private const string Rabbit = "rabbitmq";
    private const string Valkey = "valkey";
    private const int OrderBytes = 32;

    /// <summary>The handlers note the latency of each order in a round of fewer orders than this, and else of every 17th.</summary>
    private const int SamplesMax = 100_000;
    private const int SampledEvery = 17;

    private static readonly string s_app = Path.Combine(
        AppContext.BaseDirectory,
        "../../../Service/App/bin/Release/net11.0/service-app.dll"
    );
    private static readonly TimeSpan s_drainMax = TimeSpan.FromMinutes(5);

    /// <summary>Far longer than a request, and too short to cause an election.</summary>
    private static readonly TimeSpan s_probedSync = TimeSpan.FromMilliseconds(100);

    private readonly Servers _copies = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly IPEndPoint[] _addresses = Array.ConvertAll(Servers.FreePorts(Copies), static port => new IPEndPoint(
        Socket.OSSupportsIPv6 ? IPAddress.IPv6Loopback : IPAddress.Loopback,
        port
    ));
    private IBroker? _broker;
    private long _accepted;

    public static string[] Systems { get; } = [Own, Rabbit, Valkey, Channel];

    public bool IsOwn => system == Own;

    public bool IsDurable => system != Channel;

    /// <summary>Whether it has a broker, whose consumers need a prefetch.</summary>
    public bool IsRival => _broker is not null;

    public Durability Durability { get; private set; } = Durability.Unchecked;

    public string Name => IsDurable ? $"{_broker?.Name.Split(',')[0] ?? "Wetware"}, {Durability.Label}" : "Channel in memory";

    /// <summary>Its client, and all that is not a default, except for the prefetch.</summary>
    public string Options { get; private set; } = "none";

    private TimeSpan Processor => _copies.Processor + (_broker?.Servers.Processor ?? TimeSpan.Zero);

    private long? WrittenBytes =>
        _copies.All.Concat(_broker?.Servers.All ?? []).Aggregate((long?)0, static (sum, one) => sum + one.WrittenBytes);

    public static bool IsInstalled(string system) =>
        system switch
        {
            Rabbit => RabbitBroker.Program is not null,
            Valkey => Servers.IsInstalled("valkey-server"),
            _ => true,
        };

    public async Task StartAsync(TemporaryFolder folder, SlowDisks? disks, CancellationToken stop)
    {
        var environments = disks is null ? null : Enumerable.Range(0, Copies).Select(disks.EnvironmentOf).ToArray();
        var server = "none";
        switch (system)
        {
            case Own:
                Options = "those of the README: `AttemptsMax = 25`, `DeadLetters`, `Concurrency = 16`, `RetryDelay` of 2 s";
                break;
            case Rabbit:
                _broker = await RabbitBroker.StartAsync(folder, OrderBytes, stop, environments);
                server = ((RabbitBroker)_broker).LeaderAddress;
                Options =
                    "a quorum queue, persistent messages, publisher confirms, one ack for a quarter of the prefetch, `raft.segment_max_entries = 32768`";
                break;
            case Valkey:
                _broker = await RedisBroker.StartAsync(folder, "valkey-server", Durability.Majority, stop, environments);
                server = ((RedisBroker)_broker).PrimaryAddress;
                Options =
                    "RESP2, `appendonly`, `appendfsync always`, no snapshots, rewrites or limit on a replica's buffer, "
                    + "one `WAIT` and `WAITAOF` for concurrent publishes, one `XACK` and `XDEL` for each read";
                break;
        }

        var peers = Array.ConvertAll(Servers.FreePorts(Copies), static port => $"127.0.0.1:{port}");
        for (var i = 0; i < Copies; i++)
        {
            string[] entering = i == 0 ? [] : ["--Wetware:Join:0", peers[0]];
            string[] queue =
                system == Own
                    ? ["--Wetware:DataFolder", folder.Take(), "--Wetware:Listen:0", peers[i], .. entering]
                    : ["--rival", system, "--server", server];
            var root = Directory.CreateDirectory(folder.Take()).FullName;
            _copies.Start(
                "dotnet",
                [s_app, "--contentRoot", root, "--urls", $"http://{_addresses[i]}", .. queue],
                system == Own ? environments?[i] : null
            );
        }

        await _copies.ReadyAsync(
            async () => (await AskAsync<bool>("ready", stop)).Contains(false) ? throw new IOException("a copy is not ready") : true,
            stop
        );
        if (IsRival)
        {
            Options = $"{await _http.GetStringAsync($"http://{_addresses[0]}/client", stop)}; {Options}";
        }
    }

    /// <summary>
    /// Confirms that a request waits for the syncs of a majority. Each majority has one of any two servers, so whichever two sync slowly,
    /// every request must be slow. If only the leader's sync counted, requests would be quick while the two followers are slow.
    /// </summary>
    public async Task ProbeSyncsAsync(SlowDisks disks, CancellationToken stop)
    {
        var waits = await FastestAsync() < s_probedSync;
        for (var quick = 0; quick < Copies; quick++)
        {
            disks.Set(s_probedSync, except: quick);
            waits &= await FastestAsync() >= s_probedSync;
        }

        disks.Set(TimeSpan.Zero);
        Durability = waits ? Durability.Majority : Durability.Unchecked;

        async Task<TimeSpan> FastestAsync()
        {
            List<TimeSpan> times = [];
            foreach (var copy in _addresses)
            {
                var started = Stopwatch.GetTimestamp();
                _accepted += await HttpLoad.RunAsync(copy, connections: 1, TimeSpan.Zero, stop);
                times.Add(Stopwatch.GetElapsedTime(started));
                await DrainAsync(stop);
            }

            return times.Min();
        }
    }

    public Task SetPrefetchAsync(int count, CancellationToken stop) => TellAsync($"prefetch/{count}", stop);

    /// <summary>Runs the closed loop, and then waits until as many orders are handled as were accepted.</summary>
    public Task<ServiceRound> RunAsync(int connections, TimeSpan time, CancellationToken stop) =>
        RunAsync((copy, i) => HttpLoad.RunAsync(copy, (connections + i) / Copies, time, stop), SampledEvery, stop);

    /// <summary>Offers a fixed rate, and then waits until as many orders are handled as were accepted.</summary>
    public async Task<ServiceRound> OfferAsync(int connections, int rate, TimeSpan time, CancellationToken stop)
    {
        using var responses = new LatencyHistogram();
        var round = await RunAsync(
            (copy, i) =>
                HttpLoad.OfferAsync(
                    copy,
                    Math.Max(1, connections / Copies),
                    new((double)rate / Copies, time, (double)i / Copies, responses),
                    stop
                ),
            rate * time.TotalSeconds < SamplesMax ? 1 : SampledEvery,
            stop
        );
        return round with { Responses = responses.Summarize() };
    }

    public async ValueTask DisposeAsync()
    {
        await Console.Error.WriteAsync(string.Concat(_copies.All.Select(static copy => copy.ExitReport)));
        _copies.Dispose();
        _http.Dispose();
        await (_broker?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private async Task<ServiceRound> RunAsync(Func<IPEndPoint, int, Task<long>> load, int sampledEvery, CancellationToken stop)
    {
        await TellAsync($"sample/{sampledEvery}", stop);
        var (processor, written) = (Processor, WrittenBytes);
        var own = Environment.CpuUsage.TotalTime;
        var started = Stopwatch.GetTimestamp();
        var accepted = (await Task.WhenAll(_addresses.Select(load))).Sum();
        var handled = await CountHandledAsync(stop) - _accepted;
        var round = new ServiceRound(accepted, handled, Stopwatch.GetElapsedTime(started), Processor - processor, default)
        {
            LoadProcessor = Environment.CpuUsage.TotalTime - own,
            WrittenBytes = WrittenBytes - written,
        };
        _accepted += accepted;
        return round with { Latency = await DrainAsync(stop) };
    }

    private async Task TellAsync(string path, CancellationToken stop)
    {
        foreach (var copy in _addresses)
        {
            using var response = await _http.PostAsync($"http://{copy}/{path}", content: null, stop);
            response.EnsureSuccessStatusCode();
        }
    }

    private async Task<Percentiles> DrainAsync(CancellationToken stop)
    {
        var started = Stopwatch.GetTimestamp();
        while (await CountHandledAsync(stop) is var handled && handled != _accepted)
        {
            if (handled > _accepted || Stopwatch.GetElapsedTime(started) > s_drainMax)
            {
                throw new InvalidDataException($"{system} has accepted {_accepted} orders, and handled {handled}");
            }

            await Task.Delay(50, stop);
        }

        var latencies = Percentiles.NewHistogram();
        foreach (var samples in await AskAsync<long[]>("latencies", stop))
        {
            Array.ForEach(samples!, latencies.RecordValue);
        }

        return Percentiles.Of(latencies);
    }

    private async Task<long> CountHandledAsync(CancellationToken stop) => (await AskAsync<long>("handled", stop)).Sum();

    private Task<T?[]> AskAsync<T>(string path, CancellationToken stop) =>
        Task.WhenAll(_addresses.Select(copy => _http.GetFromJsonAsync<T>($"http://{copy}/{path}", stop)));
}
