using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Wetware.AspNetCore;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Client.Identity;
using Wetware.Core.Identity;
using Wetware.Host;
using Wetware.Host.Hosting;
using Wetware.Host.Sessions;

namespace Wetware.Cli.Tests.Http;

/// <summary>Who can use the endpoints of an embedding application.</summary>
[Long]
public sealed class ApiAccessTests
{
    [Fact]
    public async Task An_open_cluster_is_served_only_on_request()
    {
        using var folder = new Folder();
        using var anybody = PeerKey.Create();
        await using var web = await ApiApp.StartAsync(
            services => services.AddWetware(_ => Options(folder)),
            static app =>
            {
                app.MapWetware();
                app.MapGroup("/ops")
                    .MapWetware(
                        new()
                        {
                            Api = false,
                            Dashboard = true,
                            Probes = true,
                        }
                    );
                app.MapGroup("/all").MapWetware(new() { Dashboard = true, AllowAnonymous = true });
                app.MapGroup("/dev")
                    .MapWetware(
                        new()
                        {
                            Dashboard = true,
                            AllowAnonymous = true,
                            LoopbackOnly = true,
                        }
                    );
                app.MapGet("/v1/own", static () => "own");
            },
            prefix: ""
        );
        await web.Host.Services.GetRequiredService<WetwareNode>().WhenReadyAsync();
        await web.ExpectAsync(401, "GET /v1/keys");
        await web.ExpectAsync(401, "GET /v1/keys", Login(anybody));
        await web.ExpectAsync(401, "GET /ops/api/keys");
        await web.ExpectAsync(404, "GET /ops/v1/keys");
        await web.ExpectAsync(404, "GET /healthz");
        await web.ExpectAsync(200, "GET /ops/readyz");
        await web.ExpectAsync(200, "GET /ops/trafficz");
        await web.ExpectAsync(200, "GET /all/api/keys");
        await web.ExpectAsync(200, "GET /dev/api/keys");
        await web.ExpectAsync(404, "GET /dev/api/keys", "X-Forwarded-For: 127.0.0.1");
        Assert.True((await web.ExpectAsync(200, "GET /ops")).Headers.Contains("Content-Security-Policy"));
        Assert.False((await web.ExpectAsync(200, "GET /v1/own")).Headers.Contains("Content-Security-Policy"));

        using var watch = await web.BeginAsync("GET /all/v1/watch/keys");
        web.Host.Lifetime.StopApplication();
        Assert.Contains("reset", await Patience.For(watch.Content.ReadAsStringAsync(), "the end of the watch"), StringComparison.Ordinal);
        await web.ExpectAsync(503, "GET /ops/readyz");
        await web.ExpectAsync(503, "GET /ops/trafficz");
        await web.ExpectAsync(503, "GET /all/v1/watch/keys");

        // Any other status would end an EventSource for good.
        foreach (var stream in (string[])["v1/watch/keys", "v1/watch/peers", "api/keys"])
        {
            Assert.Equal("problem", Assert.Single(await web.EventsAsync(2, "/all/" + stream, "Accept: text/event-stream")).EventType);
        }
    }

