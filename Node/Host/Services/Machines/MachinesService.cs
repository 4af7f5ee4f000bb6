using Wetware.Client;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Access;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Machines;

/// <summary>The replicated state machines of applications.</summary>
internal sealed class MachinesService(IGroupQueues groups, MachineLocator locator, CommandAdmission admission) : IService
{
    public string Name => ServiceNames.Machines;

    public IServiceSession Open(SessionOpening session)
    {
        var served = session.Rights.Serve<MachineService.Client>(new MachineServer(groups, locator, admission, session.Rights));
        return new Lent(wire => wire.SetMachines(served), served);
    }

    public ValueTask DisposeAsync() => default;
}
