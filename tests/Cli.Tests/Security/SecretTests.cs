using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Wetware.AspNetCore;
using Wetware.Cli.Tests.Http;
using Wetware.Cli.Tests.Programs;
using Wetware.Host;
using static Wetware.Cli.Tests.Http.ServedNode;

namespace Wetware.Cli.Tests.Security;

/// <summary>A cluster's secret in <c>ww</c>, and the tokens that it gives.</summary>
public sealed class SecretTests : IDisposable
{
    private const string Secret = "0123456789abcdefghijklmnopqrstuv";

    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Medium]
    public async Task A_default_node_serves_its_user_and_only_the_probes_to_others()
    {
        using var node = new WwNode("a", _folder.FullPath);
        await node.StartAsync(null, "--http", "http://127.0.0.1:0");
        (await Ww.RunAsync("kv", "put", "k", "v", "--join", node.Address, "--timeout", "60")).Succeeded();
        (string, string)[] other = [("XDG_CONFIG_HOME", _folder.File("other"))];
        (await Ww.RunAsync(other, "kv", "get", "k", "--join", node.Address, "--timeout", "60")).Refused(3, "it needs a secret");

        var (own, metrics, foreign) = (await LoginAsync([]), await LoginAsync([], "--metrics"), await LoginAsync(other));
        foreach (var line in (string[])["GET /metrics", "GET /v1/keys/k", "GET /api/keys", "GET /api/cluster", "GET /api/health"])
        {
            await ExpectAsync(401, node, line, "Authorization: ");
            await ExpectAsync(401, node, line, foreign);
            await ExpectAsync(200, node, line, own);
            await ExpectAsync(line.Contains("keys", StringComparison.Ordinal) ? 403 : 200, node, line, metrics);
        }

        await ExpectAsync(200, node, "GET /healthz", "Authorization: ");

        // The token of a key has the rights of its certificate, and none without one.
        var viewer = _folder.File("viewer.pem");
        (await Ww.RunAsync("auth", "issue", viewer, "--role", "viewer")).Succeeded();
        await ExpectAsync(200, node, "GET /v1/keys/k", await LoginAsync([], "--identity", viewer));
        var (lost, copy) = (_folder.File("lost.pem"), _folder.File("copy.pem"));
        (await Ww.RunAsync("auth", "issue", lost, "--role", "viewer")).Succeeded();
        File.Copy(lost, copy);
        await ExpectAsync(401, node, "GET /v1/keys/k", await LoginAsync([], "--identity", copy));
        (await Ww.RunAsync([("WW_SECRET", Secret)], "auth", "token", "--identity", copy)).Refused(2, "ww auth issue");

        // Each token has a key of its own, but a retry with the next one is still a duplicate.
        await ExpectAsync(200, node, "PUT /v1/queues/q");
        var first = await ExpectAsync(201, node, "POST /v1/queues/q/messages", own, "Idempotency-Key: a");
        Assert.Equal(first, await ExpectAsync(201, node, "POST /v1/queues/q/messages", node.Login!, "Idempotency-Key: a"));

        static async Task<string> LoginAsync((string, string)[] variables, params string[] more) =>
            "Authorization: Bearer " + (await Ww.RunAsync(variables, ["auth", "token", .. more])).Succeeded().Output.Trim();
    }

    [Fact]
    [Long]
    public async Task The_advice_for_a_node_on_a_network_closes_it()
    {
        string[] check = ["config", "check", "--listen", "0.0.0.0:8822", "--data", _folder.File("a")];
        (await Ww.RunAsync(check)).Refused(2, "'ww auth secret ww.secret'", "WW_SECRET_FILE");
        var file = _folder.File("ww.secret");
        Assert.Empty((await Ww.RunAsync("auth", "secret", file)).Succeeded().Output);
        (await Ww.RunAsync([("WW_SECRET_FILE", file)], check)).Succeeded();
        (await Ww.RunAsync([("WW_SECRET", "")], check)).Refused(2, "WW_SECRET is empty");
        (await Ww.RunAsync("auth", "secret", file)).Refused(1, "exists");
    }

    [Fact]
    [Long]
    public async Task No_output_repeats_a_secret()
    {
        var file = _folder.File("ww.toml");
        List<Ended> runs =
        [
            (await Ww.RunAsync([("WW_SECRET", Secret)], "config", "show")).Succeeded(),
            await Ww.RunAsync([("WW_SECRET", Secret[1..])], "config", "check"),
            await Ww.RunAsync([("WW_SECRET_FILE", Secret)], "ls"),
            await Ww.RunAsync("start", "--secret", Secret),
            await Ww.RunAsync("ls", "--secret", Secret, "--secret", Secret + "w"),
        ];
        foreach (var value in (string[])[Secret, "x" + Secret, $"['{Secret}', 'short']", $"'{Secret}"])
        {
            await File.WriteAllTextAsync(file, $"secret = {value}\n", TestContext.Current.CancellationToken);
            runs.Add(await Ww.RunAsync("config", "show", "--config", file));
        }

        Assert.All(runs.Skip(1), static run => Assert.Equal(2, run.Code));
        Assert.All(runs, static run => Assert.DoesNotContain(Secret[4..20], run.Output + run.Error, StringComparison.Ordinal));
    }

    [Fact]
    [Long]
    public async Task A_new_certificate_needs_a_role_and_can_be_signed_with_the_secret()
    {
        (string, string)[] given = [("WW_SECRET", Secret)];
        var alice = _folder.File("alice.pem");
        (await Ww.RunAsync(given, "auth", "issue", alice)).Refused(2, "needs --role");
        Assert.False(File.Exists(alice));
        var peer = (await Ww.RunAsync(given, "auth", "issue", alice, "--role", "shop")).Succeeded().Output.Trim();

        using var node = new WwNode("a", _folder.FullPath) { Environment = new Dictionary<string, string> { ["WW_SECRET"] = Secret } };
        await node.StartAsync();
        string[] join = ["--join", node.Address, "--timeout", "60"];
        Assert.Contains("roles  shop", (await Ww.RunAsync(["whoami", "-i", alice, .. join])).Succeeded().OutputLines);
        (await Ww.RunAsync(["backup", _folder.File("backup"), "-i", alice, .. join])).Refused(1, "is not granted");
        (await Ww.RunAsync(given, ["auth", "revoke", peer, .. join])).Succeeded();
        (await Ww.RunAsync(["whoami", "-i", alice, .. join])).Refused(3, "it may not let peer");
    }

    /// <summary>The connections are on loopback, and are given the addresses of a network.</summary>
    [Theory]
    [Medium]
    [InlineData("10.0.0.2", "http", false, 403)]
    [InlineData("10.0.0.2", "http", true, 200)]
    [InlineData("10.0.0.2", "https", false, 200)]
    [InlineData("10.0.0.1", "http", false, 200)]
    public async Task A_token_crosses_a_network_in_plain_text_only_if_that_is_declared(
        string from,
        string scheme,
        bool isTrusted,
        int status
    )
    {
        await using var node = await WetwareNode.StartAsync(new() { DataFolder = _folder.File("a"), Secret = Secret });
        await node.WhenReadyAsync();
        await using var web = await ApiApp.StartAsync(
            services => services.AddSingleton(node),
            app =>
            {
                app.Use(
                    (context, next) =>
                    {
                        context.Connection.LocalIpAddress = IPAddress.Parse("10.0.0.1");
                        context.Connection.RemoteIpAddress = IPAddress.Parse(from);
                        context.Request.Scheme = scheme;
                        return next(context);
                    }
                );
                app.MapWetware(new() { Probes = true, TrustedNetwork = isTrusted });
            },
            prefix: ""
        );
        await web.ExpectAsync(status, "GET /v1/keys", $"Authorization: Bearer {node.CreateHttpToken(TimeSpan.FromHours(1))}");
        await web.ExpectAsync(status == 200 ? 401 : 403, "GET /v1/keys");
        await web.ExpectAsync(200, "GET /healthz");
    }

    [Theory]
    [Medium]
    [InlineData(null, 200)]
    [InlineData(Secret, 401)]
    public async Task Anonymous_requests_reach_the_data_only_until_access_control_is_chosen(string? secret, int status)
    {
        await using var node = await WetwareNode.StartAsync(new() { DataFolder = _folder.File("a"), Secret = secret });
        await node.WhenReadyAsync();
        await using var web = await ApiApp.StartAsync(
            services => services.AddSingleton(node),
            static app => app.MapWetware(new() { AllowAnonymous = true })
        );
        await web.ExpectAsync(status, "PUT /keys/k v");
        await node.Session.Members.SetPolicyAsync("[anyone]");
        await web.ExpectAsync(401, "GET /keys/k");
    }
}
