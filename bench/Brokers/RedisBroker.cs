using StackExchange.Redis;
using Wetware.Bench.Start;

namespace Wetware.Bench.Brokers;

/// <summary>
/// A stream on a primary of Redis with two replicas, without TLS. Each write is synced, and waits for one replica. There is no consensus.
/// </summary>
internal sealed class RedisBroker : IBroker
{
    private const string Stream = "bench";
    private const int WaitMilliseconds = 30_000;
    private readonly Servers _servers = new();
    private readonly int[] _ports = Servers.FreePorts(3);

    public string Name { get; private set; } = "Redis";

    public Servers Servers => _servers;

    public static async Task<IBroker> StartAsync(TemporaryFolder folder, CancellationToken cancellationToken)
    {
        var broker = new RedisBroker();
        foreach (var port in broker._ports)
        {
            var options = $"--bind 127.0.0.1 --port {port} --logfile log --appendonly yes --appendfsync always";
            // A rewrite of the log frees nothing while a stream grows, so it waits for the purge.
            options += " --auto-aof-rewrite-percentage 0 --client-output-buffer-limit replica 0 0 0";
            options += port == broker._ports[0] ? " --repl-diskless-sync-delay 0" : $" --replicaof 127.0.0.1 {broker._ports[0]}";
            broker._servers.Start(
                "redis-server",
                ["--dir", Directory.CreateDirectory(folder.Take()).FullName, "--save", "", .. options.Split(' ')]
            );
        }

        return await broker._servers.ReadyAsync(
            async () =>
            {
                await using var first = (Publisher)await broker.ConnectAsync(0, cancellationToken);
                await first.PublishAsync(new byte[1]);
                await first.PurgeAsync();
                broker.Name = $"Redis {first.Version}, synced";
                return broker;
            },
            cancellationToken
        );
    }

    public async Task<IPublisher> ConnectAsync(int number, CancellationToken cancellationToken) =>
        new Publisher(await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{_ports[0]},asyncTimeout={2 * WaitMilliseconds}"), _ports);

    public ValueTask DisposeAsync()
    {
        _servers.Dispose();
        return ValueTask.CompletedTask;
    }

    private sealed class Publisher(ConnectionMultiplexer connection, int[] ports) : IPublisher
    {
        private readonly IDatabase _database = connection.GetDatabase();
        private readonly Lock _gate = new();
        private Task _last = Task.CompletedTask;
        private bool _isSent = true;

        public Version Version => connection.GetServers()[0].Version;

        /// <summary>WAIT blocks its connection, and covers all earlier writes. So concurrent callers share one.</summary>
        public Task PublishAsync(ReadOnlyMemory<byte> payload)
        {
            lock (_gate)
            {
                var added = _database.StreamAddAsync(Stream, "m", payload);
                (_last, _isSent) = (_isSent ? WaitAfterAsync(_last) : _last, false);
                return Task.WhenAll(added, _last);
            }
        }

        public async Task WaitAsync(int replicas)
        {
            if ((int)await _database.ExecuteAsync("WAIT", replicas, WaitMilliseconds) < replicas)
            {
                throw new TimeoutException("the replicas of Redis do not answer");
            }
        }

        public async Task PurgeAsync()
        {
            await _database.KeyDeleteAsync(Stream);
            await WaitAsync(replicas: 2);
            foreach (var port in ports)
            {
                await using var admin = await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{port},allowAdmin=true");
                // It refuses while the last rewrite still runs.
                await Servers.UntilAsync(() => admin.GetServer("127.0.0.1", port).ExecuteAsync("BGREWRITEAOF"), CancellationToken.None);
            }
        }

        public async Task<long> CountAsync() => await _database.StreamLengthAsync(Stream);

        public ValueTask DisposeAsync() => connection.DisposeAsync();

        private async Task WaitAfterAsync(Task before)
        {
            await before.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            lock (_gate)
            {
                _isSent = true;
            }

            await WaitAsync(replicas: 1);
        }
    }
}
