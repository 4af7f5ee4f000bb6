using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>The state machines that a running node has registered.</summary>
/// <param name="Machines">The machines.</param>
/// <param name="Time">The clock of the node.</param>
/// <param name="Logger">The logger of the node.</param>
internal sealed record MachineCatalog(IReadOnlyList<MachineRegistration> Machines, TimeProvider Time, ILogger Logger)
{
    /// <summary>The member that the node is.</summary>
    public NodeId Self { get; init; }

    public MachineRegistration? Find(MachineNames names) => Find(names.Current) ?? Find(names.Former);

    private MachineRegistration? Find(string? name) => Machines.FirstOrDefault(machine => machine.Name == name);
}
