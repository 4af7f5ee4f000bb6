using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Wetware.Client;
using Wetware.Core.Threading;
using Wetware.Host.Modules;
using Wetware.Host.Services.Anchors;
using Wetware.Host.Services.Channels;
using Wetware.Host.Services.PubSub;
using Wetware.Host.Services.Registry;
using Wetware.Host.Sessions;

namespace Wetware.Host.Services;

/// <summary>
/// The services that live only in a node's memory: anchors (named slots for data or a capability), channels, pub/sub topics and the service
/// registry. Each costs nothing until it is used.
/// </summary>
internal sealed class EphemeralServices : ModuleInstance
{
    private readonly int _publishesPerSecond;
    private readonly ModuleContext _node;
    private readonly Lazy<TopicHub> _topics;

    public EphemeralServices(int publishesPerSecond, ModuleContext node)
    {
        _publishesPerSecond = publishesPerSecond;
        _node = node;
        _topics = new(() => new(node.BroadcastAsync, node.Options.Budget.Topics));
        node.OnBroadcast(message => _topics.Value.Deliver(message));
    }

    public override string Name => "ephemeral services";

    public override IEnumerable<Counter<long>> RareCounters => [PubSub.Metrics.MessagesLost];

    public override IEnumerable<ISessionService> CreateServices() =>
        [
            LazyService.Of(ServiceNames.PubSub, static () => new ConditionalWeakTable<RightsLife, TokenBucketLimiter>(), NewRouterServer),
            LazyService.Of(
                ServiceNames.Channels,
                () => new ChannelHub(_node.Options.Budget.Channels),
                static (hub, session) => new ChannelsServer(hub, session.Account)
            ),
            LazyService.Of(
                ServiceNames.Registry,
                () => new ProviderHub(_node.Time),
                (hub, session) => new RegistryServer(hub, _node.Hosts, session.Rights, _node.Time)
            ),
            new AnchorsService(_node.Hosts, _node.Options.Budget),
        ];

    /// <summary>
    /// Creates the topic service of a session. In a closed cluster (one that admits only known keys), all sessions of an account share one
    /// rate limit. In an open cluster that would be pointless, because anyone can create accounts.
    /// </summary>
    private RouterServer NewRouterServer(ConditionalWeakTable<RightsLife, TokenBucketLimiter> limiters, SessionContext session)
    {
        var limiter = limiters.GetValue(session.Rights.Life, _ => new(_publishesPerSecond, burst: _publishesPerSecond, _node.Time));
        return new(_topics.Value, limiter, session.Rights);
    }
}
