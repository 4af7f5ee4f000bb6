using Wetware.Client;
using Wetware.Host.Budget;
using Wetware.Host.Sessions;

namespace Wetware.Host.Services.Channels;

/// <summary>Channels in the memory of the node.</summary>
internal sealed class ChannelsService(MemoryBudget budget) : IService
{
    private readonly ChannelHub _hub = new(budget.Channels);

    public string Name => ServiceNames.Channels;

    public IServiceSession Open(SessionOpening session)
    {
        var channels = session.Rights.Serve<Protocol.Wire.Channels.Client>(new ChannelsServer(_hub, session.Rights.Account));
        return new Lent(wire => wire.SetChannels(channels), channels);
    }

    public ValueTask DisposeAsync() => default;
}
