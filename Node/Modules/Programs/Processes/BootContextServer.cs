using System.Threading.RateLimiting;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Platform.Net;
using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// The bootstrap capability that a program gets through its socket. Owns the executor, the capability that starts programs.
/// </summary>
/// <param name="process">The program.</param>
/// <param name="session">The session that the program was started with.</param>
/// <param name="executor">Starts children of the program.</param>
/// <param name="hasExecutor">Whether the program's session includes the executor.</param>
/// <param name="leases">The executors on other nodes that the program has obtained. They are revoked when it ends.</param>
internal sealed class BootContextServer(
    GuestProcess process,
    HeldSession? session,
    Executor.Client executor,
    bool hasExecutor,
    ExecutorLeases leases
) : BootContext.IServer, IDisposable
{
    private readonly Lock _lock = new();
    private readonly Lazy<RateLimiter> _blobReads = new(static () => Permits.Of(1));
    private ProgramQueuesServer? _queues;
    private bool _hasEnded;

    /// <summary>
    /// Restricts a session's service for detached programs (those that outlive their starter) to the other services of that session.
    /// Otherwise, a program could gain rights by starting a detached one.
    /// </summary>
    public static async Task RestrictProgramsAsync(Session.Builder wire, CancellationToken stop)
    {
        var granted = SessionParts.Names(wire.AsReader());
        if (wire.AsReader().Programs is { Capability.IsNull: false } programs)
        {
            var request = programs.RestrictRequest();
            TextList.Write(request.Params.InitServices(granted.Count), granted);
            using var answer = request.Send(stop);
            try
            {
                wire.SetPrograms((await answer.ConfigureAwait(false)).Programs);
            }
            catch (WetwareException lost)
            {
                // Only the service for detached programs is broken. The other services of the session may still work.
                using var broken = Sessions.SessionRights.Refuse<ProgramService.Client>(lost);
                wire.SetPrograms(broken);
            }
        }
    }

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

    public async ValueTask SessionAsync(CallContext<BootContext.SessionParams.Reader, BootContext.SessionResults.Builder> call)
    {
        var wire = call.Results.InitSession();
        if (session is not null)
        {
            var granted = SessionParts.Names(session.Wire).Concat(hasExecutor ? [ServiceNames.Processes] : []).ToHashSet();
            using var root = LeasedAnchorServer.Wrap(session.Wire.Anchor, leases, granted.Contains);
            session.WriteTo(wire);
            wire.SetExecutor(hasExecutor ? executor : default);
            wire.SetAnchor(root);
            await RestrictProgramsAsync(wire, call.Cancellation).ConfigureAwait(false);
        }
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

    public async ValueTask PutBlobAsync(CallContext<BootContext.PutBlobParams.Reader, BootContext.PutBlobResults.Builder> call)
    {
        using var blobs = new ProgramBlobs(session);
        var id = await blobs.PutAsync(call.Params.Content.ToArray(), (int)call.Params.Replicas, call.Cancellation).ConfigureAwait(false);
        call.Results.SetId(id.ToString());
    }

    public async ValueTask GetBlobAsync(CallContext<BootContext.GetBlobParams.Reader, BootContext.GetBlobResults.Builder> call)
    {
        // A program reads one blob at a time, because each small call can make the node hold a large blob.
        using var permit = await _blobReads.Value.AcquireAsync(1, call.Cancellation).ConfigureAwait(false);
        using var blobs = new ProgramBlobs(session);
        var content = await blobs.GetAsync(PeerText.Read(call.Params.Id), call.Cancellation).ConfigureAwait(false);
        call.Results.SetContent(content.Span);
    }

    /// <summary>
    /// Called when the program has ended. Its leased messages return to their queues, even if it has passed its capabilities on.
    /// </summary>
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
