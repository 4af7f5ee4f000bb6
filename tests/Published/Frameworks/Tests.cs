using Wetware.Linearizability;
using Wetware.Testing;

/// <summary>Both tools, with the assertions of the framework that runs them.</summary>
#if MSTEST
[TestClass]
#endif
public class Tests
{
    private static readonly ExploreOptions s_few = new() { Programs = 10, ReportFolder = null };
    private static readonly ClusterSimulatorOptions s_once = new()
    {
        Runs = 1,
        ShrinksMax = 0,
        ReportFolder = null,
    };

    [Test]
    public void Explore_passes_a_correct_counter() => Explorer.ExploreScenario(() => CountAsync(isAtomic: true), s_few);

    [Test]
    public Task Explore_finds_a_lost_update() =>
        FailsAsync(() => Task.FromResult(Explorer.ExploreScenario(() => CountAsync(isAtomic: false), s_few)), "a number was repeated");

    [Test]
    public Task Explore_finds_a_lost_assertion() =>
        FailsAsync(() => Task.FromResult(Explorer.ExploreScenario(LoseAsync, s_few)), "CaughtAssertion");

    [Test]
    public async Task The_simulator_runs_a_node_and_lists_no_test_tool()
    {
        var runs = await ClusterSimulator.RunAsync(
            static async cluster =>
            {
                await cluster.StartNodesAsync(1);
                await CountAsync(isAtomic: true);
            },
            s_once
        );
        Check(runs[0].Unchecked.Count == 0, string.Join('\n', runs[0].Unchecked));
    }

    [Test]
    public Task The_simulator_finds_a_lost_assertion() =>
        FailsAsync(() => ClusterSimulator.RunAsync(static _ => LoseAsync(), s_once), "CaughtAssertion");

    private static async Task CountAsync(bool isAtomic)
    {
        var counter = new Counter(isAtomic);
        var numbers = await Task.WhenAll(counter.NextAsync(), counter.NextAsync());
        Check(numbers[0] != numbers[1], "a number was repeated");
    }

    private static Task LoseAsync() => Task.WhenAny(Task.Run(() => Check(false, "lost")));

    private static async Task FailsAsync(Func<Task> test, string text)
    {
        var run = Task.Run(test);
        await Task.WhenAny(run);
        Check(run.Exception?.InnerException is LinearizabilityException failure && failure.Message.Contains(text), $"{run.Exception}");
    }

    private static void Check(bool holds, string message) =>
#if XUNIT
        Assert.True(holds, message);
#elif NUNIT
        Assert.That(holds, message);
#else
        Assert.IsTrue(holds, message);
#endif
}
