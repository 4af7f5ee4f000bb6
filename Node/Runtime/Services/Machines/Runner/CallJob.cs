using Wetware.Core;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>A function that runs on the thread of an application's state machine.</summary>
internal sealed class CallJob<T>(Func<MachineCore, T> call)
    : TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously),
        IMachineJob
{
    public void Run(MachineCore core)
    {
        if (!Task.IsCompleted)
        {
            TrySetResult(call(core));
        }
    }

    public void Fail(string reason)
    {
        // The exception is marked as observed, because the caller may have stopped waiting.
        TrySetException(new WetwareException(FailureReason.Unavailable, reason));
        _ = Task.Exception;
    }
}
