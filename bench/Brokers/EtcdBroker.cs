using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Wetware.Bench.Start;

namespace Wetware.Bench.Brokers;

/// <summary>
/// Three servers of etcd without TLS, with a storage quota that even long rounds do not reach. Each published message is stored as a new
/// key.
/// </summary>
internal sealed class EtcdBroker : IBroker
{
    private const int Nodes = 3;
    private readonly Servers _servers = new();
    private readonly int[] _ports = Servers.FreePorts(2 * Nodes);
    private readonly Messages _messages = new("m/", isCompacted: true);
    private int _leader;

    private EtcdBroker(TemporaryFolder folder)
    {
        var peers = string.Join(',', Enumerable.Range(0, Nodes).Select(i => $"n{i}={Url(Nodes + i)}"));
        for (var i = 0; i < Nodes; i++)
        {
            _servers.Start(
                "etcd",
                [
                    $"--name=n{i}",
                    $"--data-dir={folder.Take()}",
                    $"--listen-client-urls={Url(i)}",
                    $"--advertise-client-urls={Url(i)}",
                    $"--listen-peer-urls={Url(Nodes + i)}",
                    $"--initial-advertise-peer-urls={Url(Nodes + i)}",
                    $"--initial-cluster={peers}",
                    "--log-level=error",
                    $"--quota-backend-bytes={8L << 30}",
                ]
            );
        }
    }

    public string Name { get; private set; } = "etcd";

    public IReadOnlyList<string> Urls => [.. Enumerable.Range(0, Nodes).Select(Url)];

    public Servers Servers => _servers;

    public static async Task<IBroker> StartAsync(TemporaryFolder folder, CancellationToken cancellationToken)
    {
        var version = await Servers.VersionAsync("etcd", cancellationToken);
        var broker = new EtcdBroker(folder);
        await broker.FindLeaderAsync(cancellationToken);
        var durability = await broker._servers.ReadyAsync(() => broker.ProbeAsync(cancellationToken), cancellationToken);
        broker.Name = durability.Describe("etcd", version);
        return broker;
    }

    public Task<Child> FindLeaderAsync(CancellationToken stop) =>
        _servers.ReadyAsync(
            async () =>
            {
                _leader = (_leader + 1) % Nodes;
                await using var publisher = new Publisher(_messages, Url(_leader));
                return await publisher.IsLeaderAsync() ? _servers.All[_leader] : throw new InvalidDataException("etcd has no leader");
            },
            stop
        );

    public Task<IPublisher> ConnectAsync(int number, CancellationToken cancellationToken) =>
        Task.FromResult<IPublisher>(new Publisher(_messages, Url((_leader + number) % Nodes)));

    /// <summary>The key of a new message. Keys ascend, as the positions in a queue do.</summary>
    public string NextKey() => _messages.NextKey();

    /// <summary>Uses a cluster that already runs, with keys of its own. It never compacts, which would drop the history of other keys.</summary>
    public static IBroker Attach(string address)
    {
        var prefix = RunningBroker.NewName();
        var messages = new Messages($"{prefix}/m/", isCompacted: false);
        return new RunningBroker(
            "etcd",
            prefix,
            _ => Task.FromResult<IPublisher>(new Publisher(messages, address)),
            async () =>
            {
                await using var publisher = new Publisher(messages, address);
                await publisher.PurgeAsync();
                await publisher.DeleteAsync($"{prefix}/");
            }
        );
    }

    public ValueTask DisposeAsync()
    {
        _servers.Dispose();
        return ValueTask.CompletedTask;
    }

    private static PutRequest NewPut(string key, ReadOnlyMemory<byte> value) =>
        new() { Key = ByteString.CopyFromUtf8(key), Value = UnsafeByteOperations.UnsafeWrap(value) };

    private string Url(int port) => $"http://127.0.0.1:{_ports[port]}";

