using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Wetware.Client.Identity;
using Wetware.Core.Identity;
using Wetware.Host.Sessions;
using Wetware.Samples.Scheduler;

namespace Wetware.Scheduler.Tests;

[Long]
public sealed class GatewayTests : IDisposable
{
    private const string Policy = """
        [role.reader]
        queues.read = 'scheduler'
        [role.writer]
        queues = ['scheduler']
        [role.runner]
        queues = ['scheduler']
        processes = { count-max = 1, wall-time-max = '300ms' }
        """;

    // A program with an endless loop.
    private const string Spin = "0061736D0100000001040160000003020100070A01065F737461727400000A0901070003400C000B0B";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("ww-test-");
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(3));
    private readonly int _port = FreePort();

    public void Dispose()
    {
        _patience.Dispose();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Two_workers_find_their_gateway_by_its_id_and_solve_the_hash_puzzle()
    {
        await using var gateway = await StartAsync("a", "--gateway");
        await using var one = await StartAsync("b", "--dial", $"{gateway.Node.Peer}");
        await using var two = await StartAsync("c", "--dial", $"{gateway.Node.Peer}");
        using var http = new HttpClient { BaseAddress = gateway.Url };
        using var form = new MultipartFormDataContent
        {
            { new StreamContent(File.OpenRead(Path.Combine(AppContext.BaseDirectory, "hash.wasm"))), "wasm", "hash.wasm" },
        };
        foreach (
            var field in "id=task1,description=Hash puzzle,complete=0,duration=5,start=1,delay=2,repeats=3,input=0,difficulty=3".Split(',')
        )
        {
            form.Add(new StringContent(field.Split('=')[1]), field.Split('=')[0]);
        }

        using var submitted = await http.PostAsync("tasks", form, _patience.Token);
        Assert.Equal(HttpStatusCode.Created, submitted.StatusCode);
        var runs = await RunsAsync(http, 3);
        Assert.All(runs, run => Assert.Equal("2832", $"{run!["result"]}"));
        Assert.DoesNotContain(runs, run => $"{run!["worker"]}" == $"{gateway.Node.Peer}");
    }

    [Fact]
    public async Task In_a_closed_cluster_the_policy_decides_about_each_request_and_limits_each_run()
    {
        using var authority = PeerKey.Create();
        using var stranger = PeerKey.Create();
        var (policy, end) = (Path.Combine(_folder.FullName, "policy.toml"), DateTimeOffset.UtcNow.AddDays(1));
        await File.WriteAllTextAsync(policy, Policy);
        _ = (Token("a", "node"), Token("b", "node"));
        await using var gateway = await StartAsync("a", "--gateway", "--authority", $"{authority.Peer}", "--policy", policy);
        await using var worker = await StartAsync(
            "b",
            "--dial",
            $"{gateway.Node.Peer}",
            "--authority",
            $"{authority.Peer}",
            "--workers",
            "2"
        );
        Assert.Equal((401, 401), await AskAsync("none"));
        Assert.Equal((403, 403), await AskAsync(LoginToken.Sign(stranger, "ww", end)));
        Assert.Equal((200, 403), await AskAsync(Token("c", "reader")));
        Assert.Equal((200, 404), await AskAsync(Token("d", "writer")));
        using var writer = Http(Token("d", "writer"));
        using var runner = Http(Token("e", "runner"));
        using var form = new MultipartFormDataContent
        {
            { new ByteArrayContent(Convert.FromHexString(Spin)), "wasm", "spin.wasm" },
            { new StringContent("task1"), "id" },
            { new StringContent("2"), "repeats" },
        };
        Assert.Equal(HttpStatusCode.Forbidden, (await writer.PostAsync("tasks", null, _patience.Token)).StatusCode);
        Assert.Equal(HttpStatusCode.Created, (await runner.PostAsync("tasks", form, _patience.Token)).StatusCode);
        Assert.All(await RunsAsync(runner, 2), run => Assert.StartsWith("time exhausted", $"{run!["reason"]}", StringComparison.Ordinal));

        HttpClient Http(string token) =>
            new() { BaseAddress = gateway.Url, DefaultRequestHeaders = { Authorization = new("Bearer", token) } };

        string Token(string name, string role)
        {
            var file = Path.Combine(_folder.CreateSubdirectory(name).FullName, "identity.pem");
            using var bare = IdentityFile.LoadOrCreate(file);
            var certificate = MembershipCertificate.Issue(authority, "ww", bare.Peer, end, [role]);
            File.WriteAllText(IdentityFile.CertificateOf(file), Convert.ToBase64String(certificate));
            using var key = IdentityFile.Load(file);
            return LoginToken.Sign(key, "ww", end);
        }

        async Task<(int Read, int Write)> AskAsync(string token)
        {
            using var http = Http(token);
            return ((int)(await http.GetAsync("tasks")).StatusCode, (int)(await http.DeleteAsync("tasks/x")).StatusCode);
        }
    }

    private static int FreePort()
    {
        using var socket = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        return ((IPEndPoint)socket.Client.LocalEndPoint!).Port;
    }

    private Task<JsonArray> RunsAsync(HttpClient http, int count) =>
        Eventually.ReturnsAsync(
            async () => JsonNode.Parse(await http.GetStringAsync("tasks/task1", _patience.Token))!["runs"]!.AsArray(),
            runs => runs.Count >= count
        );

    private Task<SchedulerNode> StartAsync(string name, params string[] role) =>
        SchedulerNode.StartAsync(
            SchedulerOptions.Parse([
                .. role,
                "--data",
                Path.Combine(_folder.FullName, name),
                "--urls",
                "http://127.0.0.1:0",
                "--discover",
                $"/ip4/127.0.0.0/udp/{_port}/cidr/30",
            ]),
            logs: null,
            _patience.Token
        );
}
