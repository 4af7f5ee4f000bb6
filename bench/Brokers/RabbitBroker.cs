using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;
using Wetware.Bench.Start;

namespace Wetware.Bench.Brokers;

/// <summary>Three servers of RabbitMQ with a quorum queue, without TLS. AMQP cannot ask them whether they sync.</summary>
internal sealed class RabbitBroker : IBroker
{
    public const string Queue = "bench";

    private const int Nodes = 3;
    private const string DebianFolder = "/usr/lib/rabbitmq/lib";
    private readonly Servers _servers = new();
    private readonly List<string> _folders = [];
    private readonly int[] _ports = Servers.FreePorts((2 * Nodes) + 1);

    private RabbitBroker(TemporaryFolder folder, int messageBytes, Dictionary<string, string>[]? environments)
    {
        var home = folder.Take();
        Directory.CreateDirectory(home);
        string[] names = [.. _ports.Take(Nodes).Select(static port => $"bench{port}@localhost")];
        var config = Path.Combine(home, "rabbitmq.conf");
        File.WriteAllLines(
            config,
            [
                "cluster_formation.peer_discovery_backend = classic_config",
                // RabbitMQ's guide to quorum queues recommends this for messages below 8 KiB.
                messageBytes < 8 << 10
                    ? "raft.segment_max_entries = 32768"
                    : "",
                .. names.Select((name, i) => $"cluster_formation.classic_config.nodes.{i + 1} = {name}"),
            ]
        );
        File.WriteAllText(Path.Combine(home, "plugins"), "[].");

        WriteCookie(Path.Combine(home, ".erlang.cookie"));

        // Erlang would start a port mapper that listens on all addresses and outlives the benchmark.
        var mapper = _ports[^1].ToString(CultureInfo.InvariantCulture);
        _servers.Start("epmd", ["-address", "127.0.0.1", "-port", mapper]);
        for (var i = 0; i < Nodes; i++)
        {
            var data = folder.Take();
            _folders.Add(data);
            var environment = new Dictionary<string, string>(environments?[i] ?? [], StringComparer.Ordinal)
            {
                ["HOME"] = home,
                ["ERL_EPMD_ADDRESS"] = "127.0.0.1",
                ["ERL_EPMD_PORT"] = mapper,
                ["RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS"] = "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}",
                ["RABBITMQ_SCHEDULER_BIND_TYPE"] = "u",
                ["RABBITMQ_ALLOW_INPUT"] = "1",
                ["RABBITMQ_NODENAME"] = names[i],
                ["RABBITMQ_NODE_IP_ADDRESS"] = "127.0.0.1",
                ["RABBITMQ_NODE_PORT"] = _ports[i].ToString(CultureInfo.InvariantCulture),
                ["RABBITMQ_DIST_PORT"] = _ports[Nodes + i].ToString(CultureInfo.InvariantCulture),
                ["RABBITMQ_MNESIA_BASE"] = data,
                ["RABBITMQ_LOG_BASE"] = data,
                ["RABBITMQ_CONFIG_FILE"] = config,
                ["RABBITMQ_ENABLED_PLUGINS_FILE"] = Path.Combine(home, "plugins"),
            };
            _servers.Start(Program!, [], environment);
        }
    }

    /// <summary>
    /// The path of <c>rabbitmq-server</c>; null if it is not installed. Debian's wrapper script would switch to another user, so the
    /// program behind that script is used instead.
    /// </summary>
    public static string? Program =>
        Servers.Find("rabbitmq-server") is { } found and not ("/usr/sbin/rabbitmq-server" or "/sbin/rabbitmq-server") ? found
        : Directory.Exists(DebianFolder) ? Directory.GetFiles(DebianFolder, "rabbitmq-server", SearchOption.AllDirectories)[0]
        : null;

    public string Name { get; private set; } = "RabbitMQ";

    public Servers Servers => _servers;

    /// <summary>The address of the server on which the queue was declared, and which therefore leads it.</summary>
    public string LeaderAddress => $"amqp://127.0.0.1:{_ports[0]}";

    public static async Task<IBroker> StartAsync(
        TemporaryFolder folder,
        int messageBytes,
        CancellationToken cancellationToken,
        Dictionary<string, string>[]? environments = null
    )
    {
        var broker = new RabbitBroker(folder, messageBytes, environments);
        try
        {
            // A queue gets replicas only on servers that have joined when it is declared. So wait until every server sees an exchange that
            // was declared on the first server.
            for (var i = 0; i < Nodes; i++)
            {
                await broker._servers.ReadyAsync(() => broker.MeetAsync(i, cancellationToken), cancellationToken);
            }

            await using var publisher = await broker.ConnectAsync(0, cancellationToken);
            await publisher.PublishAsync(new byte[1]);
            await broker._servers.ReadyAsync(
                () =>
                    broker._folders.TrueForAll(HasReplica)
                        ? Task.FromResult(true)
                        : throw new InvalidDataException("the queue of RabbitMQ is not on all servers"),
                cancellationToken
            );
            await publisher.PurgeAsync();
            return broker;
        }
        catch
        {
            await broker.DisposeAsync();
            throw;
        }

        static bool HasReplica(string data) => Directory.EnumerateDirectories(data, "2F_*", SearchOption.AllDirectories).Any();
    }

