using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Tests.Processes;

namespace Wetware.Host.Tests.Stories;

[Long]
[Simulated]
public class NameTests
{
    [Fact]
    public async Task A_name_is_unique_and_ends_with_its_process_or_its_node()
    {
        await using var cluster = await ClusterSteps.MeetAsync(2, othersVote: false);
        var (here, there) = (cluster.Nodes[0], cluster.Nodes[1]);
        var names = here.Session.Names;
        using var first = await Dialogue.StartAsync(there, "named", "boss");
        Assert.Equal("named", await first.ReadAsync());
        var boss = new ProcessAddress(there.Server, first.Process.Pid);
        Assert.Equal(boss, await names.GetAsync("boss"));
        using var rival = await Dialogue.StartAsync(here, "named", "boss");
        Assert.Contains("has the name 'default/boss'", await rival.ReadAsync(), StringComparison.Ordinal);
        Assert.Null(await names.GetAsync("boss", "staging"));
        await names.PutAsync("boss", boss, "staging");
        var absent = await Assert.ThrowsAnyAsync<WetwareException>(() => names.PutAsync("other", boss with { Process = 999 }));
        Assert.Equal(FailureReason.NotFound, absent.Reason);

        using var second = await Dialogue.StartAsync(there, "named", "second");
        Assert.Equal("named", await second.ReadAsync());
        await first.Process.KillAsync();
        await Dialogue.UntilAsync(async () => (await names.ListAsync()).Keys.SequenceEqual(["second"]));
        Assert.Empty(await names.ListAsync("staging"));

        await there.DisposeAsync();
        await Dialogue.UntilAsync(async () => await names.GetAsync("second") is null);
        var race = Enumerable.Range(1, 8).Select(i => names.PutAsync("second", new ProcessAddress(new ServerId(1), (ulong)i))).ToList();
        await Task.WhenAll(race).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        var winner = race.IndexOf(Assert.Single(race, static put => put.IsCompletedSuccessfully)) + 1;
        Assert.Equal((ulong)winner, (await names.RemoveAsync("second"))?.Process);
    }

    [Fact]
    public async Task Workers_find_a_gateway_by_name_and_send_it_their_capabilities()
    {
        await using var cluster = await ClusterSteps.MeetAsync(2);
        using var gateway = await Dialogue.StartAsync(cluster.Nodes[0], "pool", "gateway", "100", "1000");
        Assert.Equal("waiting for workers", await gateway.ReadAsync());
        using var worker = await Dialogue.StartAsync(cluster.Nodes[1], "pool", "worker");
        Assert.Equal(["25 primes below 100", "168 primes below 1000"], [await gateway.ReadAsync(), await gateway.ReadAsync()]);
        Assert.StartsWith("2 jobs done", await worker.ReadAsync(), StringComparison.Ordinal);
    }
}
