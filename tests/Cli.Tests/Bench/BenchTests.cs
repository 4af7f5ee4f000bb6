using System.Text.Json;
using Wetware.Cli.Tests.Disks;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Protocol.Health;

namespace Wetware.Cli.Tests.Bench;

/// <summary><c>ww bench</c> against real nodes. No test looks at a speed.</summary>
[Long]
public sealed class BenchTests : IDisposable
{
    private readonly Folder _folder = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("publish", "HUP")]
    [InlineData("end-to-end", "INT")]
    [InlineData("keys", "INT")]
    public async Task A_load_reports_each_rate_and_leaves_nothing_also_after_an_interrupt(string load, string signal)
    {
        using var node = new WwNode("a", _folder.FullPath);
        await node.StartAsync();
        string[] bench = ["bench", load, "--join", node.Address, "--bytes", "4KiB", "--warm-up", "0"];
        var report = _folder.File("report.html");
        var ended = await Ww.RunAsync([.. bench, "--rate", "20", "--rate", "10", "--duration", "1s", "--json", "--report", report]);

        var first = JsonElement.Parse(ended.Succeeded().OutputLines[0]);
        Assert.Equal((load, 4096, 10), (first.GetProperty("load").GetString(), Number("bytes"), Number("offeredRate")));
        Assert.InRange(Number("operations"), 1, 10);
        Assert.Contains("<p class=verdict>", await File.ReadAllTextAsync(report, Stop), StringComparison.Ordinal);
        Assert.Equal(load == "keys", (await File.ReadAllTextAsync(report, Stop)).Contains("--reads", StringComparison.Ordinal));
        Assert.Empty(await DataAsync(node));

        using var running = new WwWatch([.. bench, "--duration", "1h"]);
        await Patience.Until(() => DataAsync(node), static data => data.Length > 0, "the benchmark's data");
        Assert.Equal(130, await running.InterruptAsync(signal));
        Assert.Empty(await DataAsync(node));

        int Number(string name) => first.GetProperty(name).GetInt32();
    }

    [Theory]
    [InlineData("publish", "has acknowledged")]
    [InlineData("keys", "does not have the last value")]
    public async Task Data_that_vanishes_fails_the_run(string load, string error)
    {
        using var node = new WwNode("a", _folder.FullPath);
        await node.StartAsync();
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Stop);
        string[] reads = load == "keys" ? ["--reads", "100"] : [];
        using var running = new WwWatch([
            "bench",
            load,
            "--join",
            node.Address,
            "--warm-up",
            "0",
            "--duration",
            "10s",
            "--rate",
            "100",
            .. reads,
        ]);
        var name = (await Patience.Until(() => DataAsync(node), static data => data.Length > 0, "the benchmark's data"))[0];
        if (load == "keys")
        {
            Assert.True(await client.Session.Keys.DeleteAsync(name, cancellationToken: Stop));
        }
        else
        {
            var queue = await client.Session.Queues.FindAsync(name, Stop);
            await Patience.Until(() => queue.RemoveAsync(0, Stop), static isRemoved => isRemoved, "the first message");
        }

        Assert.Equal(1, await running.EndAsync());
        Assert.Contains(error, running.Error.ToString(), StringComparison.Ordinal);
        Assert.Empty(await DataAsync(node));
    }

    [Fact]
    public async Task It_stops_before_a_small_disk_raises_an_alarm_and_does_not_start_on_a_full_one()
    {
        using var disk = new SmallDisk(_folder.File("disk"), megabytes: 700);
        using var node = new WwNode("a", disk.Path);
        await node.StartAsync();
        string[] bench = ["bench", "--join", node.Address, "--bytes", "64KiB", "--warm-up", "0", "--duration", "1h"];

        var ended = await Ww.RunAsync(bench);
        Assert.True(ended.Code == 7 && ended.Error.Contains("stopped early", StringComparison.Ordinal), ended.ToString());
        Assert.Contains("p99", ended.Output, StringComparison.Ordinal);
        Assert.DoesNotContain((await node.StatusAsync())!.Conditions, static one =>
            one.Kind is ConditionKind.DiskFull or ConditionKind.LimitNear
        );
        Assert.DoesNotContain("no space", node.Log.ToString(), StringComparison.Ordinal);
        Assert.Empty(await DataAsync(node));

        await disk.FillAsync(Stop);
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Stop);
        await Patience.Until(
            () => client.Session.Members.HealthAsync(Stop),
            static members => members[0].FreeBytes < 200 << 20,
            "the node to notice"
        );
        (await Ww.RunAsync(bench)).Refused(1, "no room for a benchmark");
    }

    [Fact]
    public async Task In_a_closed_cluster_a_missing_right_is_named_and_the_advice_works()
    {
        var (key, tenant, policy) = (_folder.File("authority.pem"), _folder.File("shop.pem"), _folder.File("policy.toml"));
        var authority = Assert.Single((await Ww.RunAsync("auth", "init", "--key", key)).Succeeded().OutputLines);
        using var node = new WwNode("a", _folder.FullPath);
        (await Ww.RunAsync("auth", "issue", Path.Combine(node.Data, "identity.pem"), "--key", key, "--role", "node")).Succeeded();
        (await Ww.RunAsync("auth", "issue", tenant, "--key", key, "--role", "shop")).Succeeded();
        await File.WriteAllTextAsync(policy, "[role.shop]\nqueues = [\"shop/*\"]\n", Stop);
        await node.StartAsync(null, "--authority", authority, "--policy-file", policy);
        foreach (var load in (string[])["publish", "end-to-end", "keys"])
        {
            string[] bench =
            [
                "bench",
                load,
                "--join",
                node.Address,
                "--identity",
                tenant,
                "--warm-up",
                "0",
                "--duration",
                "200ms",
                "--rate",
                "10",
            ];

            var refused = await Ww.RunAsync(bench);
            Assert.True(
                refused.Code == 1 && refused.ErrorLines is [_, var error] && error.Contains("--prefix", StringComparison.Ordinal),
                refused.ToString()
            );
            Assert.Contains("unchecked", (await Ww.RunAsync([.. bench, "--prefix", "shop/"])).Succeeded().Error, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("publishes", "publish, end-to-end or keys")]
    [InlineData("--bytes 9MiB", "--bytes must be between")]
    [InlineData("--bytes 7", "--bytes must be between")]
    [InlineData("keys --bytes 1MiB", "at most 256 KiB")]
    [InlineData("--bytes 8MiB --in-flight 100", "times --bytes")]
    [InlineData("--rate 10 --rate 0", "--rate must be between")]
    [InlineData("--rate fast", "--rate must be")]
    [InlineData("--rate 10 --in-flight 1", "exclude each other")]
    [InlineData("--duration 0", "--duration must be")]
    [InlineData("--reads 50", "only for the load 'keys'")]
    public async Task A_bad_value_is_refused_before_any_connection(string arguments, string error) =>
        (await Ww.RunAsync(["bench", .. arguments.Split(' '), "--join", "127.0.0.1:1"])).Refused(2, error);

    [Fact]
    public async Task A_report_that_cannot_be_written_is_refused_before_any_connection() =>
        (await Ww.RunAsync(["bench", "--report", _folder.File("absent/report.html"), "--join", "127.0.0.1:1"])).Refused(4, "--report");

    /// <summary>The names of all queues and keys.</summary>
    private static async Task<string[]> DataAsync(WwNode node)
    {
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Stop);
        var keys = await client.Session.Keys.ListAsync("", Stop).Select(static entry => entry.Key).ToListAsync(Stop);
        return [.. (await client.Session.Queues.ListAsync(Stop)).Select(static queue => queue.Name), .. keys];
    }
}
