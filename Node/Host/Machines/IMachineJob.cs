using Wetware.Queue.Applications;

namespace Wetware.Host.Machines;

/// <summary>Work for the thread of a machine, between two of its entries.</summary>
internal interface IMachineJob
{
    void Run(MachineCore core);

    /// <summary>Called when the machine has stopped. It has no effect on a job that has run.</summary>
    void Fail(string reason);
}
