using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Host.Services;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Control.Groups;

/// <summary>Prepares a new or recovered Raft group, through one member, before clients can reach it. Each step is idempotent.</summary>
internal sealed class GroupOpening(GroupRouter groups, GroupPlace place, NodeId member) : IGroupRouter
{
    public async Task RunAsync(int level, CancellationToken stop)
    {
        // A group starts at cluster level 1, at which it serves nothing.
        await this.ExecuteAsync(QueueCommand.RaiseLevel(level).In(place.Id), stop).ConfigureAwait(false);

        var gaps =
            place.Epoch > 0 ? NumberGaps.CreateCommandsAsync(groups, place.Id, stop) : NumberGaps.CommandsForAsync(groups, place.Id, stop);
        foreach (var command in await gaps.ConfigureAwait(false))
        {
            await this.ExecuteAsync(place.Id, command, stop).ConfigureAwait(false);
        }

        if (place is { Epoch: > 0, AwaitsSplit: false })
        {
            await CommitAsync([], stop).ConfigureAwait(false);
            await SplitRecovery.ReopenAsync(place.Id, this, stop).ConfigureAwait(false);
            await MatchDirectoryAsync(stop).ConfigureAwait(false);
        }
    }

    public TimeProvider Time => groups.Time;

    public Task<Outcome> SendAsync(GroupRequest request, CancellationToken cancellationToken) =>
        groups.SendToAsync(member, request with { Group = place.Id }, cancellationToken);

    /// <summary>
    /// After a recovery, reconciles the group with group 1's directory of queues. Frees the names of queues that the group has lost, and
    /// deletes queues that the directory no longer places in this group: the recovery has undone their deletion or move.
    /// </summary>
    private async Task MatchDirectoryAsync(CancellationToken stop)
    {
        var homes = (await groups.ListAsync(GroupInfo.First, QueueLimits.HomeKeys.ToArray(), stop).ConfigureAwait(false))
            .Select(static key => (Key: key, Id: QueueIdCodec.Decode(key.Value.Span)))
            .Where(home => home.Id.Group == place.Id)
            .ToList();
        var queues = (await this.AskAsync(QueueQuery.Queues.In(place.Id), stop).ConfigureAwait(false)).Queues;

        var lost = homes
            .Where(home => !queues.Any(queue => queue.Id.Value == home.Id.Value))
            .SelectMany(static home =>
                new[] { QueueOperation.Expect(home.Key.Key, home.Key.Revision), QueueOperation.Delete(home.Key.Key) }
            );
        await CommitAsync(lost, stop).ConfigureAwait(false);

        foreach (var queue in queues.Where(static queue => !queue.Name.StartsWith(GrantText.Reserved, StringComparison.Ordinal)))
        {
            var id = queue.Id with { Group = place.Id };
            while (
                !homes.Exists(home => home.Id == id)
                && (await this.ExecuteAsync(QueueCommand.DeleteQueue(id), stop).ConfigureAwait(false)).Status == QueueStatus.QueueNotEmpty
            )
            {
                await this.ExecuteAsync(QueueCommand.Purge(id, ulong.MaxValue), stop).ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// Commits changes to group 1, but only if this group's placement entry is unchanged. So a deposed leader of group 1 that still runs
    /// these steps cannot remove queues that clients have used since.
    /// </summary>
    private async Task CommitAsync(IEnumerable<QueueOperation> changes, CancellationToken stop)
    {
        var isCurrent = QueueOperation.Expect(GroupDirectory.KeyOf(place.Id), place.Revision);
        if (
            (await groups.ExecuteAsync(QueueCommand.Transact([isCurrent, .. changes]), stop).ConfigureAwait(false)).Status != QueueStatus.Ok
        )
        {
            throw new WetwareException(FailureReason.Unavailable, "the directory has changed");
        }
    }
}
