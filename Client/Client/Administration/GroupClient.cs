using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>
/// Shows, adds, splits and moves placement groups, through any node. A placement group is a shard: a Raft group with its own queues and
/// keys. The cluster completes a change even if its caller stops waiting. Safe for concurrent use. Every method throws
/// <see cref="WetwareException"/> if the node refuses the call.
/// </summary>
public sealed class GroupClient
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    private readonly ISessionSource _source;

    internal GroupClient(ISessionSource source) => _source = source;

    /// <summary>All groups, in the order of their numbers.</summary>
    public Task<IReadOnlyList<GroupInfo>> ListAsync(CancellationToken cancellationToken = default) =>
        AskAsync<IReadOnlyList<GroupInfo>>(
            async admin =>
            {
                using var answer = admin.Groups(cancellationToken);
                var groups = new List<GroupInfo>();
                foreach (var wire in (await answer.ConfigureAwait(false)).Groups)
                {
                    groups.Add(Read(wire));
                }

                return groups;
            },
            cancellationToken
        );

    /// <summary>
    /// Adds empty groups until the cluster has <paramref name="count"/> groups, and waits for them. Existing queues stay where they are.
    /// </summary>
    /// <param name="count">The total number of groups, including group 1.</param>
    /// <param name="replicas">The number of voters of each new group: 3 or 5. A group has fewer while the cluster has fewer nodes.</param>
    /// <param name="timeout">The longest wait without progress. It starts again whenever another group is ready.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task GrowAsync(int count, int replicas, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        await AskAsync(
                async admin =>
                {
                    using var answer = admin.Grow(uint.CreateSaturating(count), byte.CreateSaturating(replicas), cancellationToken);
                    await answer.ConfigureAwait(false);
                    return true;
                },
                cancellationToken
            )
            .ConfigureAwait(false);
        await WaitAsync(static group => group.IsMoving ? 1 : 0, timeout, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Moves queues of a group to a new one, with their messages, leases and readers. Clients wait briefly, and then use the queues in the
    /// new group. Keys stay in the old group. Afterwards, the leases that one transaction settles and the keys that it uses must all be in
    /// the same group.
    /// </summary>
    /// <param name="group">The group.</param>
    /// <param name="options">Which queues move.</param>
    /// <param name="timeout">The longest time to wait for the copy to advance by one percent.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The new group, and the names of the queues that move to it.</returns>
    public async Task<(GroupId Group, IReadOnlyList<string> Queues)> SplitAsync(
        GroupId group,
        SplitOptions options,
        TimeSpan timeout,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(options);
        // The request names the number of the new group, so a repeated call cannot split twice.
        var into = new GroupId((ulong)(await ListAsync(cancellationToken).ConfigureAwait(false)).Count + 1);
        var (queues, isFilled) = (await AskAsync(OrderAsync, cancellationToken).ConfigureAwait(false), options.IsDryRun);
        await WaitAsync(one => one.Id == into && !options.IsDryRun ? Left(one) : 0, timeout, cancellationToken).ConfigureAwait(false);
        return isFilled
            ? (into, queues)
            : throw new WetwareException(
                FailureReason.Conflict,
                $"the split was cancelled by an operator, or the log of group 1's leader says why; group {into} stays empty"
            );

        int Left(GroupInfo target)
        {
            isFilled = target.Queues > 0;
            options.Progress?.Invoke(target.SplitFrom is null ? 100 : target.SplitPercent);
            return target.SplitFrom is null ? 0 : 101 - target.SplitPercent;
        }

        async Task<string[]> OrderAsync(MemberAdmin.Client admin)
        {
            var request = admin.SplitRequest();
            var wire = request.Params;
            (wire.Group, wire.Into, wire.Replicas, wire.IsDry) = (
                group.Value,
                into.Value,
                byte.CreateSaturating(options.Replicas),
                options.IsDryRun
            );
            TextList.Write(wire.InitQueues(options.Queues.Count), options.Queues);
            using var answer = request.Send(cancellationToken);
            return TextList.Read((await answer.ConfigureAwait(false)).Queues);
        }
    }

    /// <summary>Cancels a split that is still copying, if there is one. Its queues do not move, and the new group stays empty.</summary>
    public Task CancelSplitAsync(CancellationToken cancellationToken = default) =>
        AskAsync(
            async admin =>
            {
                using var answer = admin.CancelSplit(cancellationToken);
                await answer.ConfigureAwait(false);
                return true;
            },
            cancellationToken
        );

    /// <summary>Moves a group with its data to other members while it serves its clients, and keeps it there.</summary>
    /// <param name="group">Any group except group 1.</param>
    /// <param name="members">
    /// 3 or 5 running members. The first in the list is to become the leader. With an empty list, the cluster chooses the members again.
    /// </param>
    /// <param name="timeout">The longest time to wait.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task MoveAsync(
        GroupId group,
        IReadOnlyList<NodeId> members,
        TimeSpan timeout,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(members);
        await AskAsync(
                async admin =>
                {
                    var request = admin.MoveRequest();
                    request.Params.Group = group.Value;
                    var wire = request.Params.InitMembers(members.Count);
                    for (var i = 0; i < members.Count; i++)
                    {
                        wire[i] = members[i].Value;
                    }

                    using var answer = request.Send(cancellationToken);
                    await answer.ConfigureAwait(false);
                    return true;
                },
                cancellationToken
            )
            .ConfigureAwait(false);
        await WaitAsync(
                one => one.Id == group && one.IsPinned && (one.IsMoving || one.Leader != one.Wanted[0]) ? 1 : 0,
                timeout,
                cancellationToken
            )
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Recovers a group that has permanently lost its majority, from its best remaining replica, while the other groups keep serving.
    /// Writes that this replica never received are lost, and their offsets are given out again. The lost members must be stopped.
    /// </summary>
    /// <param name="group">Any group except group 1.</param>
    /// <param name="timeout">The longest time to wait.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The member from whose replica the group continues.</returns>
    public Task<NodeId> RecoverAsync(GroupId group, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        ContinueAsync(group, drops: false, isDry: false, timeout, cancellationToken);

    /// <summary>Discards all queues, keys and state machine data of a group that has lost its majority. The group restarts empty.</summary>
    /// <inheritdoc cref="RecoverAsync" path="/param|/returns"/>
    public Task<NodeId> DropAsync(GroupId group, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        ContinueAsync(group, drops: true, isDry: false, timeout, cancellationToken);

    internal async Task<NodeId> ContinueAsync(GroupId group, bool drops, bool isDry, TimeSpan timeout, CancellationToken stop)
    {
        var founder = await AskAsync(
                async admin =>
                {
                    using var answer = admin.Recover(group.Value, drops, isDry, stop);
                    return new NodeId((await answer.ConfigureAwait(false)).Founder);
                },
                stop
            )
            .ConfigureAwait(false);

        // Wait until the recovered group serves: only then does it get further members.
        await WaitAsync(one => !isDry && one.Id == group && one is { IsMoving: true, Wanted.Length: 1 } ? 1 : 0, timeout, stop)
            .ConfigureAwait(false);
        return founder;
    }

    private static GroupInfo Read(Group.Reader wire) =>
        new()
        {
            Id = new GroupId(wire.Id),
            Leader = new NodeId(wire.Leader),
            Voters = NodeList.Read(wire.Voters),
            Wanted = NodeList.Read(wire.Wanted),
            Down = NodeList.Read(wire.Down),
            Queues = (int)wire.Queues,
            IsMoving = wire.IsMoving,
            IsPinned = wire.IsPinned,
            SplitFrom = wire.SplitFrom == 0 ? null : new GroupId(wire.SplitFrom),
            SplitPercent = wire.SplitPercent,
        };

    private async Task WaitAsync(Func<GroupInfo, int> work, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var (retry, fewest) = (new Retry(s_pause) { Timeout = timeout }, int.MaxValue);
        while (
            (await ListAsync(cancellationToken).ConfigureAwait(false)).Where(group => work(group) > 0).ToArray() is [var first, ..] awaited
        )
        {
            if (awaited.Sum(work) is var left && left < fewest)
            {
                fewest = left;
                retry.Reset();
            }
            else if (retry.HasExpired)
            {
                throw new WetwareException(
                    FailureReason.TimedOut,
                    $"group {first.Id} is not in its place after {timeout.TotalSeconds:0.#} s; the cluster continues, see 'ww group ls'"
                );
            }

            await retry.DelayAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private Task<T> AskAsync<T>(Func<MemberAdmin.Client, Task<T>> ask, CancellationToken cancellationToken) =>
        _source.CallAsync(services => ask(services.Members), cancellationToken);
}
