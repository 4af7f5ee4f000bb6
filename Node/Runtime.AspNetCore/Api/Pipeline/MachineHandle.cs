using Wetware.Client;

namespace Wetware.AspNetCore.Api.Pipeline;

/// <summary>The client of a state machine, with the pool of unused session and sequence numbers for its idempotent commands.</summary>
internal sealed class MachineHandle(RemoteMachine machine)
{
    public RemoteMachine Machine { get; } = machine;

    public CommandPlaces Places { get; } = new(machine.OpenSessionAsync);
}
