using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Consensus.Joining;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Trial;

namespace Wetware.Fuzz.EndToEnd.Trials.Joining;

/// <summary>Whom a node asks to be admitted, how often, and what it tells its operator.</summary>
internal static class JoinerTrials
{
    private enum Answer
    {
        Down,
        Fails,
        Unled,
        Explains,
        Led,
    }

    public static async Task FirstContactAsync(Trial trial)
    {
        var node = new Joining(trial);
        await TakesAsync(0, node.MeetAsync(PinnedAddressOf(3)));
        Expect.InOrder([PeerOf(1), Self, true, History, AddressOf(1)], node.Net[3].Asked);
        Expect.Equal((1, ""), (node.Learned, trial.TakeLog()));
        foreach (var (peer, message) in new[] { (2, "Unpinned"), (2, ""), (8, "Unpinned") })
        {
            node.Net[2].Peer = PeerOf(peer);
            await node.MeetAsync(AddressOf(2));
            Expect.Equal(message, trial.TakeLog());
        }

        // If no address can answer, the node waits once for the cluster to contact it. It skips that wait if an address led to the wrong
        // peer.
        node.Net[4].IsDown = node.Net[6].IsFrozen = true;
        node.Net[5].Delays[StubCall.Login] = 99;
        await GivesUpAsync(0, dials: 2, [true], AddressOf(4));
        await GivesUpAsync(0, dials: 2, [true], AddressOf(1));
        await GivesUpAsync(0, dials: 2, [], PinnedAddressOf(2), AddressOf(4));
        await GivesUpAsync(20, dials: 6, [false, false, true], AddressOf(5), AddressOf(4));
        node.IsExpected = static () => Task.FromResult(true);
        await TakesAsync(0, node.MeetAsync(AddressOf(4)));
        node.IsExpected = () => Task.FromResult(node.Net[4].IsDown = false);
        await TakesAsync(0, node.MeetAsync(AddressOf(4)));
        node.Net[4].Delays[StubCall.Join] = 7;
        await TakesAsync(5 + 0.1 + 7, node.MeetAsync(AddressOf(4)), slack: 0.25);
        await CancelsAsync(stop =>
            node.Joiner.MeetAsync([AddressOf(4)], static _ => [], static _ => Task.FromResult(true), Seconds(9), stop)
        );

        // A connection that is closed because the peer is silent does not count as a refusal, so the node keeps trying.
        var frozen = node.Joiner.MeetAsync([AddressOf(6)], static _ => [], static _ => Task.FromResult(false), Seconds(60), default);
        await TakesAsync(55, Expect.ThrowsAsync<WetwareException>(frozen), slack: 5.1);

        // If a pause of the process uses up the time for the last attempt, joining still fails with a WetwareException.
        node.IsExpected = static () => PassAsync(20).ContinueWith(static _ => false, TaskScheduler.Default);
        await Expect.ThrowsAsync<WetwareException>(node.MeetAsync(AddressOf(5)));

        async Task GivesUpAsync(double seconds, int dials, bool[] chances, params Multiaddr[] addresses)
        {
            node.Net.Calls.Clear();
            node.Chances.Clear();
            await TakesAsync(seconds, Expect.ThrowsAsync<WetwareException>(node.MeetAsync(addresses)));
            Expect.Equal(dials, node.Net.Take(StubCall.Dial).Length);
            Expect.InOrder(chances, node.Chances);
        }
    }

    /// <summary>
    /// A round of join requests ends at the first peer that knows a leader. The joining node then reports the most informative reason that
    /// it has heard for not being admitted.
    /// </summary>
    public static async Task JoinRoundsAsync(Trial trial)
    {
        foreach (
            var answers in Enum.GetValues<Answer>()
                .SelectMany(static _ => Enum.GetValues<Answer>(), static (one, other) => new[] { one, other })
        )
        {
            var node = new Joining(trial);
            var leads = trial.Chance();
            node.Net[4].Note = "note 4";
            foreach (var (number, answer) in Enumerable.Range(2, 2).Zip(answers))
            {
                var peer = node.Net[number];
                peer.IsDown = answer == Answer.Down;
                peer.Fails = answer == Answer.Fails ? StubCall.Join : null;
                peer.Leader =
                    answer != Answer.Led ? 0
                    : leads ? number
                    : 4;
                peer.Note = answer == Answer.Unled ? "" : $"note {number}";
                peer.Names = [5, number, 4];
            }

            await CancelsAsync(stop => node.RunAsync([2, 3], stop));
            var led = Array.IndexOf(answers, Answer.Led);
            int[] asked = led < 0 ? [2, 3] : [.. Enumerable.Range(2, led + 1), .. leads ? [] : new[] { 4 }];
            Expect.InOrder(asked, node.Net.Take(StubCall.Dial));
            Expect.Says(
                answers.Max() switch
                {
                    Answer.Led => $"not a member of the cluster: note {asked[^1]}",
                    Answer.Explains => $"note {Array.LastIndexOf(answers, Answer.Explains) + 2}",
                    Answer.Unled => null,
                    _ => "tcp/3",
                },
                node.Reports.Single()
            );
            Expect.Equal(
                answers.Max() switch
                {
                    > Answer.Unled => "NotAdmitted",
                    Answer.Unled => "",
                    _ => "JoinFailed",
                },
                trial.TakeLog()
            );
        }
    }

