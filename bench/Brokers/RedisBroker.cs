using StackExchange.Redis;
using Wetware.Bench.Start;

namespace Wetware.Bench.Brokers;

/// <summary>
/// A stream on a primary of Redis or Valkey with two replicas, without TLS. The primary syncs each write. The client then waits until one
/// replica has received it (<c>WAIT</c>), or has synced it too (<c>WAITAOF</c>). There is no consensus.
/// </summary>
internal sealed class RedisBroker(Durability wanted) : IBroker
{
    private const string Valkey = "valkey-server";
    private const string Stream = "bench";
    private const int WaitMilliseconds = 30_000;
    private readonly Servers _servers = new();
    private readonly int[] _ports = Servers.FreePorts(3);

    public string Name { get; private set; } = "Redis";

    public Servers Servers => _servers;

    public string PrimaryAddress => $"127.0.0.1:{_ports[0]}";

    /// <summary>Valkey's packages also install <c>redis-server</c> as a link to Valkey. That link does not count as Redis.</summary>
    public static bool IsInstalled(string program) =>
        Servers.Find(program) is { } path && (program == Valkey || File.ResolveLinkTarget(path, returnFinalTarget: true)?.Name != Valkey);

    public static async Task<IBroker> StartAsync(
        TemporaryFolder folder,
        string program,
        Durability wanted,
        CancellationToken cancellationToken,
        Dictionary<string, string>[]? environments = null
    )
    {
        var broker = new RedisBroker(wanted);
        foreach (var (i, port) in broker._ports.Index())
        {
            var options = $"--bind 127.0.0.1 --port {port} --logfile log --appendonly yes --appendfsync always";
            // Rewriting the append-only file frees nothing while the stream grows, so it is rewritten only at a purge.
            options += " --auto-aof-rewrite-percentage 0 --client-output-buffer-limit replica 0 0 0";
            options += port == broker._ports[0] ? " --repl-diskless-sync-delay 0" : $" --replicaof 127.0.0.1 {broker._ports[0]}";
            broker._servers.Start(
                program,
                ["--dir", Directory.CreateDirectory(folder.Take()).FullName, "--save", "", .. options.Split(' ')],
                environments?[i]
            );
        }

        return await broker._servers.ReadyAsync(
            async () =>
            {
                await using var first = (Publisher)await broker.ConnectAsync(0, cancellationToken);
                await first.PublishAsync(new byte[1]);
                await first.PurgeAsync();
                broker.Name = await broker.DescribeAsync();
                return broker;
            },
            cancellationToken
        );
    }

    /// <summary>Uses a primary that already runs. It must have a replica.</summary>
    public static async Task<IBroker> AttachAsync(string address, string system, Durability wanted)
    {
        var stream = RunningBroker.NewName();
        await using (var connection = await OpenAsync(address))
        {
            if ((await connection.GetDatabase().ExecuteAsync("ROLE")) is var role && ((string?)role[0] != "master" || role[2].Length == 0))
            {
                throw new InvalidDataException($"the server of {system} is no primary with a replica");
            }
        }

        return new RunningBroker(
            system,
            stream,
            async _ => new Publisher(await OpenAsync(address), stream, rewritten: [], wanted),
            async () =>
            {
                await using var connection = await OpenAsync(address);
                await connection.GetDatabase().KeyDeleteAsync(stream);
            }
        );
    }

    public async Task<IPublisher> ConnectAsync(int number, CancellationToken cancellationToken) =>
        new Publisher(await OpenAsync(PrimaryAddress), Stream, _ports, wanted);

    public ValueTask DisposeAsync()
    {
        _servers.Dispose();
        return ValueTask.CompletedTask;
    }

    private static Task<ConnectionMultiplexer> OpenAsync(string address) =>
        ConnectionMultiplexer.ConnectAsync($"{address},protocol=resp2,asyncTimeout={2 * WaitMilliseconds}");

    private static Task<ConnectionMultiplexer> AdministerAsync(int port) =>
        ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{port},allowAdmin=true");

