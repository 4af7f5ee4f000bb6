using Wetware.Client;
using Wetware.Host.Membership;
using Wetware.Host.Sessions;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Services.View;

/// <summary>Queries of the routing table.</summary>
internal sealed class ViewService(TableView table) : IService
{
    /// <summary>
    /// Readers that wait for their receivers at the same time. Each can keep a whole table in memory: 6 MB with 10,000 members.
    /// </summary>
    private const int SlowReadsMax = 32;

    private readonly SlowReads _slow = new(SlowReadsMax);

    public string Name => ServiceNames.View;

    public IServiceSession Open(SessionOpening session)
    {
        var view = session.Rights.Serve<Wire.View.Client>(
            new ViewServer(table, _slow, isReverse: false, session.Rights.Changed) { HasTextPeerIds = session.HasTextPeerIds }
        );
        return new Lent(wire => wire.SetView(view), view);
    }

    public ValueTask DisposeAsync() => default;
}
