using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Wetware.Client;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Protocol.Routing;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>
/// Uses each service that <see cref="Traffic"/> leaves out, under the certificates of two clients. The drill's own client never gets a new
/// certificate file, so only the cluster knows its renewals. The other client's certificate is renewed only by replacing its file. Both
/// stay connected to one node.
/// </summary>
internal sealed class ServiceLoad : IAsyncDisposable
{
    public const string Singleton = "singleton";
    public const string Each = "each";

    private const string Identity = "files.pem";
    private const string Topic = "news";
    private const int SitePort = 8099;

    private readonly Drill _drill;
    private readonly DrillNode _steady;
    private readonly WetwareClient _files;
    private readonly List<Task> _ends = [];
    private readonly List<IAsyncDisposable> _owned = [];
    private readonly List<Func<byte, DrillNode, Task>> _checks = [];
    private byte _round;

    private ServiceLoad(Drill drill, DrillNode steady, WetwareClient files)
    {
        _drill = drill;
        _steady = steady;
        _files = files;
    }

    /// <summary>The client whose certificate is renewed by <see cref="RenewFileAsync"/>.</summary>
    public PeerId FileClient => _files.Session.Account.Peer;

    public static byte[] Module()
    {
        using var module = new MemoryStream();
        typeof(ServiceLoad).Assembly.GetManifestResourceStream("service.wasm")!.CopyTo(module);
        return module.ToArray();
    }

    public static async Task<ServiceLoad> StartAsync(Drill drill, DrillNode steady)
    {
        drill.Certify("client", Identity);
        var load = new ServiceLoad(drill, steady, await WetwareClient.ConnectAsync([steady.Address], new() { IdentityFile = Identity }));
        await drill.Session.Queues.OpenAsync("beats");
        await drill.Session.Programs.StartAsync(
            new(Singleton)
            {
                Count = 1,
                Arguments = ["beat"],
                Grants = ["queues"],
                LockTimeToLive = TimeSpan.FromSeconds(2),
            },
            Module()
        );
        await load._files.Session.Programs.StartAsync(new(Each) { Query = "" }, Module());
        await load.HoldAsync(drill.Client, Drill.KeyFile);
        await load.HoldAsync(load._files, Identity);
        await load.CrawlAsync();
        return load;
    }

    /// <summary>
    /// Checks that the detached programs run wherever they should, although they were started under the first certificates.
    /// </summary>
    public static async Task RequireProgramsAsync(Drill drill)
    {
        var all = (await drill.Session.Programs.ListAsync()).SelectMany(static one => one.Instances).ToList();
        Expect.Equal(1 + drill.Nodes.Count, all.Count(static one => one.State == ProgramState.Running), string.Join("; ", all));
        var running = await Task.WhenAll(
            drill.Nodes.Select(static node => node.Host.RunAsync(static own => own.Session.Processes.ListAsync()))
        );
        Expect.That(running.All(static some => some.Count > 0));
    }

    /// <summary>Replaces the certificate file of <c>FileClient</c>, and waits long enough for the running nodes to learn of it.</summary>
    public async Task RenewFileAsync()
    {
        _drill.Certify("client", Identity);
        await Task.Delay(4_500);
    }

    /// <summary>Checks that no connection or process has ended, and that each service works, also through the node <c>other</c>.</summary>
    public async Task CheckAsync(DrillNode other)
    {
        _round++;
        await Expect.PassesAsync(10, () => RequireProgramsAsync(_drill));
        var instances = (await _drill.Session.Programs.GetAsync(Each)).Instances;
        Expect.Equal(0, instances.Single(one => one.Node == _steady.Peer).Restarts);
        foreach (var check in _checks)
        {
            await Expect.WithinAsync(Drill.Failover, check(_round, other));
        }

        Expect.Equal(-1, _ends.FindIndex(static end => end.IsCompleted), "the first connection or process that has ended");
        Expect.That((await other.BackUpAsync()).Length > 0);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var one in _owned)
        {
            await one.DisposeAsync();
        }

