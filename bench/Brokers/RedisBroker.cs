using StackExchange.Redis;
using Wetware.Bench.Start;

namespace Wetware.Bench.Brokers;

/// <summary>
/// A stream on a primary of Redis or Valkey with two replicas, without TLS. The primary syncs each write. The client then waits until one
/// replica has received it (Redis, WAIT) or has synced it too (Valkey, WAITAOF). There is no consensus.
/// </summary>
internal sealed class RedisBroker(bool isValkey) : IBroker
{
    public const string Valkey = "valkey-server";

    private const string Redis = "redis-server";
    private const string Stream = "bench";
    private const int WaitMilliseconds = 30_000;
    private readonly Servers _servers = new();
    private readonly int[] _ports = Servers.FreePorts(3);

    public string Name { get; private set; } = "Redis";

    public Servers Servers => _servers;

    /// <summary>Packages of Valkey also install it under the name of Redis, as a link.</summary>
    public static bool HasRedis => Servers.Find(Redis) is { } path && File.ResolveLinkTarget(path, returnFinalTarget: true)?.Name != Valkey;

    public static async Task<IBroker> StartAsync(TemporaryFolder folder, bool isValkey, CancellationToken cancellationToken)
    {
        var broker = new RedisBroker(isValkey);
        foreach (var port in broker._ports)
        {
            var options = $"--bind 127.0.0.1 --port {port} --logfile log --appendonly yes --appendfsync always";
            // A rewrite of the log frees nothing while a stream grows, so it waits for the purge.
            options += " --auto-aof-rewrite-percentage 0 --client-output-buffer-limit replica 0 0 0";
            options += port == broker._ports[0] ? " --repl-diskless-sync-delay 0" : $" --replicaof 127.0.0.1 {broker._ports[0]}";
            broker._servers.Start(
                isValkey ? Valkey : Redis,
                ["--dir", Directory.CreateDirectory(folder.Take()).FullName, "--save", "", .. options.Split(' ')]
            );
        }

        return await broker._servers.ReadyAsync(
            async () =>
            {
                await using var first = (Publisher)await broker.ConnectAsync(0, cancellationToken);
                await first.PublishAsync(new byte[1]);
                await first.PurgeAsync();
                broker.Name = isValkey ? $"Valkey {await first.ValkeyVersionAsync()}, WAITAOF" : $"Redis {first.Version}, synced";
                return broker;
            },
            cancellationToken
        );
    }

    public async Task<IPublisher> ConnectAsync(int number, CancellationToken cancellationToken) =>
        new Publisher(
            await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{_ports[0]},asyncTimeout={2 * WaitMilliseconds}"),
            _ports,
            isValkey
        );

    public ValueTask DisposeAsync()
    {
        _servers.Dispose();
        return ValueTask.CompletedTask;
    }

    private sealed class Publisher(ConnectionMultiplexer connection, int[] ports, bool isValkey) : IPublisher
    {
        private readonly IDatabase _database = connection.GetDatabase();
        private readonly Lock _gate = new();
        private Task _last = Task.CompletedTask;
        private bool _isSent = true;

        public Version Version => connection.GetServers()[0].Version;

        /// <summary><see cref="Version"/> is that of the Redis which Valkey is compatible with.</summary>
        public async Task<string> ValkeyVersionAsync() => (await _database.ExecuteAsync("HELLO")).ToDictionary()["version"].ToString();

        public Task PublishAsync(ReadOnlyMemory<byte> payload)
        {
            lock (_gate)
            {
                return Task.WhenAll(_database.StreamAddAsync(Stream, "m", payload), JoinWait());
            }
        }

        /// <summary>One pipeline, which the library sends as a unit.</summary>
        public Task PublishBatchAsync(ReadOnlyMemory<byte>[] payloads)
        {
            var batch = _database.CreateBatch();
            var added = Array.ConvertAll(payloads, payload => batch.StreamAddAsync(Stream, "m", payload));
            lock (_gate)
            {
                batch.Execute();
                return Task.WhenAll([.. added, JoinWait()]);
            }
        }

        public async Task WaitAsync(int replicas)
        {
            // A replica that is asked together with the write answers before its sync, and then reports only once a second. WAITAOF asks
            // again when WAIT has ended. Both go in one pipeline. It answers with the number of local syncs, and then that of replicas.
            var received = _database.ExecuteAsync("WAIT", replicas, WaitMilliseconds);
            var synced = isValkey ? _database.ExecuteAsync("WAITAOF", 1, replicas, WaitMilliseconds) : null;
            if ((int)await received < replicas || (synced is not null && (int)(await synced)[1] < replicas))
            {
                throw new TimeoutException("the replicas do not answer");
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

        /// <summary>A wait blocks its connection, and covers all earlier writes. So concurrent callers share one. Needs the lock.</summary>
        private Task JoinWait()
        {
            (_last, _isSent) = (_isSent ? WaitAfterAsync(_last) : _last, false);
            return _last;
        }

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
