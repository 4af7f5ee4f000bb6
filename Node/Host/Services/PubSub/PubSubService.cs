using System.Runtime.CompilerServices;
using Wetware.Client;
using Wetware.Core.Threading;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.PubSub;

/// <summary>Publishes to the topics of gossip, and subscribes to them.</summary>
/// <param name="topics">This node's subscriptions; owned.</param>
/// <param name="publishesPerSecondMax">The number of messages per second that one account can publish.</param>
/// <param name="clock">The clock for that rate.</param>
internal sealed class PubSubService(TopicHub topics, int publishesPerSecondMax, TimeProvider clock) : IService
{
    /// <summary>In a closed cluster, all sessions of an account share its life. In an open one, accounts cost nothing.</summary>
    private readonly ConditionalWeakTable<RightsLife, RateLimiter> _limiters = [];

    public string Name => ServiceNames.PubSub;

    public IServiceSession Open(SessionOpening session)
    {
        var limiter = _limiters.GetValue(session.Rights.Life, _ => new(publishesPerSecondMax, burst: publishesPerSecondMax, clock));
        var router = session.Rights.Serve<Router.Client>(new RouterServer(topics, limiter, session.Rights));
        return new Lent(wire => wire.SetPubSub(router), router);
    }

    public ValueTask DisposeAsync()
    {
        topics.Dispose();
        return default;
    }
}
