using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// A program's capability to read an anchor (a named slot in a node's memory). A session that the program finds there contains only the
/// services that the program was granted. The session's executor, which starts programs, is leased to the program, and so ends with it.
/// Owns the loader.
/// </summary>
internal sealed class LeasedLoaderServer(Anchor.Loader.Client loader, ExecutorLeases leases, Func<string, bool> isGranted)
    : Anchor.Loader.IServer,
        IDisposable
{
    public async ValueTask LoadAsync(CallContext<Anchor.Loader.LoadParams.Reader, Anchor.Loader.LoadResults.Builder> call)
    {
        using var answer = loader.Load(call.Cancellation);
        var results = await answer.ConfigureAwait(false);
        if (results.Value.Which == Anchor.Value.Which.Session)
        {
            using var session = HeldSession.From(results.Value.Session);
            var found = session.Wire;
            using var executor =
                found.Executor.Capability.IsNull || !isGranted(ServiceNames.Processes)
                    ? found.Executor.AddRef()
                    : await leases.LeaseAsync(found.Executor, call.Cancellation).ConfigureAwait(false);
            using var root = LeasedAnchorServer.Wrap(found.Anchor, leases, isGranted);
            var wire = call.Results.InitValue().InitSession();
            session.WriteTo(wire);
            wire.SetExecutor(executor);
            wire.SetAnchor(root);
            SessionParts.Keep(wire, isGranted);
            await BootContextServer.RestrictProgramsAsync(wire, call.Cancellation).ConfigureAwait(false);
        }
        else
        {
            call.Results.SetValue(results.Value);
        }

        call.Results.Version = results.Version;
    }

    public void Dispose() => loader.Dispose();
}
