using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Http;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Rpc;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Crawling;

/// <summary>The HTTP capability of programs, and the guest kits.</summary>
public sealed class ProgramFetchTests
{
    [Theory]
    [InlineData("Example.ORG:443", "example.org", true)]
    [InlineData("bücher.example", "xn--bcher-kva.example", true)]
    [InlineData("*.example.org", "a.b.example.org", true)]
    [InlineData("*.example.org", "example.org", false)]
    [InlineData("*.example.org", "badexample.org", false)]
    [InlineData("example.org", "example.org:8080", false)]
    public void A_grant_names_hosts(string pattern, string host, bool isAllowed) =>
        Assert.Equal(isAllowed, SessionGrant.Parse("http=" + pattern).Allows(ServiceNames.Http, GrantText.Fetch, host));

    [Theory]
    [InlineData("example.org*")]
    [InlineData("example.org%2A")]
    [InlineData("*example.org")]
    [InlineData("https://example.org")]
    [InlineData("a.example,b.example")]
    public void Other_patterns_are_refused(string pattern) =>
        Assert.Throws<WetwareOptionsException>(() => SessionGrant.Parse("http=" + pattern));

    [Theory]
    [Long]
    [InlineData("kit.wasm")]
    [InlineData("kit-rust.wasm")]
    public async Task A_kit_has_queues_keys_transactions_and_fetch(string program)
    {
        var page =
            "<title>Large</title>" + ScriptedSite.Links(Enumerable.Range(0, 20_000).Select(static i => $"{i}")) + new string(' ', 16 << 20);
        await using var site = await ScriptedSite.StartAsync((path, _) => path == "/" ? page : null);
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await WetwareClient.ConnectAsync(cluster.Addresses, cluster.ClientOptions);
        using var output = new MemoryStream();
        var request = new ProcessRequest(site.Root)
        {
            Session = await client.OpenSessionAsync(["queues", "http=" + site.Authority]),
            Grant = ["queues", "http"],
            Output = output,
            Error = output,
        };

        using var process = await client.Session.Processes.StartAsync(
            await File.ReadAllBytesAsync(Path.Combine(AppContext.BaseDirectory, program)),
            request
        );
        await Patience.For(process.WaitAsync(), "the program");

        Assert.Equal(
            "found 0|open 1|leased first 1|leased first 2|committed 0|leased first 3|committed 1|leased second 1|state new|found 0|"
                + "leased kept 1|200 text/html Large 16777216 20000 1|",
            Encoding.UTF8.GetString(output.ToArray()).Replace('\n', '|')
        );
        var jobs = await client.Session.Queues.FindAsync("jobs");
        await Patience.Until(() => jobs.StatsAsync(), static stats => stats is { Ready: 1, Nacked: 3 }, "the return of the last lease");
    }

    [Fact]
    [Long]
    public async Task A_request_needs_its_grant_and_passes_the_address_guard_and_robots_txt()
    {
        await using var other = await ScriptedSite.StartAsync((_, _) => "page");
        await using var site = await ScriptedSite.StartAsync(
            (path, _) => path == "/robots.txt" ? "User-agent: *\nDisallow: /private" : Results.Redirect(other.Root)
        );
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await WetwareClient.ConnectAsync(cluster.Addresses, cluster.ClientOptions);
        var session = await client.OpenSessionAsync(["http=" + site.Authority]);

        Assert.Equal($"302 {other.Root}/", await FetchAsync(session, site.Root));
        Assert.Equal("0 robots.txt forbids it", await FetchAsync(session, site.Root + "/private"));
        await RefusedAsync(session, other.Root, "is not granted");
        await RefusedAsync(session, $"http://user:password@{site.Authority}/", "cannot have a user");
        await RefusedAsync(client.Session, site.Root, "is not public");
        Assert.Equal(["/robots.txt", "/"], site.Requested);
        Assert.Empty(other.Requested);
    }

    [Fact]
    [Long]
    public async Task Only_an_operator_can_name_an_inner_address()
    {
        await using var site = await ScriptedSite.StartAsync((_, _) => "page");
        using var folder = new Folder();
        await using var node = await Host.WetwareNode.StartAsync(
            Host.WetwareOptions.Default with
            {
                DataFolder = folder.FullPath,
                SessionPolicy = new OnlyHttp(),
            }
        );
        await using var client = await WetwareClient.ConnectAsync([node.Addresses[0].ToString()], WetwareClientOptions.Default);

        await RefusedAsync(await client.OpenSessionAsync(["http=" + site.Authority]), site.Root, "is not public");
        Assert.Empty(site.Requested);
    }

