using Wetware.Core;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Control.Groups;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Trial;

namespace Wetware.Fuzz.EndToEnd.Trials.Groups;

/// <summary>How a request finds a replica that answers.</summary>
internal static class RoutingTrials
{
    private static Outcome Done => Outcome.Committed(default, default);

    public static async Task RoutesAsync(Trial trial)
    {
        var cluster = await StubCluster.CreateAsync();
        var (router, replica, state) = (cluster.Router, new StubGroup(Placed), new MemoryGroup { Intercept = static _ => Done });
        cluster[2].Intercept = state.Intercept;
        router.Add(cluster.LocalOf(replica, state));
        for (var round = 0; round < 80; round++)
        {
            var (leader, votes, isWanted, epoch) = (trial.Pick(0, 1, 2, 2), trial.Chance(0.8), trial.Chance(0.7), trial.Vary(0.15, 0, 1));
            await cluster.PlaceAsync(PlaceOn(2, isWanted ? 1 : 3) with { Epoch = epoch });
            replica.Show(leader, votes ? [1, 2] : [2]);
            state.IsDown = trial.Chance(0.1);
            var request = new GroupRequest(Placed, trial.Pick(RequestKind.Command, RequestKind.Query, RequestKind.StaleQuery))
            {
                Subject = trial.Vary(0.2, 0U, 1U),
            };
            var serves = votes && epoch == 0 && (leader > 0 || request.Kind == RequestKind.StaleQuery);
            Expect.Equal(serves || request.Subject > 0, (await router.SendToAsync(Self, request, default)).Kind == OutcomeKind.Committed);
            await router.RequestAsync(request, default, default);
            Expect.InOrder(serves && !state.IsDown && (isWanted || leader == 1) ? [] : [2], cluster.Net.Take(StubCall.Relay));
        }

        state.IsDown = false;
        replica.Show(leader: 1, [1]);
        var command = new GroupRequest(Placed, RequestKind.Command);
        await cluster.PlaceAsync(PlaceOn(1) with { Settled = default });
        Expect.Says("being founded", (await router.RequestAsync(command, default, default)).Reason);
        await Expect.FailsAsync(FailureReason.NotFound, router.SendAsync(command with { Group = new(3) }, default));
        await cluster.PlaceAsync(PlaceOn(1));
        await RetriesAsync(cluster, state);

        // After its start, a node serves only when it has read the directory of groups, or has tried for three seconds.
        var started = new GroupRouter(router.First, new UnreadablePlaces(cluster.Directory.Places), cluster.Peers);
        started.Add(router.FindLocal(Placed)!);
        await TakesAsync(3, started.RequestAsync(command, default, default).AsTask());
        cluster.First.Group.Supersede("diverged");
        await Expect.FailsAsync(FailureReason.Unavailable, router.SendAsync(command, default));
    }

    /// <summary>
    /// The relay, which forwards requests to replicas on other nodes, keeps using one replica until a request fails. It stops waiting for a
    /// frozen replica before the timeout, unless all replicas seem frozen.
    /// </summary>
    public static async Task RelaysAsync(Trial trial)
    {
        var cluster = await StubCluster.CreateAsync();
        var (net, relay, place) = (cluster.Net, new GroupRelay(cluster.Router, cluster.Peers, Seconds(2)), PlaceOn(2, 3, 4));
        for (var (round, failed) = (0, 0); round < 30; round++)
        {
            var outcome = trial.Pick(Done, Outcome.Dropped(""), Outcome.Unknown(""));
            cluster[2].Intercept = _ => outcome;
            place = place with { Revision = (ulong)round / 5 };
            failed = round % 5 == 0 ? 0 : failed;
            await SendAsync(2 + (failed % 3), outcome.Kind, 0);
            failed += outcome.Kind == OutcomeKind.Committed ? 0 : 1;
        }

        cluster[2].Intercept = static _ => Done;
        place = place with { Revision = 10 };
        await PassAsync(1);
        cluster.Others.ForEach(static node => node.Delays[StubCall.Status] = node.Delays[StubCall.Relay] = 1);
        await SendAsync(2, OutcomeKind.Unknown, 0.75);
        await SendAsync(3, OutcomeKind.Unknown, 0.75);
        await SendAsync(4, OutcomeKind.Unknown, 0.75);
        await SendAsync(2, OutcomeKind.Committed, 1);
        await PassAsync(7);
        await SendAsync(2, OutcomeKind.Unknown, 0.75);

        // Other groups avoid the frozen node too, and keep using the node that has answered.
        cluster.Others.ForEach(static node => node.Delays.Clear());
        place = place with { Revision = 11 };
        await SendAsync(3, OutcomeKind.Committed, 0);
        await PassAsync(6);
        await SendAsync(3, OutcomeKind.Committed, 0);
        net[3].Delays[StubCall.Relay] = 9;
        await CancelsAsync(stop => relay.PassOnAsync(place, new(Placed, RequestKind.Query), stop));
        await TakesAsync(
            2 + 0.5 + 1,
            relay.PassOnAsync(place, new(Placed, RequestKind.Query, new byte[1 << 20]) { WaitMilliseconds = 500 }, default)
        );
        net[5].IsDown = true;
        Expect.That(
            await relay.PassOnAsync(PlaceOn(5), new(Placed, RequestKind.Command), default) is { Kind: OutcomeKind.Dropped } lost
                && !lost.Reason.Contains("does not answer", StringComparison.Ordinal)
        );
        Expect.Says("no leader", (await relay.PassOnAsync(PlaceOn(1), new(Placed, RequestKind.Command), default)).Reason);
        await WaitingRoomAsync(net, relay);

        async Task SendAsync(int node, OutcomeKind expected, double seconds)
        {
            var sending = relay.PassOnAsync(place, new(Placed, RequestKind.Command), default);
            await TakesAsync(seconds, sending);
            Expect.Equal((node, expected), (net.Take(StubCall.Relay).Single(), (await sending).Kind));
        }
    }

