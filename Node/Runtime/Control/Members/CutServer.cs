using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wetware.Rpc;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Host.Control.Members;

/// <summary>
/// Takes the steps of a <see cref="GroupCut"/> for the member that makes a backup. A cut pauses the group's writes briefly, so that all
/// groups capture their states at one moment. The cut ends when the last RPC reference to this server is released.
/// </summary>
internal sealed class CutServer : Wire.Consensus.Cut.IServer, IDisposable
{
    /// <summary>How long a cut lasts without a sign of its caller, who may be frozen or cut off.</summary>
    public static readonly TimeSpan Life = TimeSpan.FromSeconds(12);

    private readonly GroupReplica _replica;
    private readonly ReplicaCopies _copies;
    private readonly GroupCut _cut;
    private readonly Task _checkpoint;
    private readonly ITimer _expiry;

    public CutServer(LocalGroup local, ReplicaCopies copies)
    {
        _replica = local.Replica;
        _copies = copies;
        _cut = new(local.Group);
        _checkpoint = local.CheckpointAsync(CancellationToken.None);
        _expiry = Loop.Jobs.Guard.CreateTimer(Loop.Time, End);
        Renew();
    }

    private RaftLoop Loop => _replica.Loop;

    private GroupId Id => _replica.Group.Id;

    public async ValueTask ReadyAsync(CallContext<Wire.Consensus.Cut.ReadyParams.Reader, Wire.Consensus.Cut.ReadyResults.Builder> call)
    {
        Renew();
        var isFree = await OnLoopAsync(_cut.Reserve).ConfigureAwait(false);
        call.Results.IsReady = isFree && _checkpoint.IsCompleted;
        await (_checkpoint.IsCompleted ? _checkpoint : Task.CompletedTask).ConfigureAwait(false);
    }

    public async ValueTask PauseAsync(CallContext<Wire.Consensus.Cut.PauseParams.Reader, Wire.Consensus.Cut.PauseResults.Builder> call)
    {
        var milliseconds = Math.Min(call.Params.Milliseconds, Consensus.Limits.BackupPauseMillisecondsMax);
        if (!await OnLoopAsync(() => _cut.TryPause(Loop.Now + milliseconds)).ConfigureAwait(false))
        {
            throw new WetwareException(FailureReason.Unavailable, "it no longer leads");
        }
    }

    public async ValueTask CaptureAsync(
        CallContext<Wire.Consensus.Cut.CaptureParams.Reader, Wire.Consensus.Cut.CaptureResults.Builder> call
    )
    {
        var isTaken = false;
        await Loop.ReadAsync(Id, GroupPeers.Patience, () =>
            {
                isTaken = _cut.TryCapture();

                // Post an empty event, so that the Raft loop runs again: in this iteration, the group has already checked whether its
                // paused commands can proceed.
                _replica.Post(static () => { });
            })
            .ConfigureAwait(false);
        call.Results.IsTaken = isTaken;
    }

    public async ValueTask OpenAsync(CallContext<Wire.Consensus.Cut.OpenParams.Reader, Wire.Consensus.Cut.OpenResults.Builder> call)
    {
        _replica.Post(_cut.Store);
        await Task.WhenAny(_cut.Stored, Loop.Ended).WaitAsync(call.Cancellation).ConfigureAwait(false);
        if (!_cut.Stored.IsCompleted || !await _cut.Stored.ConfigureAwait(false))
        {
            throw new WetwareException(FailureReason.Unavailable, "the node could not write a copy of its state to its disk; see its log");
        }

        using var copy = await _copies.OpenAtAsync(Id, _cut.Index, opened: End).ConfigureAwait(false);
        call.Results.SetBackup(copy.Client);
        call.Results.Size = copy.Size;
        call.Results.Index = copy.Index.Value;
        TextList.Write(call.Results.InitWarnings(copy.Warnings.Count), copy.Warnings);
    }

    public void Dispose()
    {
        _expiry.Dispose();
        End();
    }

    private void Renew() => _expiry.Change(Life, Timeout.InfiniteTimeSpan);

    private void End() => _replica.Post(_cut.End);

    /// <summary>
    /// Runs a step on the Raft loop; false if the replica has left this node. Once <c>ReadyAsync</c> has reserved the replica, it stays on
    /// this node until the cut ends.
    /// </summary>
    private Task<bool> OnLoopAsync(Func<bool> step) => Loop.CallAsync(Id, () => Loop.Find(Id) == _replica.Group && step());
}
