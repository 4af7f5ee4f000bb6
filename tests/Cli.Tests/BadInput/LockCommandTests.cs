using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.BadInput;

/// <summary><c>ww lock</c> with real processes.</summary>
[Long]
public sealed class LockCommandTests(LiveNode live) : IClassFixture<LiveNode>
{
    /// <summary>Prints its token, and runs until it is asked to end.</summary>
    private const string Script = "trap 'kill $!; exit 9' TERM; sleep 600 & echo token $WETWARE_FENCING_TOKEN; wait";

    private string[] Join => ["--join", live.Nodes[0].Address];

    [Fact]
    public async Task A_command_runs_alone_and_gives_its_exit_code()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the commands are those of a POSIX shell");
        using var holder = new WwWatch(["lock", "job", "--ttl", "1h", .. Join, "--", "sh", "-c", Script]);
        Assert.Matches("^token [1-9][0-9]*$", await holder.SaysAsync("token", ""));
        (await Ww.RunAsync(["lock", "job", "--wait", "0", "--ttl", "1h", .. Join, "--", "true"])).Refused(1, "lock 'job' is held by ");

        Assert.Equal(9, await holder.InterruptAsync());
        (await Ww.RunAsync(["lock", "job", .. Join, "--", "no-such-program", "--help"])).Refused(127, "cannot run 'no-such-program'");
    }

    [Fact]
    public async Task Json_has_each_line_and_then_the_outcome()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the commands are those of a POSIX shell");
        var ran = await Ww.RunAsync([
            "lock",
            "json",
            "--json",
            .. Join,
            "--",
            "sh",
            "-c",
            "echo $WETWARE_FENCING_TOKEN; printf end; exit 7",
        ]);
        Assert.Matches("""^{"output":"([0-9]+)"}\n{"output":"end"}\n{"fencingToken":\1,"exitCode":7}$""", ran.Output);
        Assert.Equal(7, ran.Code);
    }

    [Fact]
    public async Task A_command_is_stopped_when_its_lock_is_lost()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the commands are those of a POSIX shell");
        using var holder = new WwWatch(["lock", "lost", "--ttl", "6s", .. Join, "--", "sh", "-c", Script]);
        await holder.SaysAsync("token", "");
        await using var client = await Client.WetwareClient.ConnectAsync(
            [live.Nodes[0].Address],
            Client.WetwareClientOptions.Default,
            TestContext.Current.CancellationToken
        );
        foreach (var lease in await client.Session.Locks.GetHoldersAsync("lost", TestContext.Current.CancellationToken))
        {
            await client.Session.Locks.ReleaseAsync("lost", lease.Id, TestContext.Current.CancellationToken);
        }

        Assert.Equal(1, await holder.EndAsync());
        Assert.Contains("lock 'lost' was lost while the command ran", holder.Error.ToString(), StringComparison.Ordinal);
    }
}
