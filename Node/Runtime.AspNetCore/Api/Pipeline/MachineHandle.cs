using Wetware.Client;

namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>A state machine with its free command places.</summary>
internal sealed class MachineHandle(RemoteMachine machine)
{
    public RemoteMachine Machine { get; } = machine;

    public CommandPlaces Places { get; } = new(machine.OpenSessionAsync);
}
