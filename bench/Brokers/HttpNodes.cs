using System.Text.Json.Nodes;
using Wetware.Bench.Start;

namespace Wetware.Bench.Brokers;

/// <summary>Three nodes with HTTP ports and a queue. Their other options are the defaults, so they use TLS among themselves.</summary>
internal sealed class HttpNodes : IDisposable
{
    public const string Queue = "/v1/queues/bench";

    private const int Nodes = 3;
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<Child> _nodes = [];

    public List<string> Urls { get; } = [];

    public TimeSpan Processor => _nodes.Aggregate(TimeSpan.Zero, static (sum, node) => sum + node.Usage.Processor);

    public async Task StartAsync(TemporaryFolder folder, CancellationToken stop)
    {
        for (string? first = null; _nodes.Count < Nodes; )
        {
            string[] arguments = [.. WwNode.Arguments(folder.Take(), first), "--found-after", "0", "--http", "http://127.0.0.1:0"];
            _nodes.Add(new WwProgram(WwProgram.Built).Start(arguments));
            var line = await _nodes[^1].LineAsync(stop);
            first ??= WwNode.AddressIn(line);
            Urls.Add((string)JsonNode.Parse(line)!["http"]!);
        }

        await Servers.UntilAsync(
            async () =>
                (int)(await GetAsync("/api/cluster"))["groups"]!["items"]![0]!["voters"]! == Nodes
                    ? this
                    : throw new InvalidDataException("not all nodes vote"),
            stop
        );
        using var created = await _http.PutAsync(Urls[0] + Queue, null, stop);
        created.EnsureSuccessStatusCode();
    }

    public async Task<long?> CountAsync() => (long)(await GetAsync(Queue))["accepted"]!;

    public void Dispose()
    {
        _http.Dispose();
        _nodes.ForEach(static node => node.Dispose());
    }

    private async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await _http.GetStringAsync(Urls[0] + path))!;
}
