using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Blobs;

/// <summary>Content by its id. Owns the keeper.</summary>
internal sealed class BlobsService(BlockFolder folder, BlockExchange exchange, PinKeeper keeper) : IService
{
    private readonly FairSemaphore<PeerId> _pinCalls = new(Limits.PinCallsMax, holdersPerKey: 1);

    public string Name => ServiceNames.Blobs;

    public IServiceSession Open(SessionOpening session)
    {
        var served = session.Rights.Serve<BlobStore.Client>(new BlobsServer(folder, exchange, keeper, _pinCalls, session.Rights));
        return new Lent(wire => wire.SetBlobs(served), served);
    }

    public ValueTask DisposeAsync() => keeper.DisposeAsync();
}
