using Wetware.Client;
using Wetware.Client.Net;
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

    public void Dispose() => executor.Capability?.Dispose();
}
