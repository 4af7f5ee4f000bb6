using System.Diagnostics;
using System.Text.Json.Nodes;
using Wetware.Cli.Tests.Crashes;
using Wetware.Cli.Tests.Programs;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Http;

/// <summary>Clients in other languages, against three processes of which one is killed. They share one cluster, to save time.</summary>
[Long]
public sealed class ApiClientTests
{
    [Fact]
    public async Task Curl_a_generated_client_and_the_sample_workers_outlive_the_leader()
    {
        Array.ForEach(["curl", "node", "npm", "python3"], Tools.RequireInCi);
        using var folder = new Folder();
        foreach (var file in Directory.GetFiles(Path.Combine(Conformance.Root, "tests", "Cli.Tests", "Http", "TypeScript")))
        {
            File.Copy(file, folder.File(Path.GetFileName(file)));
        }

        string[] install = ["ci", "--prefix", folder.FullPath, "--offline", "--ignore-scripts", "--no-audit", "--no-fund"];
        var installed = await Ww.RunAsync(StartInfo("npm", install), "npm ci");
        var isMissing = installed.Error.Contains("ENOTCACHED", StringComparison.Ordinal);
        Assert.SkipWhen(isMissing && Environment.GetEnvironmentVariable("CI") != "true", "run .ci/npm-cache to get the client generator");
        installed.Succeeded();
        using var trio = await Trio.StartAsync(new Dictionary<string, string> { ["WW_HTTP"] = "http://127.0.0.1:0", ["WW_OPEN"] = "true" });
        await CurlAsync(trio.Nodes[0].Http + "/v1/openapi.json", "-o", folder.File("openapi.json"));
        await RunAsync("npm", "run", "build", "--prefix", folder.FullPath);
        var leader = await trio.LeaderAsync();
        string[] urls = [.. trio.Nodes.OrderBy(node => node != leader).Select(static node => node.Http!)];
        var (doomed, other) = (urls[0] + "/v1", urls[1] + "/v1");

        await CurlAsync("-XPUT", doomed + "/queues/jobs", doomed + "/queues/results");
        string[] once = ["-d", "tea & cake", "-H", "Idempotency-Key: one"];
        var published = await CurlAsync([doomed + "/queues/jobs/messages", .. once]);
        var message = await ReceiveAsync(doomed + "/queues/jobs");
        var revision = JsonNode.Parse(await CurlAsync("-XPUT", doomed + "/keys/a/b", "-d", "old"))!["revision"];

        await RunAsync("node", [folder.File("failover.js"), $"{leader.ProcessId}", .. urls]);
        Assert.False(leader.IsRunning);

        Assert.Equal(published, await CurlAsync([other + "/queues/jobs/messages", .. once]));
        Assert.Equal("tea & cake", (string?)message["text"]);
        await CurlAsync("-XPOST", $"{other}/receipts/{message["receipt"]}/ack");
        await CurlAsync("-XPUT", other + "/keys/a/b", "-d", "new", "-H", $"If-Match: \"{revision}\"");
        Assert.Equal("new", await CurlAsync(urls[2] + "/v1/keys/a/b"));

        foreach (var (program, file) in new[] { ("python3", "worker.py"), ("node", "worker.mjs") })
        {
            var script = Path.Combine(Conformance.Root, "samples", "HttpWorkers", file);
            using var worker = Ww.Start(StartInfo(program, [script, .. urls.Select(static url => url + "/")]));
            try
            {
                await CurlAsync(other + "/queues/jobs/messages", "-d", file);
                Assert.Equal(file.ToUpperInvariant(), (string?)(await ReceiveAsync(other + "/queues/results"))["text"]);
            }
            finally
            {
                worker.Kill(entireProcessTree: true);
                await worker.WaitForExitAsync();
            }
        }
    }

    private static async Task<JsonNode> ReceiveAsync(string queue) =>
        Assert.Single(JsonNode.Parse(await CurlAsync("-XPOST", queue + "/receive?wait=60s&visibility=10m"))!["messages"]!.AsArray())!;

    private static Task<string> CurlAsync(params string[] arguments) => RunAsync("curl", ["-sS", "--fail-with-body", .. arguments]);

    private static async Task<string> RunAsync(string program, params string[] arguments) =>
        (await Ww.RunAsync(StartInfo(program, arguments), $"{program} {string.Join(' ', arguments)}")).Succeeded().Output;

    private static ProcessStartInfo StartInfo(string program, string[] arguments) =>
        new(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
            Environment =
            {
                ["npm_config_update_notifier"] = "false",
                ["no_proxy"] = "127.0.0.1," + Environment.GetEnvironmentVariable("no_proxy"),
            },
        };
}
