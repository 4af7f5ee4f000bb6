using System.Net;
using System.Net.Sockets;
using Wetware.AspNetCore.Requests;
using Wetware.Cli.Http;
using Wetware.Cli.Tests.Programs;
using static Wetware.Cli.Tests.Http.ServedNode;

namespace Wetware.Cli.Tests.Http;

/// <summary>The HTTP port of an open cluster, where it has no login.</summary>
[Long]
public sealed class HttpPortTests(OpenServedNode served) : IClassFixture<OpenServedNode>
{
    [Theory]
    [InlineData(200, "GET /healthz", "Host: any.example")]
    [InlineData(200, "GET /api/cluster", "Host: localhost:1")]
    [InlineData(200, "GET /api/cluster", "Host: [::1]:1")]
    [InlineData(200, "GET /api/cluster", "Host: WW.example", "Origin: https://WW.example")]
    [InlineData(403, "GET /api/keys", "Host: rebound.example")]
    [InlineData(403, "GET /api/keys", "Host: 127.0.0.1.rebound.example", "Authorization: Bearer x")]
    [InlineData(403, "GET /metrics", "Host: rebound.example")]
    [InlineData(403, "GET /api/keys", "Sec-Fetch-Site: same-site")]
    [InlineData(403, "GET /api/keys", "User-Agent: wetware/1")]
    [InlineData(403, "POST /api/crawls/1/cancel", "Origin: http://127.0.0.1:1")]
    [InlineData(403, "POST /api/crawls/1/cancel", "Origin: null")]
    [InlineData(405, "GET /api/crawls/1/cancel")]
    [InlineData(404, "POST /api/crawls/999/cancel")]
    [InlineData(404, "POST /api/members/zz/remove")]
    [InlineData(400, "POST /api/members/zz/remove?dryRun=true")]
    [InlineData(404, "POST /api/dry-run/members/zz/drain")]
    [InlineData(404, "POST /api/dry-run/queue/purge?name=absent")]
    [InlineData(400, "POST /api/dry-run/policy")]
    [InlineData(400, "POST /api/dry-run/revocation")]
    [InlineData(409, "POST /api/dry-run/policy/clear")]
    [InlineData(404, "GET /api/queue?name=absent", "Accept: text/event-stream")]
    [InlineData(400, "GET /api/queue")]
    [InlineData(400, "GET /api/crawls/-1")]
    [InlineData(400, "GET /api/logs?level=loud")]
    public Task A_request_gets_its_status(int status, string line, params string[] headers) =>
        ExpectAsync(status, served.Node, line, headers);

    [Fact]
    public async Task A_crawl_under_another_name_reads_nothing_from_the_port()
    {
        await served.Session.Keys.PutAsync("private", "secret"u8.ToArray());
        Assert.Equal("secret", await ExpectAsync(200, served.Node, "GET /v1/keys/private"));
        var crawl = await Ww.RunAsync(
            "crawl",
            served.Node.Http + "/v1/keys/private",
            "--user-agent",
            "Mozilla/5.0",
            "--json",
            "--join",
            served.Node.Address
        );
        Assert.True(crawl.Output.Contains("status 403", StringComparison.Ordinal), crawl.ToString());
    }

    [Fact]
    public async Task A_name_of_a_process_is_registered_found_defended_and_removed()
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        foreach (var (process, status) in new[] { (7, 201), (7, 201), (8, 409), (-1, 400) })
        {
            using var body = new StringContent($$"""{"name": "a/b", "node_id": 1, "process_id": {{process}} }""");
            using var answer = await http.PostAsync(served.Node.Http + "/api/registry", body);
            Assert.Equal(status, (int)answer.StatusCode);
        }

        await ExpectAsync(404, served.Node, "GET /api/registry/a/b?environment=other");
        foreach (var line in new[] { "GET /api/registry", "GET /api/registry/a%2Fb", "DELETE /api/registry/a/b" })
        {
            Assert.Contains("\"node_id\":1,\"process_id\":7", await ExpectAsync(200, served.Node, line), StringComparison.Ordinal);
        }

        await ExpectAsync(404, served.Node, "GET /api/registry/a/b");
    }

    [Theory]
    [InlineData("")]
    [InlineData("{")]
    [InlineData("[1]")]
    [InlineData("""{"\ud800": 1}""")]
    [InlineData("""{"name": "\ud800", "node_id": 1, "process_id": 1}""")]
    [InlineData("""{"name": "x", "node_id": 1, "process_id": 1, "environment": 5}""")]
    public async Task A_malformed_entry_is_told_what_it_must_be(string json)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var body = new StringContent(json);
        using var answer = await http.PostAsync(served.Node.Http + "/api/registry", body);
        Assert.Equal(400, (int)answer.StatusCode);
        Assert.StartsWith("""{"error":"the body must be""", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Metrics_are_in_the_text_format_whatever_a_queue_is_called()
    {
        await (await served.Session.Queues.OpenAsync("a\"b\\c")).PublishAsync(new byte[3]);
        var text = await ExpectAsync(200, served.Node, "GET /metrics");
        Assert.Matches("""\nwetware_queue_size_bytes\{messaging_destination_name="a\\"b\\\\c",.*\} 3\n""", text);
        Assert.Contains("\nwetware_cluster_others_total 0\n", text, StringComparison.Ordinal);
        Assert.Matches("""\nwetware_raft_busy_time_seconds_total [0.]*[1-9]""", text);
        Assert.Contains("wetware_log_sync_duration_seconds_bucket{le=\"+Inf\"} ", text, StringComparison.Ordinal);
        Assert.All(text.TrimEnd().Split('\n'), line =>
            Assert.Matches("""^(# (HELP|TYPE) .*|\w+(\{(\w+="([^"\\]|\\.)*",?)+\})? \S+)$""", line)
        );
    }

    [Fact]
    public async Task Streams_are_limited_and_a_closed_one_makes_room()
    {
        const string Listen = "GET /api/topic?name=quiet";
        // One after another, because too many connections that have not sent a request yet push each other out.
        var open = new HttpResponseMessage[HttpLimits.StreamsMax];
        for (var i = 0; i < open.Length; i++)
        {
            open[i] = await SendAsync(served.Node, Listen);
        }

        await ExpectAsync(429, served.Node, Listen);
        await ExpectAsync(200, served.Node, "GET /readyz");
        Array.ForEach(open, static stream => stream.Dispose());
        using var next = await Patience.Until(
            () => SendAsync(served.Node, "GET /api/queue?name=absent", "Accept: text/event-stream"),
            static answer => answer.StatusCode == HttpStatusCode.NotFound,
            "room for a stream"
        );
    }

    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    public async Task Silent_connections_do_not_keep_probes_out(int addresses)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs more loopback addresses");
        var flood = new List<TcpClient>();
        while (flood.Count < PortLimits.StrangersMax + 10)
        {
            flood.Add(new TcpClient(IPEndPoint.Parse($"127.0.0.{9 + (flood.Count % addresses)}:0")));
            await flood[^1].ConnectAsync(IPAddress.Loopback, new Uri(served.Node.Http!).Port);
        }

        using var probe = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        Assert.Equal("ok\n", await probe.GetStringAsync(served.Node.Http + "/healthz"));
        flood.ForEach(static client => client.Dispose());
    }
}