    [Fact]
    public async Task A_closed_cluster_applies_tokens_policy_and_quotas()
    {
        using var folder = new Folder();
        using PeerKey shop = PeerKey.Create(),
            clerk = PeerKey.Create(),
            stranger = PeerKey.Create();
        var policy = folder.File("policy.toml");
        await File.WriteAllTextAsync(
            policy,
            $$"""
            [peer.{{shop.Peer}}]
            queues = { publish = "shop", manage = "shop", read = "shop/*", bytes-max = "4KiB" }
            [peer.{{clerk.Peer}}]
            machines = true
            """
        );
        var options = Options(folder) with
        {
            Allow = [$"{shop.Peer}", $"{clerk.Peer}"],
            PolicyFile = policy,
            Machines = [ApiCluster.Machine],
        };
        await using var web = await ApiApp.StartAsync(
            services => services.AddWetware(_ => options),
            static app => app.MapWetware(new() { AllowAnonymous = true })
        );
        var node = web.Host.Services.GetRequiredService<WetwareNode>();
        await node.WhenReadyAsync();
        var login = Login(shop);
        Assert.Equal("Bearer", $"{(await web.ExpectAsync(401, "GET /queues")).Headers.WwwAuthenticate}");
        await web.ExpectAsync(401, "GET /queues", Login(stranger));
        await web.ExpectAsync(200, "PUT /queues/shop", login);
        var record = $"/keys/ww/http/{SessionRights.NumberOf(shop.Peer):x8}/a";
        string[] denied =
        [
            "PUT /queues/other",
            "POST /queues/other/messages x",
            "POST /queues/shop/receive",
            "PUT /keys/shop/a x",
            "GET /keys",
            "GET /watch/keys",
            "GET /peers",
            "GET /watch/peers",
            "POST /locks/a",
            "POST /machines/length/queries",
            $"PUT {record} x",
            $"GET {record}",
        ];
        await Task.WhenAll(denied.Select(line => web.ExpectAsync(403, line, login)));
        await web.ExpectAsync(403, "GET /queues", Login(clerk));
        await web.ExpectAsync(403, "PUT /keys/a x", Login(clerk));

        // Neither account may write keys, and each has idempotency keys of its own.
        var publish = "POST /queues/shop/messages " + new string('x', 3_000);
        await web.ExpectAsync(201, publish, login, "Idempotency-Key: k");
        await web.ExpectAsync(429, publish, login, "Idempotency-Key: l");
        await web.ExpectAsync(201, publish, login, "Idempotency-Key: k");
        await Patience.Until(
            () => web.SendAsync("POST /machines/length/commands x", Login(clerk), "Idempotency-Key: k"),
            static answer => answer.Text == "1",
            "the machine"
        );

        using var watch = (await web.BeginAsync("GET /watch/keys?prefix=shop/", login)).EnsureSuccessStatusCode();
        await File.WriteAllTextAsync(policy + ".new", $"[peer.{shop.Peer}]\nview = true\n[peer.{clerk.Peer}]\nmachines = true");
        File.Move(policy + ".new", policy, overwrite: true);
        node.Reload();
        await Patience.For(watch.Content.ReadAsStringAsync(), "the end of the watch");
        await web.ExpectAsync(403, "POST /queues/shop/messages x", login);
        await web.ExpectAsync(200, "GET /peers", login);
    }

    [Fact]
    public async Task A_worker_with_idempotency_keys_drains_a_queue_far_beyond_its_quota()
    {
        using var folder = new Folder();
        using var worker = PeerKey.Create();
        var policy = folder.File("policy.toml");
        await File.WriteAllTextAsync(
            policy,
            $"[peer.{worker.Peer}]\nqueues = {{ publish = 'q', consume = 'q', write = 'k/*', bytes-max = '4KiB' }}"
        );
        var options = Options(folder) with { Allow = [$"{worker.Peer}"], PolicyFile = policy };
        await using var web = await ApiApp.StartAsync(services => services.AddWetware(_ => options), static app => app.MapWetware());
        var node = web.Host.Services.GetRequiredService<WetwareNode>();
        await (await node.Session.Queues.OpenAsync("q")).PublishAsync(new byte[1]);
        await Task.WhenAll(Enumerable.Range(0, 12).Select(i => node.Session.Keys.PutAsync($"k/{i}", new byte[200_000])));
        await node.WhenReadyAsync();
        var login = Login(worker);
        await web.ExpectAsync(429, "POST /queues/q/messages x", login, "Idempotency-Key: 1");
        var receipt = (await web.ExpectAsync(200, "POST /queues/q/receive", login, "Idempotency-Key: 2"))["messages"][0]!["receipt"];
        await web.ExpectAsync(204, $"POST /receipts/{receipt}/extend", login, "Idempotency-Key: 3");
        await web.ExpectAsync(204, $"POST /receipts/{receipt}/ack", login, "Idempotency-Key: 4");
    }

