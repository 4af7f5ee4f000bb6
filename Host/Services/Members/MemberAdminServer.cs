using Wetware.Core;
using Wetware.Host.Admission;
using Wetware.Host.Consensus;
using Wetware.Protocol.Members;
using Wetware.Protocol.Wire;
using Wetware.Raft.Log;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Members;

/// <summary>The members, for operators.</summary>
internal sealed class MemberAdminServer(MemberDesk desk, RaftLoop loop, Backups backups, RevocationBook revocations) : MemberAdmin.IServer
{
    public async ValueTask ListAsync(CallContext<MemberAdmin.ListParams.Reader, MemberAdmin.ListResults.Builder> call) =>
        MemberCodec.Write(
            call.Results.InitView(),
            await desk.ListAsync(new GroupId(call.Params.Group), call.Cancellation).ConfigureAwait(false)
        );

    public async ValueTask OrderAsync(CallContext<MemberAdmin.OrderParams.Reader, MemberAdmin.OrderResults.Builder> call) =>
        MemberCodec.Write(
            call.Results.InitVerdict(),
            await desk.OrderAsync(MemberCodec.Read(call.Params.Order), call.Cancellation).ConfigureAwait(false)
        );

    public async ValueTask RevokeAsync(CallContext<MemberAdmin.RevokeParams.Reader, MemberAdmin.RevokeResults.Builder> call) =>
        await revocations.AddAsync(call.Params.Revocation.Memory, call.Cancellation).ConfigureAwait(false);

    public ValueTask StatusAsync(CallContext<MemberAdmin.StatusParams.Reader, MemberAdmin.StatusResults.Builder> call)
    {
        GroupStatusCodec.Write(call.Results.InitGroups, loop, desk.Note);
        return ValueTask.CompletedTask;
    }

    public async ValueTask BackupAsync(CallContext<MemberAdmin.BackupParams.Reader, MemberAdmin.BackupResults.Builder> call)
    {
        var (group, index) = (new GroupId(call.Params.Group), new LogIndex(call.Params.Index));
        try
        {
            var reader =
                index == LogIndex.Zero
                    ? await backups.OpenAsync(group).ConfigureAwait(false)
                    : await backups.OpenAgainAsync(group, index).ConfigureAwait(false);
            using var client = Wire.Backup.Client.Serve(new BackupServer(backups, group, reader));
            call.Results.SetBackup(client);
            call.Results.Index = reader.Metadata.Index.Value;
            call.Results.Size = (ulong)reader.FileBytes;
        }
        catch (Exception failure) when (failure is LogException or IOException)
        {
            throw new RpcException(failure.Message);
        }
    }
}
