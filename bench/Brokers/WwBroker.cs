using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Host.Sessions;
using Wetware.Protocol.Members;

namespace Wetware.Bench.Brokers;

/// <summary>Three nodes of Wetware with default options, so with TLS.</summary>
internal sealed class WwBroker(TemporaryFolder folder, WwBuild build) : IBroker
{
    public const string Queue = "bench";

    private const int Nodes = 3;
    private static readonly TimeSpan s_startTimeout = TimeSpan.FromMinutes(2);
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<string> _addresses = [];
    private int _leader;

    public string Name => build.Name;

    public Servers Servers { get; } = new();

    public IReadOnlyList<string> Addresses => _addresses;

    public List<string> Folders { get; } = [];

    /// <summary>The base URLs of the nodes that serve HTTP.</summary>
    public List<string> Urls { get; } = [];

    /// <summary>A token for the HTTP ports, by the automatic secret. Valid once a node runs.</summary>
    public AuthenticationHeaderValue Login => field ??= NewLogin();

    /// <summary>Whether each node has an HTTP port. With one, it collects all its metrics, which takes time.</summary>
    public bool HasHttp { get; init; }

    /// <summary>Further options of <c>ww start</c>.</summary>
    public string[] Options { get; init; } = [];

    /// <summary>
    /// Starts the first node on a data folder, in place of <c>ww start --json</c>; null to use that command. When ready, the process must
    /// print a line of JSON with its addresses, as that command does.
    /// </summary>
    public Func<string, Child>? Founder { get; init; }

    /// <summary>
    /// The number of queue partitions for clients that connect afterwards. Such a client publishes to the partitions in turn.
    /// </summary>
    public int Partitions { get; set; } = 1;

    /// <summary>Whether new clients choose a partition at random for each message, as partitioning by key would.</summary>
    public bool IsKeyed { get; set; }

    /// <summary>The mean resident memory of a node.</summary>
    public long ResidentBytes => Servers.All.Sum(static node => node.Usage.ResidentBytes) / Nodes;

    /// <summary>Uses an open cluster that already runs, with a queue and keys of its own.</summary>
    public static IBroker Attach(string address, CancellationToken stop)
    {
        var name = RunningBroker.NewName();
        return new RunningBroker(
            "Wetware",
            name,
            async _ => new LinkedClient(await WwClient.ConnectAsync(address, name, partitions: 1, isKeyed: false, stop)),
            async () =>
            {
                await using var client = await WetwareClient.ConnectAsync([address], WetwareClientOptions.Default, CancellationToken.None);
                var keys = await client.Session.Keys.ListAsync($"{name}/", CancellationToken.None).ToListAsync(CancellationToken.None);
                await Task.WhenAll(
                    keys.Select(entry => client.Session.Keys.DeleteAsync(entry.Key, cancellationToken: CancellationToken.None))
                );
                await client.Session.Queues.DeleteAsync(name, CancellationToken.None);
            }
        );
    }

