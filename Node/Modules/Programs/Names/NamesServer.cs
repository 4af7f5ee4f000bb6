using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Names;

/// <summary>The registry of processes for one session. Grants name paths, such as <c>names.write=staging/*</c>.</summary>
internal sealed class NamesServer(NameBook book, NameKeeper keeper, SessionRights rights) : ProcessNames.IServer
{
    public async ValueTask PutAsync(CallContext<ProcessNames.PutParams.Reader, ProcessNames.PutResults.Builder> call)
    {
        var (environment, name) = Check(PeerText.Read(call.Params.Environment), PeerText.Read(call.Params.Name), GrantText.Write);
        var node =
            call.Params.Node != 0
                ? new ServerId(call.Params.Node)
                : throw new WetwareException(FailureReason.Invalid, "a node id is not 0: only a process on a node can have a name");
        await keeper.PutAsync(environment, name, new ProcessAddress(node, call.Params.Process), call.Cancellation).ConfigureAwait(false);
    }

    public async ValueTask GetAsync(CallContext<ProcessNames.GetParams.Reader, ProcessNames.GetResults.Builder> call)
    {
        var (environment, name) = Check(PeerText.Read(call.Params.Environment), PeerText.Read(call.Params.Name), GrantText.Read);
        var found = await book.GetAsync($"{environment}/{name}").ConfigureAwait(false) ?? default;
        call.Results.Node = found.Node.Value;
        call.Results.Process = found.Process;
    }

    public async ValueTask RemoveAsync(CallContext<ProcessNames.RemoveParams.Reader, ProcessNames.RemoveResults.Builder> call)
    {
        var (environment, name) = Check(PeerText.Read(call.Params.Environment), PeerText.Read(call.Params.Name), GrantText.Write);
        var found = await book.RemoveAsync($"{environment}/{name}", call.Cancellation).ConfigureAwait(false) ?? default;
        call.Results.Node = found.Node.Value;
        call.Results.Process = found.Process;
    }

    public async ValueTask ListAsync(CallContext<ProcessNames.ListParams.Reader, ProcessNames.ListResults.Builder> call)
    {
        var prefix = Check(PeerText.Read(call.Params.Environment), "*", GrantText.Read).Environment + "/";
        using var permit = await rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        var entries = (await book.ListAsync(prefix).ConfigureAwait(false)).FindAll(static entry => entry.Counts);
        var list = call.Results.InitEntries(entries.Count);
        for (var i = 0; i < entries.Count; i++)
        {
            var wire = list[i];
            wire.SetName(entries[i].Path.AsSpan(prefix.Length));
            (wire.Node, wire.Process) = (entries[i].Process.Node.Value, entries[i].Process.Process);
        }
    }

    private static bool IsValid(string text) =>
        Encoding.UTF8.GetByteCount(text) is > 0 and <= Limits.NameBytesMax && !text.Any(char.IsControl);

    private (string Environment, string Name) Check(string environment, string name, string action)
    {
        environment = environment.Length == 0 ? "default" : environment;
        if (!IsValid(environment) || !IsValid(name) || environment.Contains('/', StringComparison.Ordinal))
        {
            throw new WetwareException(
                FailureReason.Invalid,
                $"a name or environment has 1 to {Limits.NameBytesMax} bytes and no control characters; an environment has no slash"
            );
        }

        if (Array.Exists(name.Split('/'), static part => part is "." or ".."))
        {
            throw new WetwareException(FailureReason.Invalid, "no part of a name can be '.' or '..', because a URL could not address it");
        }

        rights.Require(ServiceNames.Names, action, $"{environment}/{name}");
        return (environment, name);
    }
}