    [Fact]
    public async Task An_account_repeats_the_command_of_a_machine_through_the_other_entry()
    {
        using var folder = new Folder();
        using var own = IdentityFile.LoadOrCreate(folder.File("own.pem"), KeyKind.Ecdsa);
        using var other = PeerKey.Create();
        await File.WriteAllTextAsync(
            folder.File("policy.toml"),
            $"[peer.{own.Peer}]\nmachines = true\n[peer.{other.Peer}]\nmachines = true"
        );
        var options = Options(folder) with
        {
            Allow = [$"{own.Peer}", $"{other.Peer}"],
            PolicyFile = folder.File("policy.toml"),
            Machines = [ApiCluster.Machine],
        };
        await using var web = await ApiApp.StartAsync(services => services.AddWetware(_ => options), static app => app.MapWetware());
        var node = web.Host.Services.GetRequiredService<WetwareNode>();
        await node.WhenReadyAsync();
        await node.Session.Machines.Get("length").ExecuteAsync("x"u8);
        await using var client = await WetwareClient.ConnectAsync(
            [$"{node.Addresses[0]}"],
            new() { IdentityFile = folder.File("own.pem") }
        );
        var machine = client.Session.Machines.Get("length");
        Assert.Equal("2"u8.ToArray(), await machine.ExecuteAsync("x"u8, "a"));
        Assert.Equal(("2", "3", "4"), (await PostAsync(own, "a"), await PostAsync(own, "b"), await PostAsync(other, "a")));
        Assert.Equal("3"u8.ToArray(), await machine.ExecuteAsync("x"u8, "b"));
        Assert.Equal("2"u8.ToArray(), await node.Session.Machines.Get("length").ExecuteAsync("x"u8, "a"));
        await web.ExpectAsync(422, "POST /machines/length/commands y", Login(own), "Idempotency-Key: a");

        async Task<string> PostAsync(PeerKey account, string key) =>
            (await web.ExpectAsync(200, "POST /machines/length/commands x", Login(account), $"Idempotency-Key: {key}")).Text;
    }

    [Fact]
    public async Task Only_the_right_to_manage_pauses_retries_and_drops_on_the_page_and_in_the_api()
    {
        using var folder = new Folder();
        using var worker = PeerKey.Create();
        var policy = folder.File("policy.toml");
        await File.WriteAllTextAsync(policy, $"[peer.{worker.Peer}]\nqueues = {{ consume = \"jobs\" }}\n");
        await using var web = await ApiApp.StartAsync(
            services => services.AddWetware(_ => Options(folder) with { Allow = [$"{worker.Peer}"], PolicyFile = policy }),
            static app => app.MapWetware(new() { Dashboard = true }),
            prefix: ""
        );
        var queues = web.Host.Services.GetRequiredService<WetwareSession>().Queues;
        var jobs = await queues.OpenAsync("jobs", new(AttemptsMax: 1));
        await jobs.PublishAsync(new byte[1]);
        await (await jobs.ConsumeAsync().FirstAsync()).FailAsync("broken");

        Assert.Contains(
            "broken",
            (await web.ExpectAsync(200, "GET /api/queue?name=jobs&state=dead", Login(worker))).Text,
            StringComparison.Ordinal
        );
        foreach (
            var verb in (string[])["pause?", "resume?", "retry?letter=0:jobs&", "drop?all=true&", "run?offset=0&", "give-up?offset=0&"]
        )
        {
            await web.ExpectAsync(403, $"POST /api/queue/{verb}name=jobs", Login(worker));
        }

        await web.ExpectAsync(403, "POST /v1/queues/jobs/pause", Login(worker));
        await web.ExpectAsync(403, "POST /v1/queues/jobs/dead/drop?all", Login(worker));
        await web.ExpectAsync(403, "POST /v1/queues/jobs/retries/run?offsets=0", Login(worker));
        await web.ExpectAsync(403, "POST /v1/queues/jobs/retries/give-up?offsets=0", Login(worker));
        Assert.True(await queues.DescribeAsync("jobs") is { IsPaused: false, DeadLetterCount: 1 });
    }

    [Fact]
    public async Task An_endpoint_that_does_not_choose_between_two_queues_shows_before_its_first_request()
    {
        using var folder = new Folder();
        await using var web = await ApiApp.StartAsync(
            services =>
            {
                var wetware = new WetwareBuilder(services.AddWetware(_ => Options(folder)));
                wetware.AddQueue<int>("a");
                wetware.AddQueue<int>("b");
                wetware.AddQueue<long>("c");
                wetware.AddQueue<long>("d");
            },
            static app =>
            {
                app.MapPost("/wrong", static (IMessageQueue<int> queue) => queue.PublishAsync(1));
                app.MapPost("/right", static ([FromKeyedServices("c")] IMessageQueue<long> queue) => queue.PublishAsync(1));
            }
        );
        Assert.Contains(web.Host.Services.GetRequiredService<WetwareNode>().Conditions, static one =>
            one.Message.Contains("'a', 'b' have the same type", StringComparison.Ordinal)
        );
    }

    private static WetwareOptions Options(Folder folder) =>
        WetwareOptions.Default with
        {
            DataFolder = folder.File("data"),
            Listen = ["/ip4/127.0.0.1/tcp/0"],
            FoundAfter = TimeSpan.Zero,
        };

    private static string Login(PeerKey key) => "Authorization: Bearer " + LoginToken.Sign(key, "ww", DateTimeOffset.UtcNow.AddDays(1));
}
