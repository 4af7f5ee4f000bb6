using Microsoft.Extensions.Logging;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Control.Groups;
using Wetware.Host.Control.Upgrades;
using Wetware.Host.Platform;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Replication;
using Wetware.Host.Services;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Startup.Layers;

/// <summary>
/// The background jobs that act on the directory (the planned members of each Raft group). Every node starts and deletes its own replicas.
/// The leader of group 1 also places and splits groups.
/// </summary>
internal sealed class GroupUpkeep
{
    private readonly ConsensusLayer _consensus;
    private readonly GroupDirectory _directory;
    private readonly GroupRouter _router;
    private readonly LevelSync _levels;
    private readonly ILogger _logger;
    private readonly Lazy<GroupController> _controller;
    private readonly Lazy<FormerMember> _former;
    private readonly BackgroundJob _following;
    private readonly BackgroundJob _placing;
    private readonly BackgroundJob _splitting;

    public GroupUpkeep(
        NodeEnvironment env,
        ConsensusLayer consensus,
        ReplicationLayer replication,
        GroupSurveyor surveyor,
        LevelSync levels
    )
    {
        _consensus = consensus;
        _directory = replication.Directory;
        _router = replication.Router;
        _levels = levels;
        _logger = env.Logger;
        _controller = new(() => new(consensus.Loop, consensus.Group, _directory, replication.Peers, _router, surveyor, _logger));
        _former = new(() => new(consensus.Group, replication.Peers));
        _following = env.Own(new BackgroundJob("the replicas of groups", TimeSpan.FromMilliseconds(500), FollowAsync, env.Jobs));
        _placing = env.Own(new BackgroundJob("the placement of groups", TimeSpan.FromSeconds(2), PlaceAsync, env.Jobs));
        _splitting = env.Own(new BackgroundJob("the split of a group", TimeSpan.FromMilliseconds(250), SplitAsync, env.Jobs));
    }

    private bool IsDiskFull => _consensus.Loop.DiskFault == DiskFault.Full;

    public void DirectoryChanged()
    {
        _following.Wake();
        _placing.Wake();
        _splitting.Wake();
    }

    public void MembersChanged() => _placing.Wake();

    private async Task<bool> FollowAsync(CancellationToken stop)
    {
        var isReady = _consensus.Group.Status.IsReady;

        // A removed member, or one with a full disk, gets no changes of the directory. So ask others which replicas can be deleted.
        if ((!isReady || IsDiskFull) && _consensus.Loop.Groups.All.Length > 1)
        {
            await FollowAsync(await _former.Value.FindLeftAsync(stop).ConfigureAwait(false)).ConfigureAwait(false);
        }

        var places = await _directory.ReadAsync(isLinear: isReady).WaitAsync(stop).ConfigureAwait(false);
        if (isReady)
        {
            await FollowAsync(places).ConfigureAwait(false);
        }

        return !isReady;
    }

    private async Task FollowAsync(List<Replication.GroupPlace> places)
    {
        var first = _consensus.Group;
        if (
            await _consensus
                .Loop.CallAsync(first.Id, () => places.Count(place => !_consensus.Replicas.Follow(place, first.Directory)))
                .ConfigureAwait(false) > 0
        )
        {
            _following.Wake();
        }
    }

    private async Task<bool> PlaceAsync(CancellationToken stop)
    {
        if (
            _consensus.Group.Status is { IsLeader: true, IsReady: true }
            && await _controller.Value.RunRoundAsync(stop).ConfigureAwait(false)
        )
        {
            _placing.Wake();
        }
        else if (!_consensus.Group.Status.IsReady || IsDiskFull)
        {
            _following.Wake();
        }

        return true;
    }

    private async Task<bool> SplitAsync(CancellationToken stop)
    {
        var plan = SplitPlan.Decode(
            (await _router.AskAsync(QueueQuery.Get(SplitPlan.Key) with { IsStale = true }, stop).ConfigureAwait(false)).Keys
        );
        using var leading = CancellationTokenSource.CreateLinkedTokenSource(_consensus.Group.Leadership, stop);
        try
        {
            if (plan is not null && _consensus.Group.Status.IsLeader && _directory.Places.GetValueOrDefault(plan.Target)?.IsFounded == true)
            {
                await _levels.AlignAsync([plan.Source, plan.Target], leading.Token).ConfigureAwait(false);
                var retry = new Retry(TimeSpan.FromMilliseconds(50), _router.Time);
                await Splitter.RunAsync(_router, () => retry.DelayAsync(leading.Token), _logger, leading.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (leading.IsCancellationRequested)
        {
            // This node has lost the leadership. The next leader continues the split.
        }

        return plan is not null;
    }
}
