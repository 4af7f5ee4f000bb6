using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Modules;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// Serves the detached programs (those that the cluster keeps running) to one session. Grants name programs, such as
/// <c>detach.write=shop/*</c>.
/// </summary>
internal sealed class ProgramServer(ModuleContext node, Lazy<DetachedPrograms> programs, Delegator caller) : ProgramService.IServer
{
    private ProgramStore Store => programs.Value.Store;

    public async ValueTask PutAsync(CallContext<ProgramService.PutParams.Reader, ProgramService.PutResults.Builder> call)
    {
        using var permit = await caller.Rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        var wire = call.Params;
        var isStored = await programs
            .Value.Admin.PutAsync(
                caller,
                ProgramCodec.Read(wire.Spec),
                wire.Bytecode.ToArray(),
                wire.Revision,
                wire.Adopts,
                call.Cancellation
            )
            .ConfigureAwait(false);
        call.Results.IsStored = isStored;
    }

    public async ValueTask ListAsync(CallContext<ProgramService.ListParams.Reader, ProgramService.ListResults.Builder> call)
    {
        using var permit = await caller.Rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        var found = PeerText.Read(call.Params.Name) is { Length: > 0 } name
            ? [await GetAsync(name).ConfigureAwait(false)]
            : (await Store.ListAsync().ConfigureAwait(false)).FindAll(program =>
                caller.Controls(program) && caller.Rights.Allows(ServiceNames.Detach, GrantText.Read, program.Name)
            );
        var survey = await Store.SurveyAsync(node.RoutingTable).ConfigureAwait(false);
        var wire = call.Results.InitPrograms(found.Count);
        foreach (var (i, program) in found.Index())
        {
            ProgramCodec.Write(
                wire[i],
                new ProgramStatus(program.Spec, program.Owner, program.Revision, [.. survey.SlotsOf(program).Select(survey.Describe)])
            );
        }
    }

    public async ValueTask RemoveAsync(CallContext<ProgramService.RemoveParams.Reader, ProgramService.RemoveResults.Builder> call)
    {
        using var permit = await caller.Rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        var existed = await programs
            .Value.Admin.RemoveAsync(caller, PeerText.Read(call.Params.Name), call.Cancellation)
            .ConfigureAwait(false);
        call.Results.Existed = existed;
    }

    public async ValueTask OutputAsync(CallContext<ProgramService.OutputParams.Reader, ProgramService.OutputResults.Builder> call)
    {
        var program = await GetAsync(PeerText.Read(call.Params.Name)).ConfigureAwait(false);
        var peer = ProgramCodec.ReadPeer(call.Params.Node.Span);
        if (peer.IsNone || peer == node.Peer)
        {
            call.Results.SetOutput(programs.Value.Supervisor.OutputOf(program, (int)call.Params.Index));
            return;
        }

        try
        {
            var remote = await node.Hosts.ConnectAsync(peer).ConfigureAwait(false);
            using var answer = remote.Session.Wire.Programs.Output(program.Name, default, call.Params.Index, call.Cancellation);
            var results = await answer.ConfigureAwait(false);
            call.Results.SetOutput(results.Output.Span);
        }
        catch (WetwareException failure)
        {
            // The failure is wrapped, so that the client does not mistake it for the loss of its own connection.
            throw new WetwareException(
                FailureReason.NotFound,
                $"the output is on node {NodeName.Of(peer)}, which is down or does not answer",
                failure
            );
        }
    }

    public async ValueTask FoldersAsync(CallContext<ProgramService.FoldersParams.Reader, ProgramService.FoldersResults.Builder> call)
    {
        using var permit = await caller.Rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        var name = PeerText.Read(call.Params.Name);
        var program = await programs.Value.Admin.FindAsync(caller, name).ConfigureAwait(false) ?? throw ProgramClient.NotFound(name);
        var survey = await Store.SurveyAsync(node.RoutingTable).ConfigureAwait(false);
        var found = await programs.Value.Folders.FindAsync(program, survey, call.Cancellation).ConfigureAwait(false);
        FolderFinder.Write(call.Results.InitFolders(found.Count), found);
    }

    public ValueTask LocalFoldersAsync(
        CallContext<ProgramService.LocalFoldersParams.Reader, ProgramService.LocalFoldersResults.Builder> call
    )
    {
        var found = caller.IsOperator ? programs.Value.Folders.ListOwn() : throw caller.Rights.Denied(ServiceNames.MemberAdmin);
        FolderFinder.Write(call.Results.InitFolders(found.Count), found);
        return ValueTask.CompletedTask;
    }

    public ValueTask LocalAttachedAsync(
        CallContext<ProgramService.LocalAttachedParams.Reader, ProgramService.LocalAttachedResults.Builder> call
    )
    {
        var attached = caller.IsOperator ? programs.Value.Attached : throw caller.Rights.Denied(ServiceNames.MemberAdmin);
        attached.WriteOwn(call.Results);
        return ValueTask.CompletedTask;
    }

    public ValueTask RestrictAsync(CallContext<ProgramService.RestrictParams.Reader, ProgramService.RestrictResults.Builder> call)
    {
        var services = TextList.Read(call.Params.Services, "the list of services", ExceededLimit.Of(Limits.SpecBytesMax));
        using var restricted = caller.Rights.Serve<ProgramService.Client>(
            new ProgramServer(node, programs, caller with { Services = Array.FindAll(services, caller.Has) })
        );
        call.Results.SetPrograms(restricted);
        return ValueTask.CompletedTask;
    }

    private async Task<StoredProgram> GetAsync(string name)
    {
        caller.Rights.Require(ServiceNames.Detach, GrantText.Read, name);
        return await Store.FindAsync(name).ConfigureAwait(false) is { } program && caller.Controls(program)
            ? program
            : throw ProgramClient.NotFound(name);
    }
}
