using Wetware.Bench.Start;

namespace Wetware.Bench.Brokers;

/// <summary>A system that the benchmarks can start. Its name is that of the command line.</summary>
internal sealed record BrokerKind(string Name, bool IsInstalled, Features Features, BrokerKind.Starter StartAsync)
{
    /// <summary>Starts three servers without data, configured for messages of a size.</summary>
    public delegate Task<IBroker> Starter(TemporaryFolder folder, int messageBytes, CancellationToken stop);

    /// <summary>The other systems. Those that always sync come first.</summary>
    public static IReadOnlyList<BrokerKind> Rivals { get; } =
    [
        new("redis", RedisBroker.HasRedis, Features.None, static (folder, _, stop) =>
            RedisBroker.StartAsync(folder, isValkey: false, stop)
        ),
        new("valkey", Servers.IsInstalled(RedisBroker.Valkey), Features.None, static (folder, _, stop) =>
            RedisBroker.StartAsync(folder, isValkey: true, stop)
        ),
        new("rabbitmq", RabbitBroker.Program is not null, Features.Leases, RabbitBroker.StartAsync),
        new("etcd", Servers.IsInstalled("etcd"), Features.Keys | Features.Failover, static (folder, _, stop) =>
            EtcdBroker.StartAsync(folder, stop)
        ),
        Nats("nats", wantsSync: true),
        Nats("nats-default", wantsSync: false),
    ];

    public static BrokerKind Of(WwBuild build, bool hasMetrics = false) =>
        new("ww", true, Features.Keys | Features.Leases | Features.Failover, async (folder, _, stop) =>
            await new WwBroker(folder, build) { HasHttp = hasMetrics }.StartAsync(stop)
        );

    private static BrokerKind Nats(string name, bool wantsSync) =>
        new(name, Servers.IsInstalled("nats-server"), Features.None, (folder, _, stop) => NatsBroker.StartAsync(folder, wantsSync, stop));
}
