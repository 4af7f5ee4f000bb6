using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Wetware.Bench.Start;

namespace Wetware.Bench.Brokers;

/// <summary>Three servers of etcd with default options, without TLS. A message is a new key.</summary>
internal sealed class EtcdBroker : IBroker
{
    private const int Nodes = 3;
    private readonly Servers _servers = new();
    private readonly int[] _ports = Servers.FreePorts(2 * Nodes);
    private int _leader;

    private EtcdBroker(TemporaryFolder folder, string version)
    {
        Name = $"etcd {version}";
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
                ]
            );
        }
    }

    public string Name { get; }

    public IReadOnlyList<string> Urls => [.. Enumerable.Range(0, Nodes).Select(Url)];

    public bool HasKeys => true;

    public TimeSpan Processor => _servers.Processor;

    public static async Task<IBroker> StartAsync(TemporaryFolder folder, CancellationToken cancellationToken)
    {
        var broker = new EtcdBroker(folder, await Servers.VersionAsync("etcd", cancellationToken));
        return await broker._servers.ReadyAsync(
            async () =>
            {
                await using var publisher = new Publisher(broker.Url(++broker._leader % Nodes), 0);
                return await publisher.IsLeaderAsync() ? broker : throw new InvalidDataException("etcd has no leader");
            },
            cancellationToken
        );
    }

    public Task<IPublisher> ConnectAsync(int number, CancellationToken cancellationToken) =>
        Task.FromResult<IPublisher>(new Publisher(Url((_leader + number) % Nodes), number));

    public ValueTask DisposeAsync()
    {
        _servers.Dispose();
        return ValueTask.CompletedTask;
    }

    private string Url(int port) => $"http://127.0.0.1:{_ports[port]}";

    private sealed class Publisher(string url, int number) : IPublisher, IKeyClient
    {
        private static readonly string s_run = Guid.NewGuid().ToString("N");
        private readonly EtcdClient _client = new(url, configureChannelOptions: options =>
            options.Credentials = ChannelCredentials.Insecure
        );
        private int _count;

        public Task PublishAsync(ReadOnlyMemory<byte> payload) =>
            PutAsync($"m/{s_run}/{number}/{GetHashCode()}/{Interlocked.Increment(ref _count)}", payload);

        public async Task<bool> IsLeaderAsync() =>
            await _client.StatusAsync(new StatusRequest()) is var status && status.Leader == status.Header.MemberId;

        public Task PutAsync(string key, ReadOnlyMemory<byte> value) =>
            _client.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = UnsafeByteOperations.UnsafeWrap(value) });

        public async Task<ReadOnlyMemory<byte>> GetAsync(string key) => (await _client.GetAsync(key)).Kvs[0].Value.Memory;

        public async Task<long?> CountAsync()
        {
            var all = new RangeRequest
            {
                Key = ByteString.CopyFromUtf8("m/"),
                RangeEnd = ByteString.CopyFromUtf8("m0"),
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
