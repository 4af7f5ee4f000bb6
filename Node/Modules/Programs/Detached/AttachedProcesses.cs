using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Control.Changes;
using Wetware.Host.Modules;
using Wetware.Host.Replication;
using Wetware.Host.Services.Processes;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// The attached processes of a node: those that end with the client session that started them. Nothing can restart them elsewhere. Safe for
/// concurrent use.
/// </summary>
internal sealed class AttachedProcesses(ModuleContext node, Lazy<ProcessTable> table)
{
    public void WriteOwn(ProgramService.LocalAttachedResults.Builder results)
    {
        var all = ListOwn();
        var list = results.InitProcesses(all.Count);
        foreach (var (i, (pid, account)) in all.Index())
        {
            var wire = list[i];
            wire.Pid = pid;
            wire.SetAccount(account.Bytes);
        }
    }

    /// <summary>Lists the attached processes that would stay on a node that is being drained.</summary>
    public async Task<IEnumerable<Effect>> AssessAsync(NodeLoss loss, CancellationToken stop)
    {
        if (loss.Kind != LossKind.Drain || !node.Hosts.List().Contains(loss.Peer))
        {
            return [];
        }

        try
        {
            var all = loss.Peer == node.Peer ? ListOwn() : await AskAsync(loss.Peer, stop).ConfigureAwait(false);
            return all.Select(process => Describe(process.Pid, process.Account, loss.Name));
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Unsupported)
        {
            // The node does not have the programs module.
            return [];
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            var message = $"member {loss.Name} does not say which attached processes it runs";
            return [new(EffectKind.Unchecked, ConditionSeverity.Warning, $"member {loss.Name}", message)];
        }
    }

    private static Effect Describe(uint pid, PeerId account, string member) =>
        new(
            EffectKind.NotMoved,
            ConditionSeverity.Warning,
            $"process {pid}",
            $"process {pid} on member {member} is attached to a session of peer {account}, and ends when the node stops"
        )
        {
            Remedy = "wait for its end, or see 'ww ps' and 'ww kill'; only programs that are started with --detach move",
        };

    private List<(uint Pid, PeerId Account)> ListOwn() =>
        [
            .. from process in table.IsValueCreated ? table.Value.List(new(ProcessTable.Root, new())) : []
            where process is { Parent: ProcessTable.Root, Group.Budget.IsDetached: false }
            select (process.Pid, process.Group.Budget.Account),
        ];

    private async Task<List<(uint Pid, PeerId Account)>> AskAsync(PeerId peer, CancellationToken stop)
    {
        using var limit = stop.WithTimeout(GroupPeers.Patience, node.Time);
        var remote = await node.Hosts.ConnectAsync(peer).WaitAsync(limit.Token).ConfigureAwait(false);
        using var answer = remote.Session.Wire.Programs.LocalAttached(limit.Token);
        List<(uint, PeerId)> all = [];
        foreach (var wire in (await answer.ConfigureAwait(false)).Processes)
        {
            all.Add((wire.Pid, ProgramCodec.ReadPeer(wire.Account.Span)));
        }

        return all;
    }
}
