using Wetware.Core;
using Wetware.Host.Membership;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Control.Members;

/// <summary>Receives membership frames over a connection.</summary>
internal sealed class GossipServer(GossipLoop loop, PeerId peer) : Gossip.IServer
{
    public ValueTask DeliverAsync(CallContext<Gossip.DeliverParams.Reader, StreamResult.Builder> call)
    {
        loop.Deliver(peer, call.Params.Frame.Span);
        return ValueTask.CompletedTask;
    }
}