    [Theory]
    [Long]
    [InlineData("Crawl-delay: 3000", 200)]
    [InlineData("", 429)]
    public async Task A_delay_or_a_rest_holds_for_all_sessions(string rule, int status)
    {
        var (hours, seen) = (0, new ConcurrentQueue<int>());
        await using var site = await ScriptedSite.StartAsync(
            (path, context) =>
            {
                context.Response.Headers.RetryAfter = "3000";
                if (path != "/robots.txt" || rule.Length > 0)
                {
                    seen.Enqueue(Volatile.Read(ref hours));
                }

                return path == "/robots.txt" ? "User-agent: *\n" + rule : Results.StatusCode(status);
            }
        );
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await WetwareClient.ConnectAsync(cluster.Addresses, cluster.ClientOptions);
        await using var free = await ScriptedSite.StartAsync(static (_, _) => Results.StatusCode(200));
        var both = FetchTwiceAsync();
        while (!both.IsCompleted)
        {
            // This request to another host is a barrier: by its end, any request that is not being delayed has arrived too.
            Assert.Equal("200 ", await FetchAsync(await client.OpenSessionAsync(["http=" + free.Authority]), free.Root));
            Interlocked.Increment(ref hours);
            await cluster.AdvanceAsync(TimeSpan.FromHours(1));
        }

        await both;
        // Each request after the first needs a step of the cluster's clock.
        Assert.Equal(rule.Length > 0 ? 4 : 2, seen.Count);
        Assert.All(seen, static (hour, index) => Assert.True(hour >= index));

        async Task FetchTwiceAsync()
        {
            Assert.Equal($"{status} ", await FetchAsync(await client.OpenSessionAsync(["http=" + site.Authority]), site.Root));
            Assert.Equal($"{status} ", await FetchAsync(await client.OpenSessionAsync(["http=" + site.Authority]), site.Root));
        }
    }

    [Theory]
    [Long]
    [InlineData("moved", "http.fetch=127.0.0.1:")]
    [InlineData("absent", "status 404")]
    public async Task The_sample_crawler_fails_if_its_start_leads_to_no_page(string start, string reason)
    {
        await using var other = await ScriptedSite.StartAsync(static (_, _) => Results.StatusCode(404));
        await using var site = await ScriptedSite.StartAsync(
            (path, _) => path == "/moved" ? Results.Redirect(other.Root + "/") : Results.StatusCode(404)
        );
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await WetwareClient.ConnectAsync(cluster.Addresses, cluster.ClientOptions);
        using var output = new MemoryStream();
        var request = new ProcessRequest(site.Root + "/" + start)
        {
            Session = await client.OpenSessionAsync(["http=" + site.Authority]),
            Grant = ["http"],
            Error = output,
        };

        using var process = await client.Session.Processes.StartAsync(
            await File.ReadAllBytesAsync(Path.Combine(AppContext.BaseDirectory, "crawler.wasm")),
            request
        );
        await Patience.For(process.WaitAsync(), "the program");
        Assert.Contains(reason, Encoding.UTF8.GetString(output.ToArray()), StringComparison.Ordinal);
    }

    [Fact]
    [Long]
    public async Task The_sample_crawler_stores_each_body_and_the_items_of_a_program()
    {
        var (small, large) = ("<title>Small</title><a href=large>x</a>", "<title>Large</title>" + new string('y', 9 << 20));
        await using var site = await ScriptedSite.StartAsync(
            (path, _) =>
                path == "/" ? small
                : path == "/large" ? large
                : null
        );
        await using var cluster = await TestCluster.StartAsync();
        await using var client = await WetwareClient.ConnectAsync(cluster.Addresses, cluster.ClientOptions);
        await using var item = File.OpenRead(Path.Combine(AppContext.BaseDirectory, "extract.wasm"));
        using var error = new MemoryStream();
        var session = await client.OpenSessionAsync(["anchors", "processes", "queues", "blobs", "http=" + site.Authority]);
        var request = new ProcessRequest(site.Root, "site", "-")
        {
            Session = session,
            Grant = session.Granted,
            Input = item,
            Error = error,
        };
        using var process = await client.Session.Processes.StartAsync(
            await File.ReadAllBytesAsync(Path.Combine(AppContext.BaseDirectory, "crawler.wasm")),
            request
        );
        Assert.True((await Patience.For(process.WaitAsync(), "the program")).ExitCode == 0, Encoding.UTF8.GetString(error.ToArray()));

        var results = await ReadAsync("site/results");
        Assert.EndsWith($"length: {small.Length}\n\n{small}", results[0], StringComparison.Ordinal);
        Assert.True(Core.Multiformats.Cid.TryParse(results[1].Split("blob: ")[^1].Trim(), out var blob), results[1]);
        using var body = new MemoryStream();
        await session.Blobs.GetAsync(blob, body);
        Assert.Equal(large, Encoding.UTF8.GetString(body.ToArray()));
        Assert.Equal(
            ["Small", "Large"],
            (await ReadAsync("site/items")).Select(static text => (string?)System.Text.Json.Nodes.JsonNode.Parse(text)!["title"])
        );

        async Task<List<string>> ReadAsync(string queue) =>
            await (await session.Queues.FindAsync(queue))
                .ScanAsync()
                .Select(static one => Encoding.UTF8.GetString(one.Payload.Span))
                .ToListAsync();
    }

    private static async Task RefusedAsync(WetwareSession session, string url, string reason) =>
        Assert.Contains(
            reason,
            (await Assert.ThrowsAnyAsync<RpcException>(() => FetchAsync(session, url))).Message,
            StringComparison.Ordinal
        );

    private static async Task<string> FetchAsync(WetwareSession session, string url)
    {
        using var held = HeldSession.Make(wire => session.Write(wire, [ServiceNames.Http]));
        using var answer = held.Wire.Http.Fetch(url, TestContext.Current.CancellationToken);
        var response = (await answer).Response;
        return $"{response.Status} {PeerText.Read(response.Error)}{string.Concat(TextList.Read(response.Links))}";
    }

    private sealed class OnlyHttp : ISessionPolicy
    {
        public SessionGrant Decide(PeerId account) => SessionGrant.Of(ServiceNames.Http);
    }
}
