using System.CommandLine;
using System.Net.Http.Headers;
using System.Text;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;

namespace Wetware.Bench.Brokers;

/// <summary>Compares the HTTP API with etcd's JSON gateway. Each has three servers and the same client, and they take turns.</summary>
internal static class HttpBench
{
    private static readonly Load s_load = new(64, 1, 256);

    public static Command Command()
    {
        var command = new Command("http", "64 publishers over HTTP: three nodes, compared with etcd's JSON gateway.");
        var schedule = new ScheduleOptions(command);
        return command.WithReport((parsed, stop) => RunAsync(schedule.Read(parsed), stop));
    }

    private static async Task RunAsync(Schedule schedule, CancellationToken stop)
    {
        using var folder = new TemporaryFolder();
        await using var owner = new Resources();
        var cells = new List<Comparison.Cell>();
        foreach (var isIdempotent in (bool[])[false, true])
        {
            var ours = owner.Add(await new WwBroker(folder, WwBuild.Own) { HasHttp = true }.StartAsync(stop));
            await AddAsync(ours.Name + (isIdempotent ? " with Idempotency-Key" : ""), ours, ours.Urls, (payload, _) =>
                Publish(payload, isIdempotent, ours.Login)
            );
        }

        if (Servers.IsInstalled("etcd"))
        {
            var etcd = owner.Add((EtcdBroker)await EtcdBroker.StartAsync(folder, stop));
            await AddAsync(etcd.Name, etcd, etcd.Urls, (payload, _) => Put(Encoding.UTF8.GetBytes(etcd.NextKey()), payload.Span));
        }

        var comparison = new Comparison(schedule);
        await comparison.MeasureAsync(cells);
        comparison.Print();

        async Task AddAsync(string name, IBroker system, IReadOnlyList<string> urls, HttpBroker.RequestFactory request)
        {
            var native = owner.Add(await system.ConnectAsync(0, stop));
            cells.Add(await s_load.ConnectAsync(new HttpBroker(name, system, native, urls, request), owner, stop));
        }
    }

    private static HttpRequestMessage Publish(ReadOnlyMemory<byte> payload, bool isIdempotent, AuthenticationHeaderValue login)
    {
        var post = new HttpRequestMessage(HttpMethod.Post, $"/v1/queues/{WwBroker.Queue}/messages")
        {
            Content = new ReadOnlyMemoryContent(payload),
            Headers = { Authorization = login },
        };
        if (isIdempotent)
        {
            post.Headers.Add("Idempotency-Key", $"{Guid.NewGuid()}");
        }

        return post;
    }

    private static HttpRequestMessage Put(byte[] key, ReadOnlySpan<byte> value) =>
        new(HttpMethod.Post, "/v3/kv/put")
        {
            Content = new StringContent($$"""{"key":"{{Convert.ToBase64String(key)}}","value":"{{Convert.ToBase64String(value)}}"}"""),
        };
}
