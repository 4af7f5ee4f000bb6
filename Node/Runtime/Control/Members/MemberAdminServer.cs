using Wetware.Core;
using Wetware.Host.Access;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Transport;
using Wetware.Host.Control.Changes;
using Wetware.Host.Control.Groups;
using Wetware.Host.Control.Upgrades;
using Wetware.Protocol;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Protocol.Wire;
using Wetware.Raft.Log;
using Wetware.Rpc;

namespace Wetware.Host.Control.Members;

/// <summary>
/// Serves operators' calls that inspect and change the cluster's members. <see cref="MemberScope"/> checks the rights of each call.
/// </summary>
internal sealed class MemberAdminServer(
    MemberHandler handler,
    ClusterHealth health,
    RaftLoop loop,
    ClusterBackups backups,
    GroupAdmin groups,
    GroupRecovery recovery,
    ClusterUpgrade upgrade,
    SecurityBook security,
    ChangeGuard guard,
    HoldingsReader holdings
)
{
    public async ValueTask ListAsync(CallContext<MemberAdmin.ListParams.Reader, MemberAdmin.ListResults.Builder> call) =>
        MemberCodec.Write(
            call.Results.InitView(),
            await handler.ListAsync(new GroupId(call.Params.Group), call.Cancellation).ConfigureAwait(false)
        );

    public async ValueTask OrderAsync(CallContext<MemberAdmin.OrderParams.Reader, MemberAdmin.OrderResults.Builder> call)
    {
        var order = MemberCodec.Read(call.Params.Order);
        var stop = call.Cancellation;
        var verdict = await guard.OrderAsync(order, () => handler.OrderAsync(order, stop), stop).ConfigureAwait(false);
        MemberCodec.Write(call.Results.InitVerdict(), verdict);
    }

    public async ValueTask CanStopAsync(
        CallContext<MemberAdmin.CanStopParams.Reader, MemberAdmin.CanStopResults.Builder> call,
        bool namesDependents
    )
    {
        var check = await guard.Members.CheckStopAsync(new(call.Params.Node), namesDependents, call.Cancellation).ConfigureAwait(false);
        ConditionCodec.Write(call.Results.InitRisks(check.Risks.Count), check.Risks);
        EffectCodec.Write(call.Results.InitEffects, check.Assessment);
    }

    public ValueTask RevokeAsync(CallContext<MemberAdmin.RevokeParams.Reader, MemberAdmin.RevokeResults.Builder> call) =>
        new(guard.RevokeAsync(call.Params.Revocation.Memory, isForced: false, call.Cancellation));

    public ValueTask PolicyAsync(CallContext<MemberAdmin.PolicyParams.Reader, MemberAdmin.PolicyResults.Builder> call)
    {
        var policy = guard.Policies.Current;
        call.Results.SetText(policy?.Text ?? "");
        call.Results.SetSource(policy?.Source ?? "");
        return ValueTask.CompletedTask;
    }

    public ValueTask SetPolicyAsync(CallContext<MemberAdmin.SetPolicyParams.Reader, MemberAdmin.SetPolicyResults.Builder> call) =>
        new(guard.SetPolicyAsync(PeerText.Read(call.Params.Text), isForced: false, call.Cancellation));

    public async ValueTask AssessAsync(CallContext<MemberAdmin.AssessParams.Reader, MemberAdmin.AssessResults.Builder> call)
    {
        var change = call.Params.Change;
        var stop = call.Cancellation;
        var assessing = change.Which switch
        {
            AdminChange.Which.Policy => AssessPolicyAsync(PeerText.Read(change.Policy), stop),
            AdminChange.Which.Statement => guard.Access.AssessAsync(change.Statement.Memory, stop),
            AdminChange.Which.Removal => guard.Members.AssessAsync(new(change.Removal), LossKind.Removal, stop),
            AdminChange.Which.Drain => guard.Members.AssessAsync(new(change.Drain), LossKind.Drain, stop),
            AdminChange.Which.Replacement => guard.Members.AssessReplacementAsync(new(change.Replacement), new(change.With), stop),
            _ => throw new WetwareException(FailureReason.Unsupported, "this node does not know that change"),
        };
        var assessment = await assessing.ConfigureAwait(false);
        EffectCodec.Write(call.Results.InitEffects, assessment);
    }

    public ValueTask ForceAsync(CallContext<MemberAdmin.ForceParams.Reader, MemberAdmin.ForceResults.Builder> call)
    {
        var change = call.Params.Change;
        return change.Which switch
        {
            // HasChange must be checked, because a missing change would decode as an empty policy, and so remove the cluster's policy.
            AdminChange.Which.Policy when call.Params.HasChange => new(
                guard.SetPolicyAsync(PeerText.Read(change.Policy), isForced: true, call.Cancellation)
            ),
            AdminChange.Which.Statement => new(guard.RevokeAsync(change.Statement.Memory, isForced: true, call.Cancellation)),
            _ => throw new WetwareException(FailureReason.Invalid, "this call takes a policy or a statement"),
        };
    }

    public ValueTask HoldingsAsync(CallContext<MemberAdmin.HoldingsParams.Reader, MemberAdmin.HoldingsResults.Builder> call)
    {
        holdings.ReadOwn().Write(call.Results);
        return ValueTask.CompletedTask;
    }

    public ValueTask StatusAsync(CallContext<MemberAdmin.StatusParams.Reader, MemberAdmin.StatusResults.Builder> call)
    {
        GroupStatusCodec.Write(call.Results.InitGroups, loop, handler.Health.Survey(all: true), upgrade.Release);
        return ValueTask.CompletedTask;
    }

    public async ValueTask HealthAsync(CallContext<MemberAdmin.HealthParams.Reader, MemberAdmin.HealthResults.Builder> call)
    {
        var reports = await health.GatherAsync(call.Cancellation).ConfigureAwait(false);
        var list = call.Results.InitMembers(reports.Count);
        for (var i = 0; i < reports.Count; i++)
        {
            reports[i].Write(list[i]);
        }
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

    private async Task<Assessment> AssessPolicyAsync(string text, CancellationToken stop) =>
        await guard.Access.AssessAsync(await guard.Policies.CompareAsync(text, stop).ConfigureAwait(false), stop).ConfigureAwait(false);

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
