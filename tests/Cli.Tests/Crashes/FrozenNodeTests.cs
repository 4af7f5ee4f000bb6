using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.Crashes;

/// <summary>Calls through a healthy node to a frozen one.</summary>
[Long]
public class FrozenNodeTests
{
    [Fact]
    public async Task Calls_to_a_frozen_node_fail_and_other_calls_continue()
    {
        using var folder = new Folder();
        using var one = new WwNode("one", folder.FullPath);
        await one.StartAsync();
        using var two = new WwNode("two", folder.FullPath, one.Address);
        await two.StartAsync();
        string[] join = ["--join", one.Address];
        var (here, there) = ($"/{one.Peer}/jobs", $"/{two.Peer}/jobs");
        await Patience.Until(() => Ww.RunAsync("ls", "--join", one.Address), list => list.OutputLines.Count == 2, "two nodes");
        (await Ww.RunAsync(["channel", "make", .. join, here])).Succeeded();
        (await Ww.RunAsync(["channel", "make", .. join, there])).Succeeded();
        (await Ww.RunAsync(["channel", "recv", .. join, "--wait", "0.1", there])).Refused(1, "nothing was sent");

        var patient = Ww.RunAsync(["channel", "recv", .. join, here]);
        var waiting = Ww.RunAsync(["channel", "recv", .. join, there]);
        two.Pause();
        var late = Ww.RunAsync(["anchor", "get", .. join, there]);
        // If the frozen node had become a voter by then, the quorum is lost too.
        var failed = await waiting;
        failed.Refused(failed.Code == ExitCode.NoQuorum ? ExitCode.NoQuorum : ExitCode.Failure, "has sent nothing for 10 s");
        Assert.NotEqual(0, (await late).Code);
        Assert.False(patient.IsCompleted);
        (await Ww.RunAsync(["channel", "send", .. join, here, "at last"])).Succeeded();
        Assert.Equal(["at last"], (await patient).Succeeded().OutputLines);
    }
}
