using System.Text;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.Crashes;

/// <summary>Nodes whose clocks are wrong by hours.</summary>
[Long]
public sealed class ClockTests : IDisposable
{
    private const string Faketime = "/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1";
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("-5h")]
    [InlineData("+5h")]
    public async Task A_node_that_comes_back_with_another_time_is_a_member_as_before(string off)
    {
        Assert.SkipUnless(File.Exists(Faketime), "needs faketime");
        using var first = new WwNode("a", _folder.FullPath);
        await first.StartAsync();
        using (var before = new WwNode("b", _folder.FullPath, first.Address))
        {
            await before.StartAsync();
            await ListAsync(first, 2);
            Assert.Equal(0, await before.StopAsync());
        }

        await ListAsync(first, 1);
        using var after = new WwNode("b", _folder.FullPath) { Environment = Pretend("FAKETIME", off) };
        await after.StartAsync();
        await ListAsync(first, 2);
        Assert.NotNull(await after.StatusAsync());
        var difference = off[0] == '-' ? "behind the time of the cluster" : "ahead of the time of the cluster";
        await after.Log.FirstAsync(line => line.Contains(difference, StringComparison.Ordinal), "a word on the difference");
        if (off[0] == '-')
        {
            await after.Log.FirstAsync(
                static line => line.Contains("behind the latest time at which this node has started", StringComparison.Ordinal),
                "a word on the clock"
            );
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_leader_that_restarts_hours_ahead_removes_no_data(bool allRestart)
    {
        Assert.SkipUnless(File.Exists(Faketime), "needs faketime");
        using var leader = new WwNode("a", _folder.FullPath);
        await leader.StartAsync();
        // Node b has a longer election timeout, so node a is elected again.
        var patient = new Dictionary<string, string>(StringComparer.Ordinal) { ["WW_ELECTION_TICKS"] = "60" };
        using var voter = new WwNode("b", _folder.FullPath, leader.Address) { Environment = patient };
        await voter.StartAsync();
        await Patience.Until(voter.StatusAsync, static status => status?.Voters.Length == 2, "two voters");
        (await Ww.RunAsync("kv", "put", "k", "v", "--ttl", "1h", "--join", voter.Address)).Succeeded();

        leader.Kill();
        if (allRestart)
        {
            voter.Kill();
        }

        using var ahead = new WwNode("a", _folder.FullPath, voter.Address) { Environment = Pretend("FAKETIME", "+9h") };
        await Task.WhenAll(ahead.StartAsync(), allRestart ? voter.StartAsync() : Task.CompletedTask);
        (await Ww.RunAsync("kv", "put", "later", "v", "--join", voter.Address)).Succeeded();
        (await Ww.RunAsync("kv", "get", "k", "--join", voter.Address)).Succeeded();
    }

    [Theory]
    [InlineData("-3h")]
    [InlineData("+3h")]
    public async Task Setting_the_leaders_clock_does_not_affect_leases_and_delays(string jump)
    {
        Assert.SkipUnless(File.Exists(Faketime), "needs faketime");
        var (limit, clock) = (TestContext.Current.CancellationToken, Path.Combine(_folder.FullPath, "clock"));
        await File.WriteAllTextAsync(clock, "+0", limit);
        using var node = new WwNode("a", _folder.FullPath) { Environment = Pretend("FAKETIME_TIMESTAMP_FILE", clock) };
        await node.StartAsync();
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, limit);
        var queue = await client.Session.Queues.OpenAsync("q", cancellationToken: limit);
        await queue.PublishAsync("held"u8.ToArray(), cancellationToken: limit);
        var held = Assert.Single((await LeaseAsync()).Messages);
        await queue.PublishAsync("later"u8.ToArray(), new PublishOptions { Delay = TimeSpan.FromSeconds(2) }, limit);

        await File.WriteAllTextAsync(clock, jump, limit);
        await node.Log.FirstAsync(static line => line.Contains("clock jumped 03:00:0", StringComparison.Ordinal), "a word on the clock");
        var later = await Patience.Until(LeaseAsync, static reply => reply.Messages.Count > 0, "the delayed message");
        Assert.Equal("later", Encoding.UTF8.GetString(Assert.Single(later.Messages).Payload.Span));
        var ack = QueueCommand.Transact(QueueOperation.Ack(queue.Id, held.Token));
        Assert.Equal(QueueStatus.Ok, (await client.Session.Queues.Commands.ExecuteAsync(ack, limit)).Status);

        // A new group has the time of the cluster too.
        await queue.PublishAsync("kept"u8.ToArray(), new PublishOptions { TimeToLive = TimeSpan.FromHours(1) }, limit);
        (await Ww.RunAsync("group", "split", "1", "q", "--yes", "--join", node.Address)).Succeeded();
        (await Ww.RunAsync("queue", "pub", "q", "last", "--join", node.Address)).Succeeded();
        Assert.Contains("kept", (await Ww.RunAsync("queue", "peek", "q", "--join", node.Address)).Succeeded().OutputLines);

        async Task<QueueReply> LeaseAsync() =>
            await client.Session.Queues.Commands.ExecuteAsync(QueueCommand.Lease(queue.Id, 2, visibilityMilliseconds: 3_600_000), limit);
    }

    /// <summary>
    /// The environment variables that give a process a wrong clock. They preload libfaketime directly, because the command faketime runs
    /// the node as a child, which would survive a kill.
    /// </summary>
    private static Dictionary<string, string> Pretend(string variable, string value) =>
        new(StringComparer.Ordinal)
        {
            ["LD_PRELOAD"] = Faketime,
            [variable] = value,
            ["FAKETIME_NO_CACHE"] = "1",
            ["FAKETIME_DONT_FAKE_MONOTONIC"] = "1",
            ["FAKETIME_FORCE_MONOTONIC_FIX"] = "0",
        };

    private static Task<Ended> ListAsync(WwNode node, int peers) =>
        Patience.Until(
            () => Ww.RunAsync("ls", "--join", node.Address),
            list => list.OutputLines.Count == peers,
            $"{peers} peers in the table"
        );
}
