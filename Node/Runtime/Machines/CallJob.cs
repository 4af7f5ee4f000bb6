using Wetware.Core;
using Wetware.Queue.Applications;

namespace Wetware.Host.Machines;

/// <summary>A function for the thread of a machine, such as a query.</summary>
internal sealed class CallJob<T>(Func<MachineCore, T> call)
    : TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously),
        IMachineJob
{
    private volatile bool _hasStarted;

    public bool HasStarted => _hasStarted;

    public MachineLiveness FailsAt { get; init; } = MachineLiveness.Hung;

    public void Run(MachineCore core)
    {
        if (!Task.IsCompleted)
        {
            _hasStarted = true;
            TrySetResult(call(core));
        }
    }

    public void Fail(string reason)
    {
        // Its caller may have given up.
        TrySetException(new WetwareException(FailureReason.Unavailable, reason));
        _ = Task.Exception;
    }
}
