using Wetware.Bench.Start;

namespace Wetware.Bench.Brokers;

/// <summary>A system that the benchmarks can start. <c>Name</c> selects it on the command line.</summary>
internal sealed record BrokerKind(string Name, bool IsInstalled, Features Features, BrokerKind.Starter StartAsync)
{
    /// <summary>Starts three servers without data, configured for messages of <c>messageBytes</c> bytes.</summary>
    public delegate Task<IBroker> Starter(TemporaryFolder folder, int messageBytes, CancellationToken stop);

    /// <summary>The other systems. The first installed one is the rival of <c>bench quick</c>.</summary>
    public static IReadOnlyList<BrokerKind> Rivals { get; } =
    [
        Redis("redis", Durability.Primary),
        Redis("valkey", Durability.Majority),
        new("rabbitmq", RabbitBroker.Program is not null, Features.Leases, static (folder, bytes, stop) =>
            RabbitBroker.StartAsync(folder, bytes, stop)
        ),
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

    /// <summary>This system as servers that already run at an address. Null if that is not supported.</summary>
    public BrokerKind? At(string address)
    {
        Func<CancellationToken, Task<IBroker>>? attach = Name switch
        {
            "ww" => stop => Task.FromResult(WwBroker.Attach(address, stop)),
            "redis" => _ => RedisBroker.AttachAsync(address, "Redis", Durability.Primary),
            "valkey" => _ => RedisBroker.AttachAsync(address, "Valkey", Durability.Majority),
            "rabbitmq" => stop => Task.FromResult(RabbitBroker.Attach(address, stop)),
            "etcd" => _ => Task.FromResult(EtcdBroker.Attach(address)),
            "nats" => stop => NatsBroker.AttachAsync(address, stop),
            _ => null,
        };
        return attach is null ? null : new(Name, IsInstalled: true, Features & ~Features.Failover, (_, _, stop) => attach(stop));
    }

    private static BrokerKind Redis(string name, Durability wanted) =>
        new(name, RedisBroker.IsInstalled($"{name}-server"), Features.None, (folder, _, stop) =>
            RedisBroker.StartAsync(folder, $"{name}-server", wanted, stop)
        );

    private static BrokerKind Nats(string name, bool wantsSync) =>
        new(name, Servers.IsInstalled("nats-server"), Features.None, (folder, _, stop) => NatsBroker.StartAsync(folder, wantsSync, stop));
}