    /// <summary>Asks the servers for their settings and their name.</summary>
    private async Task<string> DescribeAsync()
    {
        var durability = wanted;
        var info = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var port in _ports)
        {
            await using var admin = await AdministerAsync(port);
            var server = admin.GetServer("127.0.0.1", port);
            var settings = (await server.ConfigGetAsync("*append*")).ToDictionary(StringComparer.Ordinal);
            if (
                settings.GetValueOrDefault("appendonly") != "yes"
                || settings.GetValueOrDefault("appendfsync") != "always"
                || settings.GetValueOrDefault("no-appendfsync-on-rewrite") != "no"
            )
            {
                durability = Durability.Unchecked;
            }

            info = (await server.InfoAsync("server"))[0].DistinctBy(static line => line.Key).ToDictionary(StringComparer.Ordinal);
        }

        return info.TryGetValue("valkey_version", out var version)
            ? durability.Describe("Valkey", version)
            : durability.Describe("Redis", info["redis_version"]);
    }

    /// <summary>A purge rewrites the append-only files of the servers at the ports <c>rewritten</c>.</summary>
    private sealed class Publisher(ConnectionMultiplexer connection, string stream, int[] rewritten, Durability wanted) : IPublisher
    {
        private readonly IDatabase _database = connection.GetDatabase();
        private readonly Lock _gate = new();
        private Task _last = Task.CompletedTask;
        private bool _isSent = true;

        public Task PublishAsync(ReadOnlyMemory<byte> payload)
        {
            lock (_gate)
            {
                return Task.WhenAll(_database.StreamAddAsync(stream, "m", payload), ShareWaitAsync());
            }
        }

        public Task PublishBatchAsync(ReadOnlyMemory<byte>[] payloads)
        {
            var pipeline = _database.CreateBatch();
            var added = Array.ConvertAll<ReadOnlyMemory<byte>, Task>(payloads, payload => pipeline.StreamAddAsync(stream, "m", payload));
            lock (_gate)
            {
                pipeline.Execute();
                return Task.WhenAll([.. added, ShareWaitAsync()]);
            }
        }

        public async Task PurgeAsync()
        {
            await _database.KeyDeleteAsync(stream);
            await WaitAsync(replicas: Math.Max(1, rewritten.Length - 1));
            foreach (var port in rewritten)
            {
                await using var admin = await AdministerAsync(port);
                // Redis refuses this command while the previous rewrite is still running.
                await Servers.UntilAsync(() => admin.GetServer("127.0.0.1", port).ExecuteAsync("BGREWRITEAOF"), CancellationToken.None);
            }
        }

        public async Task<long> CountAsync() => await _database.StreamLengthAsync(stream);

        public ValueTask DisposeAsync() => connection.DisposeAsync();

        /// <summary>
        /// A WAIT command blocks its connection, and covers all earlier writes. So concurrent callers share one. The caller must hold
        /// <c>_gate</c>.
        /// </summary>
        private Task ShareWaitAsync()
        {
            if (_isSent)
            {
                _isSent = false;
                _last = WaitAfterAsync(_last);
            }

            return _last;
        }

        private async Task WaitAsync(int replicas)
        {
            var isConfirmed =
                wanted == Durability.Majority
                    ? await WaitForSyncsAsync(replicas)
                    : (int)await _database.ExecuteAsync("WAIT", replicas, WaitMilliseconds) >= replicas;
            if (!isConfirmed)
            {
                throw new TimeoutException("the replicas of Redis or Valkey have not confirmed a write");
            }
        }

        /// <summary>
        /// WAITAOF alone takes up to a second: a replica gets the write together with the request for its offsets, answers before its
        /// sync, and reports again only on its timer. After a WAIT, the replica has synced when WAITAOF asks.
        /// </summary>
        private async Task<bool> WaitForSyncsAsync(int replicas)
        {
            var pipeline = _database.CreateBatch();
            var received = pipeline.ExecuteAsync("WAIT", replicas, WaitMilliseconds);
            var synced = pipeline.ExecuteAsync("WAITAOF", 1, replicas, WaitMilliseconds);
            pipeline.Execute();
            await received;

            // Valkey 9.1.0 can leave a command behind a WAIT unread until more data arrives, which an idle client sends after a minute.
            await _database.PingAsync(CommandFlags.FireAndForget);
            return (int[]?)await synced is [1, var count] && count >= replicas;
        }

        private async Task WaitAfterAsync(Task before)
        {
            await before.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            Task confirmed;
            lock (_gate)
            {
                // Sent under the lock: a write between WAIT and WAITAOF would make WAITAOF wait for the replica's timer.
                _isSent = true;
                confirmed = WaitAsync(replicas: 1);
            }

            await confirmed;
        }
    }
}
