using Wetware.Client;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Names;

/// <summary>The global registry of processes. Owns the keeper.</summary>
internal sealed class NamesService(NameBook book, NameKeeper keeper) : IService
{
    public string Name => ServiceNames.Names;

    public IServiceSession Open(SessionOpening session)
    {
        var served = session.Rights.Serve<ProcessNames.Client>(new NamesServer(book, keeper, session.Rights));
        return new Lent(wire => wire.SetNames(served), served);
    }

    public ValueTask DisposeAsync() => keeper.DisposeAsync();
}