    /// <summary>Starts the nodes, and waits until all vote.</summary>
    public async Task<WwBroker> StartAsync(CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(s_startTimeout);
        try
        {
            await AddAsync(1, limit.Token);
            await AddAsync(Nodes - 1, limit.Token);
            await using var client = await WetwareClient.ConnectAsync(_addresses, WetwareClientOptions.Default, limit.Token);
            while ((await client.Session.Members.ListAsync(limit.Token)).Count(member => member.Role == MemberRole.Voter) < Nodes)
            {
                await Task.Delay(50, limit.Token);
            }

            await FindLeaderAsync(limit.Token);
            return this;
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }

    public Task<Child> FindLeaderAsync(CancellationToken stop) =>
        Servers.UntilAsync(
            async () =>
            {
                for (_leader = 0; _leader < Nodes; _leader++)
                {
                    await using var client = await WetwareClient.ConnectAsync([_addresses[_leader]], WetwareClientOptions.Default, stop);
                    if ((await client.Session.StatusAsync(stop))[0].IsLeader)
                    {
                        return Servers.All[_leader];
                    }
                }

                throw new InvalidDataException($"{Name} has no leader");
            },
            stop
        );

    /// <summary>Sends SIGKILL to a follower that is not the <see cref="Founder"/>. Returns its number, counted from the leader.</summary>
    public async Task<int> KillFollowerAsync(CancellationToken stop)
    {
        await FindLeaderAsync(stop);
        var number = _leader == Nodes - 1 ? 2 : 1;
        Servers.All[(_leader + number) % Nodes].Kill();
        return number;
    }

    /// <summary>
    /// Restarts a killed node, whose number is counted from the leader, with its former folder and port, and waits until it is ready.
    /// </summary>
    public Task RestartAsync(int number, CancellationToken stop)
    {
        var i = (_leader + number) % Nodes;
        var arguments = WwNode.Arguments(Folders[i], join: _addresses[_leader], listen: _addresses[i].Split("/p2p/")[0]);
        return Servers.Replace(i, new(build.Program, [.. arguments, .. Options])).LineAsync(stop).WaitAsync(s_startTimeout, stop);
    }

    public Task<double[]> ReadLoopTimesAsync(CancellationToken stop) => ReadMetricAsync("wetware_raft_busy_time_seconds_total", stop);

    /// <summary>The value of a metric without labels, on each node that reports it.</summary>
    public async Task<double[]> ReadMetricAsync(string name, CancellationToken stop) =>
        [
            .. from page in HasHttp ? await Task.WhenAll(Urls.Select(url => ScrapeAsync(url, stop))) : []
            from line in page.Split('\n')
            where line.StartsWith(name + " ", StringComparison.Ordinal)
            select double.Parse(line.Split(' ')[1]),
        ];

    /// <summary>
    /// Adds placement groups until there are <c>groups</c> in all, and waits until each group but the first is led by its preferred node.
    /// </summary>
    public async Task GrowAsync(int groups, CancellationToken stop)
    {
        await using var client = await WetwareClient.ConnectAsync(_addresses, WetwareClientOptions.Default, stop);
        await client.Session.Groups.GrowAsync(groups, Nodes, TimeSpan.FromMinutes(1), stop);
        while ((await client.Session.Groups.ListAsync(stop)).Skip(1).Any(static group => group.Leader != group.Wanted[0]))
        {
            await Task.Delay(200, stop);
        }
    }

    public async Task<IPublisher> ConnectAsync(int number, CancellationToken cancellationToken) =>
        await ConnectAsync(number, Queue, cancellationToken);

    public async Task<LinkedClient> ConnectAsync(int number, string queue, CancellationToken stop) =>
        new(await build.Link(WwClient.ConnectAsync)(_addresses[(_leader + number) % Nodes], queue, Partitions, IsKeyed, stop));

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        Servers.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task<string> ScrapeAsync(string url, CancellationToken stop)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url + "/metrics") { Headers = { Authorization = Login } };
        using var response = await _http.SendAsync(request, stop);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(stop);
    }

    private static AuthenticationHeaderValue NewLogin()
    {
        using var key = WetwareClientOptions.Default.LoadKey();
        return new("Bearer", LoginToken.Sign(key, WetwareClientOptions.Default.Namespace, DateTimeOffset.UtcNow.AddDays(30)));
    }

    private async Task AddAsync(int count, CancellationToken stop)
    {
        var join = _addresses.FirstOrDefault();
        string[] http = HasHttp ? ["--http", "http://127.0.0.1:0"] : [];
        string[] founding = join is null ? ["--found-after", "0"] : [];
        for (var i = 0; i < count; i++)
        {
            Folders.Add(folder.Take());
            Servers.Add(
                join is null && Founder is not null
                    ? Founder(Folders[^1])
                    : new Child(build.Program, [.. WwNode.Arguments(Folders[^1], join), .. founding, .. http, .. Options])
            );
        }

        foreach (var node in Servers.All.TakeLast(count))
        {
            var line = await node.LineAsync(stop);
            _addresses.Add(WwNode.AddressIn(line));
            if ((string?)JsonNode.Parse(line)!["http"] is { Length: > 0 } url)
            {
                Urls.Add(url);
            }
        }
    }
}
