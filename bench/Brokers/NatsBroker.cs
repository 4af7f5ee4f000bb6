using System.Diagnostics;
using System.Text.Json.Nodes;
using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;
using Wetware.Bench.Start;

namespace Wetware.Bench.Brokers;

/// <summary>Three servers of NATS with a replicated JetStream on disk, without TLS. Only 2.10 and later can sync each write.</summary>
internal sealed class NatsBroker : IBroker
{
    private const int Nodes = 3;
    private const string Stream = "bench";
    private const int StartsMax = 8;

    /// <summary>Earlier releases accept <c>sync_interval: always</c>, but do not apply it to the Raft log.</summary>
    private static readonly Version s_syncsRaftLog = new(2, 10, 23);

    /// <summary>
    /// How long new servers may take to accept the stream. After that, they are replaced. The last attempt ignores this limit, in case the
    /// host is slow.
    /// </summary>
    private static readonly TimeSpan s_formingTimeMax = TimeSpan.FromSeconds(15);

    private readonly Servers _servers = new();
    private readonly int[] _ports = Servers.FreePorts(3 * Nodes);
    private int _leader;

    private NatsBroker(TemporaryFolder folder, bool syncs)
    {
        var config = Path.Combine(Directory.CreateDirectory(folder.Take()).FullName, "nats.conf");
        File.WriteAllText(config, syncs ? "jetstream { sync_interval: always }" : "jetstream {}");
        for (var i = 0; i < Nodes; i++)
        {
            var routes = string.Join(',', Enumerable.Range(1, Nodes - 1).Select(next => Url(Nodes + ((i + next) % Nodes))));
            _servers.Start(
                "nats-server",
                [
                    $"--name=n{i}",
                    "--addr=127.0.0.1",
                    $"--port={_ports[i]}",
                    $"--http_port={_ports[(2 * Nodes) + i]}",
                    "--cluster_name=bench",
                    $"--cluster={Url(Nodes + i)}",
                    $"--routes={routes}",
                    $"--config={config}",
                    $"--store_dir={folder.Take()}",
                ]
            );
        }
    }

    public string Name { get; private set; } = "NATS";

    public Servers Servers => _servers;

    public static bool CanSync(string version) => Parse(version) >= new Version(2, 10);

    /// <summary>
    /// In some of its starts, NATS 2.10.27 leaves one server out of its meta group, and then cannot place three replicas. Such a
    /// cluster is replaced before anything is measured.
    /// </summary>
    public static async Task<IBroker> StartAsync(TemporaryFolder folder, bool wantsSync, CancellationToken cancellationToken)
    {
        for (var start = 1; ; start++)
        {
            if (await TryStartAsync(folder, wantsSync, mayGiveUp: start < StartsMax, cancellationToken) is { } broker)
            {
                return broker;
            }
        }
    }

    public Task<IPublisher> ConnectAsync(int number, CancellationToken cancellationToken) =>
        Task.FromResult<IPublisher>(new Publisher(Open(Url((_leader + number) % Nodes)), Stream));

    /// <summary>Uses a cluster that already runs, with a stream of its own on three servers.</summary>
    public static async Task<IBroker> AttachAsync(string address, CancellationToken stop)
    {
        var stream = RunningBroker.NewName();
        await using var first = Open(address);
        await new NatsJSContext(first).CreateStreamAsync(
            new(stream, [stream]) { NumReplicas = Nodes, Storage = StreamConfigStorage.File },
            stop
        );
        return new RunningBroker(
            "NATS",
            stream,
            _ => Task.FromResult<IPublisher>(new Publisher(Open(address), stream)),
            async () =>
            {
                await using var connection = Open(address);
                await new NatsJSContext(connection).DeleteStreamAsync(stream, CancellationToken.None);
            }
        );
    }

    public ValueTask DisposeAsync()
    {
        _servers.Dispose();
        return ValueTask.CompletedTask;
    }

