using Wetware.Cli.Tests.Programs;
using Wetware.Client.Identity;
using Wetware.Core.Identity;
using Wetware.Host.Sessions;
using static Wetware.Cli.Tests.Http.ServedNode;

namespace Wetware.Cli.Tests.Http;

/// <summary>The HTTP port with a login, as it is offered to other hosts.</summary>
[Long]
public sealed class HttpLoginTests
{
    [Fact]
    public async Task A_token_has_the_rights_that_the_policy_gives_its_key_at_the_moment()
    {
        using var folder = new Folder();
        using var node = new WwNode("a", folder.FullPath);
        using var alice = IdentityFile.LoadOrCreate(folder.File("alice.pem"));
        using var stranger = PeerKey.Create();
        var (policy, tomorrow) = (folder.File("policy.toml"), DateTimeOffset.UtcNow.AddDays(1));
        await File.WriteAllTextAsync(policy, $"[peer.{alice.Peer}]\nview = true");
        await node.StartAsync(null, "--http", "http://127.0.0.1:0", "--http-login", "--allow", alice.Peer.ToString(), "--policy", policy);

        await ExpectAsync(200, node, "GET /healthz");
        await ExpectAsync(401, node, "GET /metrics");
        string[] useless =
        [
            "",
            "!?",
            LoginToken.Sign(stranger, "ww", tomorrow),
            LoginToken.Sign(alice, "other", tomorrow),
            LoginToken.Sign(alice, "ww", tomorrow.AddDays(-2)),
            LoginToken.Sign(alice, "ww", tomorrow)[..^4] + "AAAA",
        ];
        await Task.WhenAll(useless.Select(token => ExpectAsync(401, node, "GET /api/cluster", "Authorization: Bearer " + token)));

        var login =
            "Authorization: Bearer " + (await Ww.RunAsync("auth", "token", "-i", folder.File("alice.pem"))).Succeeded().Output.Trim();
        Assert.Contains("\"mayChange\":false", await ExpectAsync(200, node, "GET /api/cluster", login), StringComparison.Ordinal);
        string[] denied = ["GET /metrics", "GET /api/logs", "GET /api/keys", "GET /api/topic?name=a", "POST /api/members/a/remove"];
        await Task.WhenAll(denied.Select(line => ExpectAsync(403, node, line, login)));

        using var stream = await SendAsync(node, "GET /api/node", login, "Accept: text/event-stream");
        await File.WriteAllTextAsync(policy + ".new", $"[peer.{alice.Peer}]\nmember-admin = true");
        File.Move(policy + ".new", policy, overwrite: true);
        Assert.StartsWith("data: ", await Patience.For(stream.Content.ReadAsStringAsync(), "the stream to end"), StringComparison.Ordinal);
        await ExpectAsync(403, node, "GET /api/cluster", login);
        using var last = await SendAsync(node, "GET /api/logs", login, "Accept: text/event-stream");
        last.EnsureSuccessStatusCode();
        Assert.Equal(0, await node.StopAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_data_of_a_closed_cluster_needs_a_token_on_loopback_unless_an_option_opens_it(bool isOpened)
    {
        using var folder = new Folder();
        using var node = new WwNode("a", folder.FullPath);
        using var alice = PeerKey.Create();
        await node.StartAsync(null, "--http", "http://127.0.0.1:0", "--allow", $"{alice.Peer}", $"--http-anonymous-dashboard={isOpened}");
        await Patience.Until(() => SendAsync(node, "GET /readyz"), static answer => answer.IsSuccessStatusCode, "readiness");
        foreach (
            var route in (string[])
                ["cluster", "keys", "queues", "recurring", "machines", "crawls", "programs", "detached", "registry", "logs"]
        )
        {
            await ExpectAsync(isOpened ? 200 : 401, node, "GET /api/" + route);
        }

        await ExpectAsync(isOpened ? 404 : 401, node, "POST /api/queue/retry?name=absent");
        await ExpectAsync(401, node, "GET /v1/keys");
        await ExpectAsync(isOpened ? 200 : 401, node, "GET /metrics");
        var login = "Authorization: Bearer " + LoginToken.Sign(alice, "ww", DateTimeOffset.UtcNow.AddDays(1));
        await ExpectAsync(200, node, "GET /api/keys", login);
        Assert.Matches(
            """wetware_http_request_duration_seconds_count{.*"401",http_route="/v1/keys".*} 1""",
            await ExpectAsync(200, node, "GET /metrics", login)
        );
    }

    [Fact]
    public async Task One_account_cannot_take_all_streams()
    {
        using var folder = new Folder();
        using var node = new WwNode("a", folder.FullPath);
        using PeerKey alice = PeerKey.Create(),
            bob = PeerKey.Create();
        await node.StartAsync(
            null,
            "--http",
            "http://127.0.0.1:0",
            "--http-login",
            "--allow",
            alice.Peer.ToString(),
            "--allow",
            bob.Peer.ToString()
        );
        List<HttpResponseMessage> streams = [await OpenAsync(alice)];
        while (streams[^1].IsSuccessStatusCode)
        {
            streams.Add(await OpenAsync(alice));
        }

        streams.Add((await OpenAsync(bob)).EnsureSuccessStatusCode());
        streams.ForEach(static stream => stream.Dispose());

        Task<HttpResponseMessage> OpenAsync(PeerKey key) =>
            SendAsync(
                node,
                "GET /api/node",
                "Authorization: Bearer " + LoginToken.Sign(key, "ww", DateTimeOffset.UtcNow.AddDays(1)),
                "Accept: text/event-stream"
            );
    }

    [Theory]
    [InlineData("ftp://127.0.0.1:8823", "such as http://127.0.0.1:8823")]
    [InlineData("https://127.0.0.1:0", "--http-certificate")]
    public async Task An_unsafe_or_malformed_address_is_refused(string url, string advice) =>
        (await Ww.RunAsync("config", "check", "--http", url)).Refused(2, advice);

    [Fact]
    public async Task A_port_without_tokens_is_offered_to_other_hosts_only_with_a_confirmation()
    {
        (await Ww.RunAsync("config", "check", "--http", "http://0.0.0.0:0", "--insecure")).Refused(2, "--open");
        (await Ww.RunAsync("config", "check", "--http", "http://0.0.0.0:0", "--insecure", "--open")).Succeeded();
        (await Ww.RunAsync("config", "check", "--http", "http://0.0.0.0:0")).Succeeded();
    }

    [Fact]
    public async Task A_node_without_the_port_loads_no_web_server()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "reads /proc");
        using var folder = new Folder();
        using var node = new WwNode("a", folder.FullPath);
        await node.StartAsync();
        Assert.DoesNotMatch(@"(AspNetCore|OpenTelemetry)[\w.]*\.dll", await File.ReadAllTextAsync($"/proc/{node.ProcessId}/maps"));
    }
}
