using Wetware.Client;
using Wetware.Host.Control.Certificates;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Control.Members;

/// <summary>The member administration service of one session. It checks the session's rights, and then passes each call on.</summary>
/// <param name="members">Carries out the calls. All sessions share it.</param>
/// <param name="rights">The rights of the session.</param>
internal sealed class MemberScope(MemberAdminServer members, SessionRights rights) : MemberAdmin.IServer
{
    /// <summary>Lists and renews certificates.</summary>
    public required CertificateHandler Certificates { get; init; }

    public ValueTask ListAsync(CallContext<MemberAdmin.ListParams.Reader, MemberAdmin.ListResults.Builder> call)
    {
        Require(GrantText.Read);
        return AmongFewAsync(() => members.ListAsync(call));
    }

    public ValueTask StatusAsync(CallContext<MemberAdmin.StatusParams.Reader, MemberAdmin.StatusResults.Builder> call)
    {
        Require(GrantText.Read);
        return members.StatusAsync(call);
    }

    public ValueTask HealthAsync(CallContext<MemberAdmin.HealthParams.Reader, MemberAdmin.HealthResults.Builder> call)
    {
        Require(GrantText.Read);
        return AmongFewAsync(() => members.HealthAsync(call));
    }

    public async ValueTask CanStopAsync(CallContext<MemberAdmin.CanStopParams.Reader, MemberAdmin.CanStopResults.Builder> call)
    {
        Require(GrantText.Read);
        using var order = rights.Life.Limiter.ForOrder();
        using var permit = await rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        await members.CanStopAsync(call, namesDependents: rights.IsOperator).ConfigureAwait(false);
    }

    public ValueTask OrderAsync(CallContext<MemberAdmin.OrderParams.Reader, MemberAdmin.OrderResults.Builder> call)
    {
        Require(GrantText.Change);
        return AmongFewAsync(() => members.OrderAsync(call));
    }

    public ValueTask BackupAsync(CallContext<MemberAdmin.BackupParams.Reader, MemberAdmin.BackupResults.Builder> call)
    {
        Require(GrantText.Change);
        return AmongFewAsync(() => members.BackupAsync(call));
    }

    public async ValueTask GroupsAsync(CallContext<MemberAdmin.GroupsParams.Reader, MemberAdmin.GroupsResults.Builder> call)
    {
        Require(GrantText.Read);
        using var order = rights.Life.Limiter.ForOrder();
        using var permit = await rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        await members.GroupsAsync(call).ConfigureAwait(false);
    }

    public ValueTask UpgradeAsync(CallContext<MemberAdmin.UpgradeParams.Reader, MemberAdmin.UpgradeResults.Builder> call)
    {
        Require(call.Params.Finalizes ? GrantText.Change : GrantText.Read);
        return AmongFewAsync(() => members.UpgradeAsync(call));
    }

    public ValueTask GrowAsync(CallContext<MemberAdmin.GrowParams.Reader, MemberAdmin.GrowResults.Builder> call)
    {
        Require(GrantText.Change);
        return AmongFewAsync(() => members.GrowAsync(call));
    }

    public async ValueTask SplitAsync(CallContext<MemberAdmin.SplitParams.Reader, MemberAdmin.SplitResults.Builder> call)
    {
        Require(GrantText.Change);
        using var order = rights.Life.Limiter.ForOrder();
        using var permit = await rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        await members.SplitAsync(call).ConfigureAwait(false);
    }

    public ValueTask CancelSplitAsync(CallContext<MemberAdmin.CancelSplitParams.Reader, MemberAdmin.CancelSplitResults.Builder> call)
    {
        Require(GrantText.Change);
        return AmongFewAsync(() => members.CancelSplitAsync(call));
    }

    public ValueTask MoveAsync(CallContext<MemberAdmin.MoveParams.Reader, MemberAdmin.MoveResults.Builder> call)
    {
        Require(GrantText.Change);
        return AmongFewAsync(() => members.MoveAsync(call));
    }

    public ValueTask RecoverAsync(CallContext<MemberAdmin.RecoverParams.Reader, MemberAdmin.RecoverResults.Builder> call)
    {
        Require(GrantText.Change);
        return AmongFewAsync(() => members.RecoverAsync(call));
    }

    public ValueTask PartialBackupAsync(CallContext<MemberAdmin.PartialBackupParams.Reader, MemberAdmin.PartialBackupResults.Builder> call)
    {
        Require(GrantText.Change);
        return AmongFewAsync(() => members.PartialBackupAsync(call));
    }

    /// <summary>Needs no right of the session: the authority's signature on the revocation is the permission.</summary>
    public ValueTask RevokeAsync(CallContext<MemberAdmin.RevokeParams.Reader, MemberAdmin.RevokeResults.Builder> call) =>
        AmongFewAsync(() => members.RevokeAsync(call));

    public ValueTask CertificatesAsync(CallContext<MemberAdmin.CertificatesParams.Reader, MemberAdmin.CertificatesResults.Builder> call)
    {
        Require(GrantText.Read);
        Certificates.List(call.Results);
        return ValueTask.CompletedTask;
    }

    public ValueTask RenewAsync(CallContext<MemberAdmin.RenewParams.Reader, MemberAdmin.RenewResults.Builder> call)
    {
        Require(GrantText.Change);
        return AmongFewAsync(() => Certificates.RenewAsync(call));
    }

    public ValueTask PolicyAsync(CallContext<MemberAdmin.PolicyParams.Reader, MemberAdmin.PolicyResults.Builder> call)
    {
        Require(GrantText.Read);
        return members.PolicyAsync(call);
    }

    public ValueTask SetPolicyAsync(CallContext<MemberAdmin.SetPolicyParams.Reader, MemberAdmin.SetPolicyResults.Builder> call)
    {
        Require(GrantText.Change);
        return AmongFewAsync(() => members.SetPolicyAsync(call));
    }

    public async ValueTask AssessAsync(CallContext<MemberAdmin.AssessParams.Reader, MemberAdmin.AssessResults.Builder> call)
    {
        RequireFor(call.Params.Change);
        using var order = rights.Life.Limiter.ForOrder();
        using var permit = await rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
        await members.AssessAsync(call).ConfigureAwait(false);
    }

    public ValueTask ForceAsync(CallContext<MemberAdmin.ForceParams.Reader, MemberAdmin.ForceResults.Builder> call)
    {
        RequireFor(call.Params.Change);
        return AmongFewAsync(() => members.ForceAsync(call));
    }

    public ValueTask HoldingsAsync(CallContext<MemberAdmin.HoldingsParams.Reader, MemberAdmin.HoldingsResults.Builder> call)
    {
        Require(GrantText.Change);
        return members.HoldingsAsync(call);
    }

    /// <summary>
    /// Checks the right to make a change. A signed revocation or key succession needs none: the authority's signature is the permission.
    /// </summary>
    private void RequireFor(AdminChange.Reader change)
    {
        if (change.Which != AdminChange.Which.Statement)
        {
            Require(GrantText.Change);
        }
    }

    private async ValueTask AmongFewAsync(Func<ValueTask> work)
    {
        using var order = rights.Life.Limiter.ForOrder();
        await work().ConfigureAwait(false);
    }

    private void Require(string action) => rights.Require(ServiceNames.MemberAdmin, action, "");
}
