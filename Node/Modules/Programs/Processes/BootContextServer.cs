using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Processes;

/// <summary>The environment that a program gets through its socket. Owns the executor.</summary>
/// <param name="process">The program.</param>
/// <param name="session">The session that the program was started with.</param>
/// <param name="executor">Starts children of the program.</param>
/// <param name="hasExecutor">Whether the program's session includes the executor.</param>
/// <param name="leases">The executors that the program leases on other nodes.</param>
internal sealed class BootContextServer(
    GuestProcess process,
    HeldSession? session,
    Executor.Client executor,
    bool hasExecutor,
    ExecutorLeases leases
) : BootContext.IServer, IDisposable
{
    private readonly Lock _lock = new();
    private ProgramQueuesServer? _queues;
    private bool _hasEnded;

    public ValueTask PidAsync(CallContext<BootContext.PidParams.Reader, BootContext.PidResults.Builder> call)
    {
        call.Results.Pid = process.Pid;
        call.Results.Node = process.Server.Value;
        return ValueTask.CompletedTask;
    }

    public ValueTask CidAsync(CallContext<BootContext.CidParams.Reader, BootContext.CidResults.Builder> call)
    {
        call.Results.SetCid(process.Cid.Span);
        return ValueTask.CompletedTask;
    }

    public ValueTask ArgsAsync(CallContext<BootContext.ArgsParams.Reader, BootContext.ArgsResults.Builder> call)
    {
        TextList.Write(call.Results.InitArgs(process.Arguments.Count), process.Arguments);
        return ValueTask.CompletedTask;
    }

    public ValueTask SessionAsync(CallContext<BootContext.SessionParams.Reader, BootContext.SessionResults.Builder> call)
    {
        var wire = call.Results.InitSession();
        if (session is not null)
        {
            var granted = SessionParts.Names(session.Wire).Concat(hasExecutor ? [ServiceNames.Processes] : []).ToHashSet();
            using var root = LeasedAnchorServer.Wrap(session.Wire.Anchor, leases, granted.Contains);
            session.WriteTo(wire);
            wire.SetExecutor(hasExecutor ? executor : default);
            wire.SetAnchor(root);
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask QueuesAsync(CallContext<BootContext.QueuesParams.Reader, BootContext.QueuesResults.Builder> call)
    {
        lock (_lock)
        {
            if (_hasEnded || session is null || session.Wire.Queue.Capability.IsNull)
            {
                throw new WetwareException(FailureReason.Denied, "'queues' is not granted to this program; start it with --grant queues");
            }

            using var queues = ProgramQueues.Client.Serve(_queues ??= new ProgramQueuesServer(session));
            call.Results.SetQueues(queues);
        }

        return ValueTask.CompletedTask;
    }

    /// <summary>The program has ended. Its messages return to their queues, even if it has passed its capabilities on.</summary>
    public void End()
    {
        lock (_lock)
        {
            _hasEnded = true;
        }

        _ = _queues?.EndAsync();
    }

    public void Dispose() => executor.Capability?.Dispose();
}
