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
    private readonly Servers _servers = new();
    private readonly int[] _ports = Servers.FreePorts(2 * Nodes);
    private int _leader;

    private NatsBroker(TemporaryFolder folder, string version, bool wantsSync)
    {
        var syncs = wantsSync && CanSync(version);
        Name = $"NATS {version}, {(syncs ? "synced" : "not synced")}";
        var config = Path.Combine(Directory.CreateDirectory(folder.Take()).FullName, "nats.conf");
        File.WriteAllText(config, syncs ? "jetstream { sync_interval: always }" : "jetstream {}");
        for (var i = 0; i < Nodes; i++)
        {
            // With a route of a server to itself, 2.10 finds no peers for a stream.
            var routes = string.Join(',', Enumerable.Range(1, Nodes - 1).Select(next => Url(Nodes + ((i + next) % Nodes))));
            _servers.Start(
                "nats-server",
                [
                    $"--name=n{i}",
                    "--addr=127.0.0.1",
                    $"--port={_ports[i]}",
                    "--cluster_name=bench",
                    $"--cluster={Url(Nodes + i)}",
                    $"--routes={routes}",
                    $"--config={config}",
                    $"--store_dir={folder.Take()}",
                ]
            );
        }
    }

    public string Name { get; }

    public Servers Servers => _servers;

    public static bool CanSync(string version) => Version.Parse(version.Split('-')[0]) >= new Version(2, 10);

    public static async Task<IBroker> StartAsync(TemporaryFolder folder, bool wantsSync, CancellationToken cancellationToken)
    {
        var broker = new NatsBroker(folder, await Servers.VersionAsync("nats-server", cancellationToken), wantsSync);
        await using var connection = new NatsConnection(new NatsOpts { Url = broker.Url(0) });
        var stream = new StreamConfig(Stream, [Stream]) { NumReplicas = Nodes, Storage = StreamConfigStorage.File };
        var created = await broker._servers.ReadyAsync(
            async () => await new NatsJSContext(connection).CreateOrUpdateStreamAsync(stream, cancellationToken),
            cancellationToken
        );
        broker._leader = created.Info.Cluster!.Leader![^1] - '0';
        return broker;
    }

    public Task<IPublisher> ConnectAsync(int number, CancellationToken cancellationToken) =>
        Task.FromResult<IPublisher>(
            new Publisher(
                new NatsConnection(new NatsOpts { Url = Url((_leader + number) % Nodes), RequestTimeout = TimeSpan.FromMinutes(1) })
            )
        );

    public ValueTask DisposeAsync()
    {
        _servers.Dispose();
        return ValueTask.CompletedTask;
    }

    private string Url(int port) => $"nats://127.0.0.1:{_ports[port]}";

    private sealed class Publisher(NatsConnection connection) : IPublisher
    {
        private readonly NatsJSContext _context = new(connection);

        public async Task PublishAsync(ReadOnlyMemory<byte> payload) =>
            (await _context.PublishAsync(Stream, payload, NatsRawSerializer<ReadOnlyMemory<byte>>.Default)).EnsureSuccess();

        /// <summary>The library's call for a pipeline: it sends all, and then awaits their acknowledgements.</summary>
        public async Task PublishBatchAsync(ReadOnlyMemory<byte>[] payloads)
        {
            var futures = new NatsJSPublishConcurrentFuture[payloads.Length];
            for (var i = 0; i < payloads.Length; i++)
            {
                futures[i] = await _context.PublishConcurrentAsync(Stream, payloads[i], NatsRawSerializer<ReadOnlyMemory<byte>>.Default);
            }

            foreach (var future in futures)
            {
                await using (future)
                {
                    (await future.GetResponseAsync()).EnsureSuccess();
                }
            }
        }

        public async Task PurgeAsync() => await _context.PurgeStreamAsync(Stream, new StreamPurgeRequest());

        public async Task<long> CountAsync() => (await _context.GetStreamAsync(Stream)).Info.State.Messages;

        public ValueTask DisposeAsync() => connection.DisposeAsync();
    }
}
