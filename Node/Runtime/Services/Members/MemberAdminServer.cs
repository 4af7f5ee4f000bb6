using Wetware.Core;
using Wetware.Host.Admission;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Transport;
using Wetware.Host.Placement;
using Wetware.Host.Services.Groups;
using Wetware.Host.Services.Upgrades;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Protocol.Wire;
using Wetware.Raft.Log;
using Wetware.Rpc;

namespace Wetware.Host.Services.Members;

/// <summary>The members, for operators.</summary>
internal sealed class MemberAdminServer(
    MemberHandler handler,
    RaftLoop loop,
    ClusterBackups backups,
    GroupAdmin groups,
    GroupRecovery recovery,
    GroupSurveyor surveyor,
    ClusterUpgrade upgrade,
    SecurityBook security,
    RevocationBook revocations
) : MemberAdmin.IServer
{
    public async ValueTask ListAsync(CallContext<MemberAdmin.ListParams.Reader, MemberAdmin.ListResults.Builder> call) =>
        MemberCodec.Write(
            call.Results.InitView(),
            await handler.ListAsync(new GroupId(call.Params.Group), call.Cancellation).ConfigureAwait(false)
        );

    public async ValueTask OrderAsync(CallContext<MemberAdmin.OrderParams.Reader, MemberAdmin.OrderResults.Builder> call) =>
        MemberCodec.Write(
            call.Results.InitVerdict(),
            await handler.OrderAsync(MemberCodec.Read(call.Params.Order), call.Cancellation).ConfigureAwait(false)
        );

    public async ValueTask CanStopAsync(CallContext<MemberAdmin.CanStopParams.Reader, MemberAdmin.CanStopResults.Builder> call)
    {
        var member = new NodeId(call.Params.Node);
        var survey = await surveyor.TakeAsync(isLinear: false, call.Cancellation).ConfigureAwait(false);
        if (!survey.Knows(member))
        {
            throw new WetwareException(FailureReason.NotFound, $"there is no member {member}; 'ww member ls' lists them");
        }

        var risks = new StopAssessment(survey, member).FindRisks(countsHandover: true);
        ConditionCodec.Write(call.Results.InitRisks(risks.Count), risks);
    }

    public async ValueTask RevokeAsync(CallContext<MemberAdmin.RevokeParams.Reader, MemberAdmin.RevokeResults.Builder> call) =>
        await revocations.AddAsync(call.Params.Revocation.Memory, call.Cancellation).ConfigureAwait(false);

    public ValueTask StatusAsync(CallContext<MemberAdmin.StatusParams.Reader, MemberAdmin.StatusResults.Builder> call)
    {
        GroupStatusCodec.Write(call.Results.InitGroups, loop, handler.Health.Survey(all: true), upgrade.Release);
        return ValueTask.CompletedTask;
    }

    public async ValueTask BackupAsync(CallContext<MemberAdmin.BackupParams.Reader, MemberAdmin.BackupResults.Builder> call)
    {
        if (call.Params.Group != GroupInfo.First.Value)
        {
            throw new WetwareException(FailureReason.NotFound, "there is no backup of a single group; that of group 1 contains all");
        }

        using var copy = await OpenBackupAsync(call.Params.Id, isPartial: false, call.Cancellation).ConfigureAwait(false);
        call.Results.SetBackup(copy.Client);
        call.Results.Index = copy.Index.Value;
        call.Results.Size = copy.Size;
        call.Results.Id = copy.Id;
        TextList.Write(call.Results.InitWarnings(copy.Warnings.Count), copy.Warnings);
    }

    public async ValueTask PartialBackupAsync(
        CallContext<MemberAdmin.PartialBackupParams.Reader, MemberAdmin.PartialBackupResults.Builder> call
    )
    {
        using var copy = await OpenBackupAsync(id: 0, isPartial: true, call.Cancellation).ConfigureAwait(false);
        call.Results.SetBackup(copy.Client);
        call.Results.Index = copy.Index.Value;
        call.Results.Size = copy.Size;
        call.Results.Id = copy.Id;
        TextList.Write(call.Results.InitWarnings(copy.Warnings.Count), copy.Warnings);
    }

    public async ValueTask RecoverAsync(CallContext<MemberAdmin.RecoverParams.Reader, MemberAdmin.RecoverResults.Builder> call)
    {
        var founder = await recovery
            .OrderAsync(new(call.Params.Group), call.Params.Drops, call.Params.IsDry, call.Cancellation)
            .ConfigureAwait(false);
        call.Results.Founder = founder.Value;
    }

    public async ValueTask GroupsAsync(CallContext<MemberAdmin.GroupsParams.Reader, MemberAdmin.GroupsResults.Builder> call)
    {
        var all = await groups.ListAsync(call.Cancellation).ConfigureAwait(false);
        var list = call.Results.InitGroups(all.Count);
        for (var i = 0; i < all.Count; i++)
        {
            var wire = list[i];
            var group = all[i];
            wire.Id = group.Id.Value;
            wire.Leader = group.Leader.Value;
            wire.Queues = (uint)group.Queues;
            wire.SplitFrom = group.SplitFrom?.Value ?? 0;
            wire.SplitPercent = (byte)group.SplitPercent;
            wire.IsMoving = group.IsMoving;
            wire.IsPinned = group.IsPinned;
            MessageCodec.Write(wire.InitVoters(group.Voters.Length), group.Voters);
            MessageCodec.Write(wire.InitWanted(group.Wanted.Length), group.Wanted);
            MessageCodec.Write(wire.InitDown(group.Down.Length), group.Down);
        }
    }

    public async ValueTask UpgradeAsync(CallContext<MemberAdmin.UpgradeParams.Reader, MemberAdmin.UpgradeResults.Builder> call)
    {
        var asked = call.Params.Finalizes ? upgrade.FinalizeAsync(call.Cancellation) : upgrade.StatusAsync(call.Cancellation);
        (await asked.ConfigureAwait(false)).Write(call.Results.InitStatus());
    }

    public ValueTask GrowAsync(CallContext<MemberAdmin.GrowParams.Reader, MemberAdmin.GrowResults.Builder> call) =>
        new(groups.GrowAsync(call.Params.Count, call.Params.Replicas, call.Cancellation));

    public async ValueTask SplitAsync(CallContext<MemberAdmin.SplitParams.Reader, MemberAdmin.SplitResults.Builder> call)
    {
        var order = call.Params;
        PeerText.Require("the number of queues", order.Queues.Count, ExceededLimit.Of(Protocol.Queues.QueueLimits.QueuesMax));
        var names = TextList.Read(order.Queues);
        Array.ForEach(names, Client.QueueFailures.RequireName);
        var moving = await groups
            .SplitAsync(new(order.Group), new(order.Into), names, order.Replicas, order.IsDry, call.Cancellation)
            .ConfigureAwait(false);
        TextList.Write(call.Results.InitQueues(moving.Length), moving);
    }

    public ValueTask CancelSplitAsync(CallContext<MemberAdmin.CancelSplitParams.Reader, MemberAdmin.CancelSplitResults.Builder> call) =>
        new(groups.CancelSplitAsync(call.Cancellation));

    public ValueTask MoveAsync(CallContext<MemberAdmin.MoveParams.Reader, MemberAdmin.MoveResults.Builder> call)
    {
        PeerText.Require("the number of members", call.Params.Members.Count, ExceededLimit.Of(Raft.Limits.MembersMax));
        return new(groups.MoveAsync(new GroupId(call.Params.Group), NodeList.Read(call.Params.Members), call.Cancellation));
    }

    private async Task<BackupCopy> OpenBackupAsync(ulong id, bool isPartial, CancellationToken stop)
    {
        try
        {
            if (id == 0)
            {
                await security.SaveAsync(stop).ConfigureAwait(false);
            }

            return await backups.OpenAsync(id, isPartial, stop).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is LogException or IOException)
        {
            throw new RpcException(failure.Message);
        }
    }
}
