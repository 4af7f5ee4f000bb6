using Wetware.Fuzz.EndToEnd.Trials.Clients;
using Wetware.Fuzz.EndToEnd.Trials.Files;
using Wetware.Fuzz.EndToEnd.Trials.Groups;
using Wetware.Fuzz.EndToEnd.Trials.Joining;
using Wetware.Fuzz.EndToEnd.Trials.Placement;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Fuzz.EndToEnd.Trials.Voters;
using Wetware.Testing;
using Wetware.Testing.Deterministic.Os;

namespace Wetware.Fuzz.EndToEnd.Trials;

/// <summary>Each trial drives one production part among stubs, and checks its rules exactly.</summary>
internal static class TrialList
{
    private static readonly (string Name, Func<Trial, Task> Run)[] s_all =
    [
        Cases(2_000, PlanTrials.MemberPlan),
        Cases(200, PlanTrials.MemberStates),
        Cases(10, PlanTrials.Admission),
        Cases(1_500, OrderTrials.MemberOrders),
        Cases(600, OrderTrials.Reconciler),
        Cases(400, LeadershipTrials.Transfers),
        Cases(5, LeadershipTrials.EarlyElections),
        Cases(100, LeadershipTrials.EarlyPreVotes),
        Cases(15, QuorumTrial.Quorum),
        Cases(4, DirectoryTrials.MemberHistory),
        Cases(15, DirectoryTrials.MemberCodecs),
        Cases(1_500, PlannerTrials.NextMove),
        Cases(5, PlannerTrials.Convergence),
        Cases(100, PlannerTrials.Places),
        Cases(20, PlannerTrials.PendingReplicas),
        Cases(500, SurveyTrials.Surveys),
        Cases(2_000, SurveyTrials.StopSteps),
        Once(SurveyTrials.SitesAsync),
        Cases(1, ReplicaTrials.ReplicaLives),
        Once(JoinerTrials.FirstContactAsync),
        Once(JoinerTrials.JoinRoundsAsync),
        Once(JoinerTrials.JoinPaceAsync),
        Once(ProbeTrials.SingleVoterAsync),
        Once(ProbeTrials.ReachabilityAsync),
        Once(ProbeTrials.FormerPlacesAsync),
        Cases(100, FoundingTrials.Evidence),
        Cases(20, FoundingTrials.Founding),
        Once(FoundingTrials.OtherClustersAsync),
        Once(RoutingTrials.RoutesAsync),
        Once(RoutingTrials.RelaysAsync),
        Once(RoutingTrials.PeersAsync),
        Once(AdminTrials.GroupOrdersAsync),
        Once(AdminTrials.RecoveryOrdersAsync),
        Once(AdminTrials.LevelsAsync),
        Once(UpkeepTrials.ControllerAsync),
        Once(UpkeepTrials.HandoversAsync),
        Once(UpkeepTrials.AlertsAsync),
        Once(UpkeepTrials.HoldsAsync),
        Once(UpkeepTrials.DirectoryReadsAsync),
        Once(LinkTrials.LinksAsync),
        Once(LinkTrials.LongOutageAsync),
        Cases(5, LinkTrials.Addresses),
        Once(SenderTrials.CommandRetriesAsync),
        Once(SenderTrials.CommandNumbersAsync),
        Once(SessionTrials.SwitchesAsync),
        Once(SessionTrials.QueryRetriesAsync),
        Once(FileTrials.SmallFilesAsync),
        Once(FileTrials.LogFilesAsync),
    ];

    public static string[] Names => Array.ConvertAll(s_all, static trial => trial.Name);

    /// <summary>The options for a run that has only a trial. The step limit is low, so that a busy loop fails soon.</summary>
    public static ClusterSimulatorOptions Options { get; } = new() { StepsMax = 10_000 };

    /// <summary>Runs a trial on its own simulated host. Stopping that host ends all background work of the trial.</summary>
    public static async Task RunAsync(SimulatedCluster cluster, string name)
    {
        cluster.Log($"trial: {name}");
        Kernel.Current.HasExactTimers = true;
        var run = s_all.Single(one => one.Name == name).Run;
        var ended = new TaskCompletionSource<Task>();
        var host = cluster.StartHost("trial", async (_, stop) =>
            ended.SetResult(await Task.WhenAny(Task.Run(() => run(new(cluster.Seed)), stop)))
        );
        var result = await ended.Task;
        await host.StopAsync();
        Kernel.Current.HasExactTimers = false;
        await result;
    }

    private static (string, Func<Trial, Task>) Once(Func<Trial, Task> run) => (run.Method.Name[..^"Async".Length], run);

    private static (string, Func<Trial, Task>) Cases(int count, Action<Trial> check)
    {
        return (check.Method.Name, RunAllAsync);

        Task RunAllAsync(Trial trial)
        {
            for (var number = 0; number < count; number++)
            {
                check(trial);
            }

            return Task.CompletedTask;
        }
    }
}
