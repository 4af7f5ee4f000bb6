using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Processes;

/// <summary>Lets a client wait for a running program, or kill it.</summary>
internal sealed class ProcessServer(ProcessTable table, GuestProcess process) : Process.IServer
{
    public async ValueTask WaitAsync(CallContext<Process.WaitParams.Reader, Process.WaitResults.Builder> call)
    {
        var end = await process.Completion.WaitAsync(call.Cancellation).ConfigureAwait(false);
        call.Results.ExitCode = end.ExitCode;
        call.Results.Ending = end.Ending;
        call.Results.SetReason(end.Reason);
        call.Results.SetResults(end.Results);
    }

    public ValueTask KillAsync(CallContext<Process.KillParams.Reader, Process.KillResults.Builder> call)
    {
        table.Kill(process);
        return ValueTask.CompletedTask;
    }
}
