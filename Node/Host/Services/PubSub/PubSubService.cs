using System.Runtime.CompilerServices;
using Wetware.Client;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.PubSub;

/// <summary>Publishes to the topics of gossip, and subscribes to them.</summary>
/// <param name="topics">This node's subscriptions; owned.</param>
/// <param name="publishesPerSecondMax">The number of messages per second that one account can publish.</param>
internal sealed class PubSubService(TopicHub topics, int publishesPerSecondMax) : IService
{
    /// <summary>In a closed cluster, all sessions of an account share its life. In an open one, accounts cost nothing.</summary>
    private readonly ConditionalWeakTable<RightsLife, Pace> _paces = [];

    public string Name => ServiceNames.PubSub;

    public IServiceSession Open(SessionOpening session)
    {
        var pace = _paces.GetValue(session.Rights.Life, _ => new Pace(publishesPerSecondMax));
        var router = session.Rights.Serve<Router.Client>(new RouterServer(topics, pace, session.Rights));
        return new Lent(wire => wire.SetPubSub(router), router);
    }

    public ValueTask DisposeAsync()
    {
        topics.Dispose();
        return default;
    }
}