        await _files.DisposeAsync();
    }

    /// <summary>
    /// Opens long-lived resources for a client, such as a lock, a process and a watch, and adds checks that they still work.
    /// </summary>
    private async Task HoldAsync(WetwareClient client, string identity)
    {
        client.KeepNode();
        var session = client.Session;
        var name = $"{session.Account.Peer}";
        var held = await session.Locks.AcquireAsync(name, new() { TimeToLive = Drill.Timeout });
        var process = await session.Processes.StartAsync(Module(), new());
        var channel = await session.Channels.MakeAsync(items: 1);
        var news = (await session.Topics.SubscribeAsync(Topic + name)).ReadAsync().GetAsyncEnumerator();
        var revision = await session.Keys.PutAsync(name, "0"u8);
        var changes = session.Keys.WatchAsync(name, revision + 1).GetAsyncEnumerator();
        var blob = await session.Blobs.CacheAsync(new MemoryStream(session.Account.Peer.Bytes.ToArray()));
        await session.Blobs.PinAsync(blob, 2);
        await session.Services.ProvideAsync(ServiceLocation.AtAnchor(name, $"/{_steady.Peer}/{name}"));
        var ticks = await session.Queues.OpenAsync($"ticks/{name}");
        await session.Recurring.SetAsync(
            new()
            {
                Name = name,
                Queue = ticks.Name,
                Interval = TimeSpan.FromSeconds(5),
            }
        );
        var ticked = 0UL;
        using var key = IdentityFile.Load(identity);
        var token = $"Bearer {LoginToken.Sign(key, _drill.Options.Namespace, DateTimeOffset.UtcNow.AddDays(1))}";
        _ends.AddRange([client.Closed, process.WaitAsync()]);
        _owned.AddRange([held, news, changes]);
        _checks.Add(
            async (round, other) =>
            {
                byte[] data = [round];
                Expect.That(held.IsHeld);
                await Expect.UntilAsync(10, async () => (await ticks.StatsAsync()).Accepted > ticked);
                ticked = (await ticks.StatsAsync()).Accepted;
                await channel.SendAsync(data);
                Expect.Equal(round, (await channel.ReceiveAsync()).Data.Span[0]);
                await session.Keys.PutAsync(name, data);
                Expect.That(await changes.MoveNextAsync());
                Expect.That(await session.Anchors.StoreAsync($"/{other.Peer}/{name}", data, overwrite: true));
                await other.Host.RunAsync(node => node.Tokens.AuthorizeAsync(token, ServiceNames.Queues, "write", name));

                var relayed = $"{_steady.Address}/p2p/{_steady.Peer}/p2p-circuit/p2p/{other.Peer}";
                await using var visitor = await WetwareClient.ConnectAsync(
                    [other == _steady ? other.Address : relayed],
                    new() { IdentityFile = identity }
                );
                await visitor.Session.Topics.PublishAsync(Topic + name, data);
                Expect.That(await news.MoveNextAsync());
                await visitor.Session.Blobs.GetAsync(blob, Stream.Null);

                // The routing table is eventually consistent, and no part of readiness. A node that has missed a change of the authority
                // at first refuses the certificates of its peers. So its first frames of gossip are lost, and the table fills a second later.
                await Expect.UntilAsync(3, async () => await visitor.Session.QueryAsync(Query.All).CountAsync() == _drill.Nodes.Count);
                using var search = visitor.Session.Services.Find(name);
                Expect.That(await search.ReadAsync().AnyAsync());
            }
        );
    }

    /// <summary>Crawls a chain of pages, one a second, that outlasts the drill.</summary>
    private async Task CrawlAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static server => server.Listen(System.Net.IPAddress.Any, SitePort));
        var site = builder.Build();
        var pages = 0;
        site.Run(context =>
        {
            context.Response.ContentType = "text/html";
            return context.Response.WriteAsync($"<a href='/{++pages}'>page {pages}</a>");
        });
        await site.StartAsync();

        var crawls = _drill.Session.Crawls;
        var id = await crawls.StartAsync(
            new([$"http://{_drill.Cluster.Self.Address}:{SitePort}/"])
            {
                Delay = TimeSpan.FromSeconds(1),
                Fetch = new() { AllowedNetworks = [$"{_drill.Cluster.Self.Address}:{SitePort}"] },
                WorkersPerNode = 1,
                IgnoreRobots = true,
                AllowTraps = true,
            }
        );
        _owned.Add(new CrawlEnd(crawls, id, site));
        var done = 0UL;
        _checks.Add((_, _) => Expect.PassesAsync(Drill.Planned, async () =>
                {
                    var status = await crawls.StatusAsync(id);
                    Expect.That(status.Pages > done && status.Failed == 0, $"progress of {status}");
                    done = status.Pages;
                }));
    }

    private sealed class CrawlEnd(CrawlClient crawls, ulong id, WebApplication site) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await crawls.CancelAsync(id);
            await site.DisposeAsync();
        }
    }
}
