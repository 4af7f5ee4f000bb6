using Wetware.Core.Multiformats;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Consensus.Joining;
using Wetware.Host.Control.Founding;
using Wetware.Host.Platform.Loops;
using Wetware.Membership.Routing;
using Wetware.Protocol.Members;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Trial;

namespace Wetware.Fuzz.EndToEnd.Trials.Joining;

/// <summary>What a node finds out about itself by asking others.</summary>
internal static class ProbeTrials
{
    /// <summary>
    /// A sole voter leads unless a peer has a later state of its group. After a long downtime, it first listens for peers for five seconds.
    /// </summary>
    public static async Task SingleVoterAsync(Trial trial)
    {
        var net = new StubNetwork();
        using var loop = net.Loop;
        loop.Start();
        for (var round = 0; round < 60; round++)
        {
            var (isFresh, isReachable, isAlone, rest) = (
                trial.Chance(0.1),
                trial.Chance(0.85),
                trial.Chance(0.85),
                trial.Vary(0.2, 16, 15)
            );
            var (history, commit, voters) = (trial.Vary(0.3, History, History + 1), trial.Vary(0.3, 6UL, 5UL), trial.Vary(0.3, 2, 1));
            net[2].Clusters = [history];
            net[2].Replicas[GroupInfo.First] = new()
            {
                Group = GroupInfo.First,
                Node = Id(2),
                Commit = new(commit),
                Voters = UpTo(voters),
            };
            var group = new StubGroup(GroupInfo.First);
            group.Show(leader: 0, isAlone ? [1] : trial.Pick<int[]>([2], [1, 2]));
            var (began, allowed, records) = (Now, (double?)null, 0);
            var guard = new SingleVoterGuard(group.Group, new(5), net.Pool, () => Seconds(rest), () => records++, trial)
            {
                Allowed = () => allowed = Math.Round(Now - began),
                IsReachable = isReachable,
            };
            using var stop = new CancellationTokenSource();
            var running = guard.RunAsync(loop, [PinnedAddressOf(3), PinnedAddressOf(2)], isFresh, stop.Token);
            var isContinued = !isFresh && (history, commit, voters) == (History, 6, 2);
            var listens = !isFresh && !isContinued && isReachable && isAlone && rest > 15;
            await PassAsync(1);
            var (leader, grows, stops) = listens
                ? trial.Pick((0, false, false), (2, false, false), (0, true, false), (0, false, true))
                : default;
            group.Status = group.Status with { Leader = Id(leader), Voters = grows ? UpTo(2) : group.Status.Voters };
            await (stops ? stop.CancelAsync() : Task.CompletedTask);
            await PassAsync();
            var isOld = isContinued || leader > 0;
            Expect.Equal(isOld || stops, running.IsCompleted);
            await PassAsync(4.2);
            Expect.Equal(
                isOld || stops ? null
                    : grows ? 1
                    : listens ? 5
                    : 0,
                allowed
            );
            Expect.Equal(allowed is not null && isAlone && !grows, records > 0);
            Expect.Equal(((listens ? "ListensForLeader " : "") + (isOld && isAlone ? "FolderIsFromAlone" : "")).Trim(), trial.TakeLog());
            await stop.CancelAsync();
        }
    }

    /// <summary>
    /// A member asks other members to dial it back, the leader first, until one succeeds or three fail. An inconclusive round changes
    /// nothing.
    /// </summary>
    public static async Task ReachabilityAsync(Trial trial)
    {
        var (net, group) = (new StubNetwork(), new StubGroup(GroupInfo.First));
        var (isReported, wasUnreached) = (false, false);
        var probe = new ReachabilityProbe(
            group.Group,
            static () => [AddressOf(1)],
            StubNetwork.Find,
            net.Pool,
            one => isReported = one is not null,
            trial
        );
        int[] order = [4, 2, 3, 5];
        for (var round = 0; round < 40; round++)
        {
            var role = trial.Pick<MemberRole?>(MemberRole.Voter, MemberRole.Voter, MemberRole.Learner, null);
            group.Show(leader: 4, role == MemberRole.Voter ? [1, 2, 3, 4] : [2, 3, 4], role == MemberRole.Learner ? [1, 5] : [5]);
            var failing = trial.Pick(0, 0.5, 1);
            Array.ForEach(order, node => (net[node].Reaches, net[node].Note) = (trial.Chance(0.1), trial.Vary(failing, "", "refused")));
            int[] asked =
            [
                .. order.TakeWhile(
                    (_, i) =>
                        role is not null && !order[..i].Any(node => net[node].Reaches) && order[..i].Count(node => net[node].Note != "") < 3
                ),
            ];
            var isReached = asked.Any(node => net[node].Reaches);
            var isUnreached = role is not null && !isReached && (wasUnreached || asked.Any(node => net[node].Note != ""));
            await CancelsAsync(probe.RunAsync, after: round < 10 ? 11 : 1);
            Expect.InOrder(round < 10 && !isReached ? [.. asked, .. asked] : asked, net.Take(StubCall.Reach));
            Expect.Equal(isUnreached, isReported);
            Expect.Equal(
                isUnreached == wasUnreached || role is null ? ""
                    : isUnreached ? "Unreached"
                    : "ReachedAgain",
                trial.TakeLog()
            );
            wasUnreached = isUnreached;
        }

        // A node that has just joined probes soon, without waiting for the long interval between probes.
        group.Show(leader: 4, [4]);
        var running = CancelsAsync(probe.RunAsync, after: 11);
        group.Show(leader: 4, [1, 4, 5]);
        net[4].Delays[StubCall.Reach] = 9;
        await running;
        Expect.InOrder([4], net.Take(StubCall.Reach));
    }

    /// <summary>
    /// Once a second, the leader dials each former voter's address, unless the routing table has another node at that address. Without a
    /// leader, each voter does so.
    /// </summary>
    public static async Task FormerPlacesAsync(Trial trial)
    {
        var (net, group, table) = (new StubNetwork(), new StubGroup(GroupInfo.First), new RoutingTable());
        table.Upsert(RecordOf(8, address: 3, null), 0);
        net[4].IsDown = true;
        var introduced = new List<Multiaddr>();
        var pulse = new Pulse(TimeProvider.System, Core.Threading.Guard.Unowned);
        _ = new FormerVoters(group.Group, new(table.Snapshot()), net.Pool, pulse, introduced.Add).RunAsync(default);
        await pulse.NextAsync(Seconds(1), default);
        await RestsAsync();
        await PassAsync(0.5);
        group.Group.Directory.KeepOnly(new() { Voters = UpTo(2) });
        foreach (var (leader, votes) in trial.Shuffle([(0, true), (1, true), (2, true), (0, false)]))
        {
            introduced.Clear();
            group.Show(leader, votes ? [1, 2] : [2]);
            await PassAsync(2);
            Expect.InOrder(votes && leader != 2 ? [PinnedAddressOf(5), PinnedAddressOf(5)] : [], introduced);
        }

        // The former voter's own record does not spare it the dial, only the introduction.
        var others = new StubNetwork();
        var listed = new List<Multiaddr>();
        table.Upsert(RecordOf(5, address: 5, null), 0);
        _ = new FormerVoters(group.Group, new(table.Snapshot()), others.Pool, pulse, listed.Add).RunAsync(default);
        group.Show(1, [1, 2]);
        await PassAsync(2);
        Expect.That(others.Pool.Find(PinnedAddressOf(5).Peer) is not null && !listed.Contains(PinnedAddressOf(5)));
    }
}
