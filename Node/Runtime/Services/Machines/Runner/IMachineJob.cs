using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>Work that runs on the thread of an application's state machine, between two log entries.</summary>
internal interface IMachineJob
{
    /// <summary>Once the machine's liveness is this bad or worse, the job fails instead of waiting for its turn.</summary>
    MachineLiveness FailsAt => MachineLiveness.Hung;

    void Run(MachineCore core);

    /// <summary>Called when the machine has stopped, or is too far behind to run the job. It has no effect on a job that has run.</summary>
    void Fail(string reason);

    /// <summary>Called when the thread has finished the batch of work that contained this job, so that the job can be reused.</summary>
    void Release() { }
}