    /// <summary>
    /// Checks that etcd syncs each write on a majority. Sequential writes cannot share a sync, so each write must raise the servers' total
    /// sync count by at least two.
    /// </summary>
    private async Task<Durability> ProbeAsync(CancellationToken stop)
    {
        const int Writes = 16;
        await using var publisher = new Publisher(_messages, Url(_leader));
        var before = await CountSyncsAsync(stop);
        for (var i = 0; i < Writes; i++)
        {
            await publisher.PublishAsync(new byte[1]);
        }

        var syncs = await CountSyncsAsync(stop) - before;
        await publisher.PurgeAsync();
        return syncs >= 2 * Writes ? Durability.Majority : Durability.Unchecked;
    }

    private async Task<double> CountSyncsAsync(CancellationToken stop) =>
        (await Servers.ReadPagesAsync(_ports[..Nodes], "/metrics", stop))
            .SelectMany(static page => page.Split('\n'))
            .Where(static line => line.StartsWith("etcd_disk_wal_fsync_duration_seconds_count ", StringComparison.Ordinal))
            .Sum(static line => double.Parse(line.Split(' ')[1]));

    /// <summary>The keys that stand for the messages of a queue.</summary>
    private sealed class Messages(string prefix, bool isCompacted)
    {
        private long _published;

        public string Prefix => prefix;

        public bool IsCompacted => isCompacted;

        public long Published => Volatile.Read(ref _published);

        public long Purged { get; set; }

        public string Key(long number) => $"{prefix}{number:d12}";

        public string NextKey() => Key(Interlocked.Increment(ref _published));
    }

    private sealed class Publisher(Messages messages, string url) : IPublisher, IKeyClient
    {
        /// <summary>The maximum number of keys in one delete request, so that the request ends within its timeout.</summary>
        private const int PurgeKeysMax = 10_000;

        private readonly EtcdClient _client = new(url, configureChannelOptions: options =>
            options.Credentials = ChannelCredentials.Insecure
        );

        public Task PublishAsync(ReadOnlyMemory<byte> payload) => PutAsync(messages.NextKey(), payload);

        public Task PublishBatchAsync(ReadOnlyMemory<byte>[] payloads)
        {
            var transaction = new TxnRequest();
            transaction.Success.AddRange(payloads.Select(payload => new RequestOp { RequestPut = NewPut(messages.NextKey(), payload) }));
            return _client.TransactionAsync(transaction);
        }

        public async Task<bool> IsLeaderAsync() =>
            await _client.StatusAsync(new StatusRequest()) is var status && status.Leader == status.Header.MemberId;

        public Task PutAsync(string key, ReadOnlyMemory<byte> value) => _client.PutAsync(NewPut(key, value));

        public async Task<ReadOnlyMemory<byte>> GetAsync(string key) => (await _client.GetAsync(key)).Kvs[0].Value.Memory;

        public async Task PurgeAsync()
        {
            long? revision = null;
            while (messages.Purged < messages.Published)
            {
                messages.Purged = Math.Min(messages.Published, messages.Purged + PurgeKeysMax);
                var range = new DeleteRangeRequest
                {
                    Key = ByteString.CopyFromUtf8(messages.Key(0)),
                    RangeEnd = ByteString.CopyFromUtf8(messages.Key(messages.Purged + 1)),
                };
                revision = (await _client.DeleteAsync(range)).Header.Revision;
            }

            if (revision is not null && messages.IsCompacted)
            {
                await _client.CompactAsync(new CompactionRequest { Revision = revision.Value, Physical = true });
            }
        }

        public Task<long> CountAsync() => CountKeysAsync(messages.Prefix);

        public async Task DeleteAsync(string prefix) => await _client.DeleteRangeAsync(prefix);

        public async Task<long> CountKeysAsync(string prefix)
        {
            var all = new RangeRequest
            {
                Key = ByteString.CopyFromUtf8(prefix),
                RangeEnd = ByteString.CopyFromUtf8(prefix[..^1] + (char)(prefix[^1] + 1)),
                CountOnly = true,
            };
            return (await _client.GetAsync(all)).Count;
        }

        public ValueTask DisposeAsync()
        {
            _client.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
