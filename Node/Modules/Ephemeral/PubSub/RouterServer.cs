using Wetware.Client;
using Wetware.Core.Threading;
using Wetware.Host.Membership;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.PubSub;

/// <summary>The topics of the cluster by name, for one session.</summary>
internal sealed class RouterServer(TopicHub hub, TokenBucketLimiter limiter, SessionRights rights) : Router.IServer
{
    public ValueTask JoinAsync(CallContext<Router.JoinParams.Reader, Router.JoinResults.Builder> call)
    {
        var name = PeerText.Read(call.Params.Name);
        TopicName.Check(name);
        GrantText.RequireFree(name, "topic");
        if (!rights.Allows(ServiceNames.PubSub, GrantText.Publish, name))
        {
            rights.Require(ServiceNames.PubSub, GrantText.Subscribe, name);
        }

        using var topic = rights.Serve<Topic.Client>(new TopicServer(hub, limiter, name, rights));
        call.Results.SetTopic(topic);
        return ValueTask.CompletedTask;
    }
}