    public static async Task PeersAsync(Trial trial)
    {
        var cluster = await StubCluster.CreateAsync();
        var (net, peers) = (cluster.Net, cluster.Peers);

        // A survey asks all members for their status. It waits for a member with the long timeout (3 s instead of 0.2 s) only if the member
        // is new or has answered the previous survey.
        await SurveyAsync(delay: 9, seconds: 3, answers: 4);
        await SurveyAsync(delay: 1, seconds: 0.2, answers: 4);
        await PassAsync(1);
        await SurveyAsync(delay: 1, seconds: 1, answers: 5);
        await SurveyAsync(delay: 9, seconds: 3, answers: 4);
        cluster.ShowFirst(leader: 1, [1, 2, 3], 4);
        await SurveyAsync(delay: 9, seconds: 0, answers: 4);
        cluster.ShowFirst(leader: 1, [1, 2, 3], 4, 5);
        await SurveyAsync(delay: 1, seconds: 1, answers: 5);
        await CancelsAsync(stop => peers.SurveyAsync([], stop));
        await CancelsAsync(stop =>
            peers.CallAsync(Id(2), Seconds(9), static (_, limit) => new TaskCompletionSource<int>().Task.WaitAsync(limit), stop)
        );

        // A member gets one liveness check at a time, and only while requests wait for it. No such state is kept for a non-member.
        var (stranger, pulse) = (peers.PulseOf(Id(9)), peers.PulseOf(Id(2)));
        Expect.That(stranger != peers.PulseOf(Id(9)) && pulse == peers.PulseOf(Id(2)));
        net.Calls.Clear();
        var tokens = Enumerable.Range(0, trial.Between(2, 4)).Select(_ => pulse.Enter()).ToList();
        await PassAsync(1.1);
        tokens.ForEach(_ => pulse.Leave());
        await PassAsync(1);
        Expect.That(net.Take(StubCall.Status).Length == 4 && !tokens[0].IsCancellationRequested && !pulse.IsSilent);

        var former = new FormerMember(cluster.First.Group, peers);
        cluster.Others.ForEach(static node => node.Places = [PlaceOn(1, 2), PlaceOn(3)]);
        for (var turn = 0; turn < 4; turn++)
        {
            Expect.Same(Ids(3), (await former.FindLeftAsync(default)).Single().Wanted);
        }

        Expect.Same([2, 3, 4, 5], net.Take(StubCall.Places));

        async Task SurveyAsync(double delay, double seconds, int answers)
        {
            net[5].Delays[StubCall.Status] = delay;
            var survey = peers.SurveyAsync([], default);
            await TakesAsync(seconds, survey);
            Expect.Equal(answers, (await survey).Count);
        }
    }

    /// <summary>
    /// The router retries a request only if it cannot take effect twice, and only if the sender does not retry it itself.
    /// </summary>
    private static async Task RetriesAsync(StubCluster cluster, MemoryGroup state)
    {
        foreach (var kind in Enum.GetValues<OutcomeKind>())
        {
            cluster[1].Intercept = state.Intercept = _ => new(kind, default, default, "");
            var isFinal = kind is OutcomeKind.Committed or OutcomeKind.Refused;
            await TakesAsync(0, cluster.Router.RequestAsync(new(Placed, RequestKind.Command), default, default).AsTask());
            await TakesAsync(0, cluster.Router.RequestAsync(new(GroupInfo.First, RequestKind.Query), default, default).AsTask());
            await TakesAsync(
                kind == OutcomeKind.Dropped ? 0.5 : 0,
                cluster.Router.SendAsync(new(Placed, RequestKind.Command), default),
                slack: 0.1
            );
            var query = cluster.Router.RequestAsync(new(Placed, RequestKind.Query) { WaitMilliseconds = 1_000 }, default, default).AsTask();
            await TakesAsync(isFinal ? 0 : 11, isFinal ? query : Expect.FailsAsync(FailureReason.Unavailable, query), slack: 0.1);
        }
    }

    /// <summary>
    /// Relayed requests that wait at other members may total 4 MiB. A further request waits locally, for at most a second.
    /// </summary>
    private static async Task WaitingRoomAsync(StubNetwork net, GroupRelay relay)
    {
        var large = new GroupRequest(Placed, RequestKind.AwaitReady, new byte[(2 << 20) - 2_048]) { WaitMilliseconds = 5_000 };
        net[2].Delays[StubCall.Relay] = 2;
        var holders = Task.WhenAll(relay.PassOnAsync(PlaceOn(2), large, default), relay.PassOnAsync(PlaceOn(2), large, default));
        foreach (
            var (wait, here, there) in new (uint, double, int)[]
            {
                (0, 0, 0),
                (500, 0.5, 0),
                (3_000, 1, 0),
                (3_000, 0.5, 2_500),
                (3_000, 0, 3_000),
            }
        )
        {
            await TakesAsync(here, relay.PassOnAsync(PlaceOn(4), large with { Bytes = default, WaitMilliseconds = wait }, default));
            Expect.Between(there - 30, there + 30, (uint)net[4].Asked[0]);
        }

        await holders;
        await PassAsync(1);
        net.Calls.Clear();
        await PassAsync(1);
        Expect.Equal(0, net.Calls.Count);
    }

    private sealed record UnreadablePlaces(IReadOnlyDictionary<GroupId, GroupPlace> Places) : IGroupPlaces
    {
        public Task<List<GroupPlace>> ReadAsync(bool isLinear = true) => new TaskCompletionSource<List<GroupPlace>>().Task;
    }
}