    /// <summary>Uses a cluster that already runs, with a quorum queue of its own.</summary>
    public static IBroker Attach(string address, CancellationToken stop)
    {
        var (queue, factory) = (RunningBroker.NewName(), new ConnectionFactory { Uri = new(address) });
        return new RunningBroker(
            "RabbitMQ",
            queue,
            _ => ConnectAsync(factory, queue, stop),
            async () =>
            {
                await using var connection = await factory.CreateConnectionAsync(CancellationToken.None);
                await using var channel = await connection.CreateChannelAsync(cancellationToken: CancellationToken.None);
                await channel.QueueDeleteAsync(queue, cancellationToken: CancellationToken.None);
            }
        );
    }

    public Task<IPublisher> ConnectAsync(int number, CancellationToken cancellationToken) =>
        ConnectAsync(new ConnectionFactory { HostName = "127.0.0.1", Port = _ports[number % Nodes] }, Queue, cancellationToken);

    private static async Task<IPublisher> ConnectAsync(ConnectionFactory factory, string queue, CancellationToken cancellationToken)
    {
        var connection = await factory.CreateConnectionAsync(cancellationToken);
        var options = new CreateChannelOptions(
            publisherConfirmationsEnabled: true,
            publisherConfirmationTrackingEnabled: true,
            outstandingPublisherConfirmationsRateLimiter: null
        );
        var channel = await connection.CreateChannelAsync(options, cancellationToken);
        await channel.QueueDeclareAsync(
            queue,
            durable: true,
            exclusive: false,
            autoDelete: false,
            new Dictionary<string, object?>(StringComparer.Ordinal)
            {
                ["x-queue-type"] = "quorum",
                ["x-quorum-initial-group-size"] = Nodes,
            },
            cancellationToken: cancellationToken
        );
        return new Publisher(connection, channel, queue);
    }

    public ValueTask DisposeAsync()
    {
        _servers.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Servers that start together would race to create this file, and one could read it empty.</summary>
    private static void WriteCookie(string path)
    {
        File.WriteAllText(path, RandomNumberGenerator.GetHexString(32));
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead);
        }
    }

    private async Task<bool> MeetAsync(int server, CancellationToken stop)
    {
        await using var connection = await new ConnectionFactory { HostName = "127.0.0.1", Port = _ports[server] }.CreateConnectionAsync(
            stop
        );
        Name = Durability.Unchecked.Describe("RabbitMQ", Encoding.UTF8.GetString((byte[])connection.ServerProperties!["version"]!));
        await using var channel = await connection.CreateChannelAsync(cancellationToken: stop);
        await channel.ExchangeDeclareAsync(
            "met",
            ExchangeType.Direct,
            durable: true,
            autoDelete: false,
            passive: server > 0,
            cancellationToken: stop
        );
        return true;
    }

    private sealed class Publisher(IConnection connection, IChannel channel, string queue) : IPublisher, IConsumer
    {
        private static readonly BasicProperties s_persistent = new() { Persistent = true };

        public async Task PublishAsync(ReadOnlyMemory<byte> payload) =>
            await channel.BasicPublishAsync("", queue, mandatory: false, s_persistent, payload);

        public Task PurgeAsync() => channel.QueuePurgeAsync(queue);

        // RabbitMQ does not confirm acks, so an ack counts as soon as it is sent.
        public async Task ConsumeAsync(Action acked, CancellationToken stop)
        {
            var consumer = new AsyncEventingBasicConsumer(channel);
            consumer.ReceivedAsync += async (_, message) =>
            {
                await channel.BasicAckAsync(message.DeliveryTag, multiple: false, stop);
                acked();
            };
            await channel.BasicQosAsync(0, IConsumer.Prefetch, global: false, stop);
            await channel.BasicConsumeAsync(queue, autoAck: false, consumer, stop);
        }

        public async Task<long> CountAsync() => await channel.MessageCountAsync(queue);

        public async ValueTask DisposeAsync()
        {
            await channel.DisposeAsync();
            await connection.DisposeAsync();
        }
    }
}