    private static async Task<IBroker?> TryStartAsync(
        TemporaryFolder folder,
        bool wantsSync,
        bool mayGiveUp,
        CancellationToken cancellationToken
    )
    {
        var version = await Servers.VersionAsync("nats-server", cancellationToken);
        var syncs = wantsSync && CanSync(version);
        var broker = new NatsBroker(folder, syncs);
        if (await broker.TryCreateStreamAsync(mayGiveUp, cancellationToken) is not { } created)
        {
            await broker.DisposeAsync();
            return null;
        }

        broker._leader = created.Cluster!.Leader![^1] - '0';
        var syncing = await broker._servers.ReadyAsync(() => broker.CountSyncingAsync(cancellationToken), cancellationToken);
        var durability = (syncs, syncing) switch
        {
            (true, Nodes) when Parse(version) >= s_syncsRaftLog => Durability.Majority,
            (false, 0) => Durability.None,
            _ => Durability.Unchecked,
        };
        broker.Name = durability.Describe("NATS", version);
        return broker;
    }

    private static NatsConnection Open(string url) => new(new NatsOpts { Url = url, RequestTimeout = TimeSpan.FromMinutes(1) });

    private static Version Parse(string version) => Version.Parse(version.Split('-')[0]);

    /// <summary>Returns null if <c>mayGiveUp</c> is set and the servers have not accepted the stream in time.</summary>
    private async Task<StreamInfo?> TryCreateStreamAsync(bool mayGiveUp, CancellationToken stop)
    {
        await using var connection = new NatsConnection(new NatsOpts { Url = Url(0) });
        var stream = new StreamConfig(Stream, [Stream]) { NumReplicas = Nodes, Storage = StreamConfigStorage.File };
        var clock = Stopwatch.StartNew();
        return await _servers.ReadyAsync(AttemptAsync, stop);

        async Task<StreamInfo?> AttemptAsync()
        {
            try
            {
                return (await new NatsJSContext(connection).CreateOrUpdateStreamAsync(stream, stop)).Info;
            }
            catch (NatsException failure) when (mayGiveUp && clock.Elapsed > s_formingTimeMax)
            {
                await Console.Error.WriteLineAsync(
                    $"NATS has not formed a cluster: {failure.Message}; starting new servers",
                    CancellationToken.None
                );
                return null;
            }
        }
    }

    /// <summary>The number of servers that report a sync for each write.</summary>
    private async Task<int> CountSyncingAsync(CancellationToken stop) =>
        (await Servers.ReadPagesAsync(_ports[^Nodes..], "/jsz", stop)).Count(static page =>
            (bool?)JsonNode.Parse(page)?["config"]?["sync_always"] is true
        );

    private string Url(int port) => $"nats://127.0.0.1:{_ports[port]}";

    private sealed class Publisher(NatsConnection connection, string stream) : IPublisher
    {
        private readonly NatsJSContext _context = new(connection);

        public async Task PublishAsync(ReadOnlyMemory<byte> payload) =>
            (await _context.PublishAsync(stream, payload, NatsRawSerializer<ReadOnlyMemory<byte>>.Default)).EnsureSuccess();

        /// <summary>The library's call for a pipeline: it sends all, and then awaits their acknowledgements.</summary>
        public async Task PublishBatchAsync(ReadOnlyMemory<byte>[] payloads)
        {
            var futures = new List<NatsJSPublishConcurrentFuture>(payloads.Length);
            foreach (var payload in payloads)
            {
                futures.Add(await _context.PublishConcurrentAsync(stream, payload, NatsRawSerializer<ReadOnlyMemory<byte>>.Default));
            }

            foreach (var future in futures)
            {
                await using (future)
                {
                    (await future.GetResponseAsync()).EnsureSuccess();
                }
            }
        }

        public async Task PurgeAsync() => await _context.PurgeStreamAsync(stream, new StreamPurgeRequest());

        public async Task<long> CountAsync() => (await _context.GetStreamAsync(stream)).Info.State.Messages;

        public ValueTask DisposeAsync() => connection.DisposeAsync();
    }
}
