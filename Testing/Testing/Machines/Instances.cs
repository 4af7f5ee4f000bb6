using Wetware.Host.Services.Machines.Runner;
using Wetware.Protocol.Machines;

namespace Wetware.Testing.Machines;

/// <summary>Tracks the instances of the state machine that a scenario creates, and disposes of them.</summary>
internal sealed class Instances : IDisposable
{
    private readonly List<IReplicatedMachine> _all = [];

    public MachineRegistration Track(MachineRegistration registration) =>
        registration with
        {
            Create = () =>
            {
                _all.Add(registration.Create());
                return _all[^1];
            },
        };

    /// <summary>Disposes of all instances. As on a real node, a failed disposal does not stop the state machine.</summary>
    public void Dispose() => _all.ForEach(static machine => MachineInstance.Dispose(machine));
}
