using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Wetware.Samples.Scheduler;

namespace Wetware.Scheduler.Tests;

public sealed class GatewayTests : IDisposable
{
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
        JsonArray runs;
        while ((runs = JsonNode.Parse(await http.GetStringAsync("tasks/task1", _patience.Token))!["runs"]!.AsArray()).Count < 3)
        {
            await Task.Delay(200, _patience.Token);
        }

        Assert.All(runs, run => Assert.Equal("2832", $"{run!["result"]}"));
        Assert.DoesNotContain(runs, run => $"{run!["worker"]}" == $"{gateway.Node.Peer}");
    }

    private static int FreePort()
    {
        using var socket = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        return ((IPEndPoint)socket.Client.LocalEndPoint!).Port;
    }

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
            _patience.Token
        );
}
