using Wetware.Host.Services.Machines.Runner;
using Wetware.Protocol.Machines;

namespace Wetware.Testing.Machines;

/// <summary>Disposes of the instances that a scenario has created.</summary>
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

    /// <summary>As on a node, a failed disposal does not stop the machine.</summary>
    public void Dispose() => _all.ForEach(static machine => MachineInstance.Dispose(machine));
}