    public static async Task JoinPaceAsync(Trial trial)
    {
        var node = new Joining(trial, votes: false);
        var (peer, group) = (node.Net[2], node.Group);
        peer.Leader = 0;
        var running = node.RunAsync([2], default);
        await PassAsync(20);
        Expect.Equal((4, "JoinFailed"), (node.Reports.FindIndex(static one => one is not null), trial.TakeLog()));
        Expect.That(node.Net.Intervals(StubCall.Join, 2)[4..].All(static pause => pause is > 1.4 and < 4.6));
        peer.Note = "refused";
        await PassAsync(55);
        Expect.That(trial.TakeLog() == "NotAdmitted" && node.Net.Intervals(StubCall.Join, 2)[^1] > 5);
        await PassAsync(35);
        Expect.Equal("NotAdmitted", trial.TakeLog());
        peer.Note = "";
        await ShowAsync(Instant, asks: 0, "", leader: 2, [2, 3], 1);
        Expect.Equal(null, node.Reports[^1]);
        await ShowAsync(1, asks: 0, "", leader: 1, [1]);
        await ShowAsync(6, asks: 0, "StillVotes", leader: 2, [1, 2]);

        // A member asks to join again after five seconds without a leader, counted from when it last had one.
        await ShowAsync(4, asks: 0, "", leader: 0, [1, 2]);
        await ShowAsync(0.5, asks: 0, "", leader: 2, [1, 2]);
        await ShowAsync(3, asks: 0, "", leader: 0, [1, 2]);
        await ShowAsync(1.9, asks: 0, "", leader: 0, [1, 2, 3]);
        await ShowAsync(25.3, asks: 6, "Leaderless", leader: 0, [1, 2, 3]);
        Expect.Equal(QuorumAdvice.WithoutLeader(3), node.Reports[^1]);
        await ShowAsync(7, asks: 0, "", leader: 2, [1, 2, 3]);
        await ShowAsync(4.9, asks: 0, "", leader: 0, [1, 2, 3]);
        peer.Note = "replaced";
        await ShowAsync(5, asks: 1, "NotAdmitted", leader: 0, [1, 2, 3]);
        Expect.Equal("not a member of the cluster: replaced", node.Reports[^1]);
        node.IsExplained = true;
        await ShowAsync(Instant, asks: 1, "", leader: 0, [2, 3]);
        Expect.Equal(null, node.Reports[^1]);
        await ShowAsync(Instant, asks: 0, "", leader: 2, [2, 3]);
        await PassAsync(0.3);
        Expect.That(node.Net.Take(StubCall.Join).Length > 0);
        group.Group.Departure = Departure.Released;
        await Expect.WithinAsync(2, running);

        // If the reason for the failure to join changes with each attempt, the log is still not flooded.
        node = new(trial);
        running = node.RunAsync([2], default);
        for (var step = 0; step < 150; step++)
        {
            node.Net[2].Peer = PeerOf(10 + step);
            await PassAsync(0.2);
        }

        Expect.Equal(5, trial.TakeLog().Split(' ').Length);
        node.Ended.SetResult();
        await Expect.WithinAsync(5, running);

        async Task ShowAsync(double seconds, int asks, string logged, int leader, int[] voters, params int[] learners)
        {
            node.Net.Calls.Clear();
            group.Show(leader, voters, learners);
            await PassAsync(seconds);
            Expect.Equal((seconds, asks, logged), (seconds, node.Net.Take(StubCall.Join).Length, trial.TakeLog()));
        }
    }

    private sealed class Joining
    {
        public Joining(Trial trial, bool votes = true)
        {
            Group.Show(leader: 0, voters: []);
            Joiner = new(
                Group.Group,
                InfoOf(1) with
                {
                    Votes = votes,
                },
                Net.Dialer,
                (_, _) => Task.FromResult(Learned++),
                one => Reports.Add(one?.Message),
                () => IsExplained,
                trial,
                TimeProvider.System
            );
        }

        public StubNetwork Net { get; } = new();

        public StubGroup Group { get; } = new(GroupInfo.First);

        public MemberJoiner Joiner { get; }

        public List<string?> Reports { get; } = [];

        /// <summary>One item for each time that the node waited for the cluster to contact it: true if that was its final wait.</summary>
        public List<bool> Chances { get; } = [];

        public Func<Task<bool>> IsExpected { get; set; } = static () => Task.FromResult(false);

        public TaskCompletionSource Ended { get; } = new();

        public bool IsExplained { get; set; }

        public int Learned { get; private set; }

        public Task MeetAsync(params Multiaddr[] addresses) => Joiner.MeetAsync(addresses, static _ => [], WaitAsync, Seconds(20), default);

        public Task RunAsync(int[] nodes, CancellationToken stop) =>
            Joiner.RunAsync(() => nodes.Select(PinnedAddressOf), static _ => [], Ended.Task, stop);

        private Task<bool> WaitAsync(bool isLast)
        {
            Chances.Add(isLast);
            return IsExpected();
        }
    }
}
