using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;
using Wetware.Fuzz.Processes;
using Wetware.Wolverine.Tests;
using Wolverine;
using Wolverine.Configuration;
using Wolverine.RabbitMQ;

namespace Wetware.WolverineServers.Tests;

/// <summary>A RabbitMQ server on loopback, and Wolverine's transport for it.</summary>
internal sealed class RabbitBroker : IBroker, IDisposable
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("ww-rabbit-");
    private readonly int _port = Ports.Take();
    private readonly List<Server> _servers = [];

    public async Task StartAsync()
    {
        var program = Server.Find("rabbitmq-server");
        var (home, mapper) = (_home.FullName, $"{Ports.Take()}");
        await File.WriteAllTextAsync(Path.Combine(home, "plugins"), "[].");

        // Erlang would start a port mapper that listens on all addresses and outlives the test.
        _servers.Add(new([Server.Find("epmd"), "-address", "127.0.0.1", "-port", mapper]));
        var environment = new Dictionary<string, string>
        {
            ["HOME"] = home,
            ["ERL_EPMD_ADDRESS"] = "127.0.0.1",
            ["ERL_EPMD_PORT"] = mapper,
            ["RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS"] = "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}",

            // Schedulers that spin for each other take minutes to boot on a busy host.
            ["ERL_FLAGS"] = "+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none",
            ["RABBITMQ_ALLOW_INPUT"] = "1",
            ["RABBITMQ_NODENAME"] = $"test{_port}@localhost",
            ["RABBITMQ_NODE_IP_ADDRESS"] = "127.0.0.1",
            ["RABBITMQ_NODE_PORT"] = $"{_port}",
            ["RABBITMQ_DIST_PORT"] = $"{Ports.Take()}",
            ["RABBITMQ_MNESIA_BASE"] = home,
            ["RABBITMQ_LOG_BASE"] = home,
            ["RABBITMQ_CONFIG_FILE"] = Path.Combine(home, "rabbitmq.conf"),
            ["RABBITMQ_ENABLED_PLUGINS_FILE"] = Path.Combine(home, "plugins"),
        };
        _servers.Add(new([program], environment));
        await _servers[^1].ReadyAsync(AnswersAsync);
    }

    public Uri Queue(string name) => new($"rabbitmq://queue/{name}");

    public Uri Topic(string name) => new($"rabbitmq://exchange/{name}");

    public void Use(WolverineOptions options) => options.UseRabbitMq(new Uri($"amqp://127.0.0.1:{_port}")).AutoProvision();

    public void Listen(WolverineOptions options, string queue, string? topic = null) =>
        options.ListenToRabbitQueue(queue, declared => _ = topic is null ? null : declared.BindExchange(topic));

    public void ListenBuffered(WolverineOptions options, string queue) => options.ListenToRabbitQueue(queue).BufferedInMemory();

    /// <remarks>This transport carries no group. So Wolverine takes it from the message, and keeps the order within the process.</remarks>
    public void ListenInGroups(WolverineOptions options, string queue)
    {
        options.MessagePartitioning.ByMessage<Note>(static note => note.Text[..1]);
        options.ListenToRabbitQueue(queue).ProcessInParallelWithNativeAcks().PartitionProcessingByGroupId(PartitionSlots.Seven);
    }

    public void Dispose()
    {
        _servers.ForEach(static server => server.Dispose());
        _home.Delete(recursive: true);
    }

    private async Task<bool> AnswersAsync()
    {
        try
        {
            await using var connection = await new ConnectionFactory { HostName = "127.0.0.1", Port = _port }.CreateConnectionAsync();
            return true;
        }
        catch (BrokerUnreachableException)
        {
            return false;
        }
    }
}
