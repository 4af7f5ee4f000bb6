using Wetware.Client;
using Wetware.Protocol.Crawls;
using Wetware.Tooling;

namespace Wetware.Bench.Wide;

/// <summary>Keys, locks, channels, topics, programs and crawls through the C# client.</summary>
internal sealed class ServiceCases(WideLab lab)
{
    public const string Put = "put";
    public const string Get = "get";
    public const string List = "list";

    private const string PutSingly = "put, one at a time";
    private const string GetSingly = "get, one at a time";
    private const string Fetch = "fetch pages with HttpClient";
    private const int Keys = 50_000;
    private const int Pages = 5_000;

    /// <summary>A module whose <c>_start</c> returns at once.</summary>
    public static byte[] EmptyProgram => Convert.FromHexString("0061736d0100000001040160000003020100070a01065f737461727400000a040102000b");

    private WetwareSession Session => lab.Session;

    public IEnumerable<WideCase> All() =>
        [
            new(Put, QueueCases.Publish, () => PutAsync(256)),
            new(PutSingly, null, () => PutAsync(1)),
            new("put with a time to live", Put, () => PutAsync(256, new() { TimeToLive = TimeSpan.FromMinutes(10) })),
            new("put, watched once", Put, () => PutWatchedAsync(1)),
            new("put, watched 100 times", Put, () => PutWatchedAsync(100)),
            new(Get, Put, () => GetAsync(256, Session.Keys)),
            new(GetSingly, PutSingly, () => GetAsync(1, Session.Keys)),
            new("get stale", Get, () => GetAsync(256, Session.Keys.Stale)),
            new(List, QueueCases.Scan, () => ReadKeysAsync(prefix => Session.Keys.ListAsync(prefix))),
            new("watch existing keys", List, () => ReadKeysAsync(prefix => Session.Keys.WatchAsync(prefix))),
            new("lock, one at a time", PutSingly, () => LockAsync(1, static () => "one")),
            new("lock with 64 waiters", PutSingly, () => LockAsync(64, static () => "one")),
            new("lock 256 names", Put, () => LockAsync(256, lab.NewName)),
            new("channel, one at a time", GetSingly, () => PassAsync(1)),
            new("channel, 64 in flight", Get, () => PassAsync(64)),
            new("topic, one at a time", GetSingly, () => BroadcastAsync(1)),
            new("topic, 64 in flight", Get, () => BroadcastAsync(64)),
            new("run a program, one at a time", GetSingly, () => lab.LoopAsync(1, _ => RunProgramAsync())),
            new(Fetch, null, FetchAsync),
            new("crawl pages", Fetch, CrawlAsync),
        ];

    private Task<WideResult> PutAsync(int callers, PutOptions options = default, string? prefix = null)
    {
        prefix ??= lab.NewName() + "/";
        return lab.LoopAsync(callers, async number =>
            await Session.Keys.PutAsync(prefix + (number % 10_000), lab.Small.AsMemory(), options)
        );
    }

    private async Task<WideResult> PutWatchedAsync(int watchers)
    {
        var prefix = await lab.PutKeysAsync(1);
        using var done = CancellationTokenSource.CreateLinkedTokenSource(lab.Stop);
        var watches = Enumerable
            .Range(0, watchers)
            .Select(_ => Session.Keys.WatchAsync(prefix, 0, done.Token).CountAsync(done.Token).AsTask())
            .ToList();
        var result = await PutAsync(256, prefix: prefix);
        WideLab.Require(!watches.Exists(static watch => watch.IsCompleted), "each watch goes on");
        await done.CancelAsync();
        await ((Task)Task.WhenAll(watches)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return result;
    }

    private async Task<WideResult> GetAsync(int callers, KeyClient keys)
    {
        var count = lab.Scaled(Keys);
        var prefix = await lab.PutKeysAsync(count);
        return await lab.LoopAsync(callers, async number =>
            WideLab.Require(await keys.GetAsync(prefix + (number % count)) is not null, "a key exists")
        );
    }

    private async Task<WideResult> ReadKeysAsync<T>(Func<string, IAsyncEnumerable<T>> read)
    {
        var count = lab.Scaled(Keys);
        var prefix = await lab.PutKeysAsync(count);
        return await lab.TimeAsync(count, async () =>
            WideLab.Require(await read(prefix).Take(count).CountAsync(lab.Stop) == count, "each key is read")
        );
    }

    private Task<WideResult> LockAsync(int callers, Func<string> name) =>
        lab.LoopAsync(callers, async _ => await (await Session.Locks.AcquireAsync(name(), null, lab.Stop)).DisposeAsync());

    /// <summary>As many receivers as senders use one channel.</summary>
    private async Task<WideResult> PassAsync(int callers)
    {
        using var channel = await Session.Channels.MakeAsync(1_024, cancellationToken: lab.Stop);
        var received = Task.WhenAll(
            Enumerable.Range(0, callers).Select(_ => channel.ReceiveAllAsync(lab.Stop).CountAsync(lab.Stop).AsTask())
        );
        var result = await lab.LoopAsync(callers, async _ => await channel.SendAsync(lab.Small));
        await channel.CloseAsync(lab.Stop);
        WideLab.Require((await received).Sum() == result.Round.Operations, "each value is received once");
        return result;
    }

    private async Task<WideResult> BroadcastAsync(int callers)
    {
        var topic = lab.NewName();
        using var done = CancellationTokenSource.CreateLinkedTokenSource(lab.Stop);
        using var subscription = await Session.Topics.SubscribeAsync(topic, 1_024, lab.Stop);
        Task reading = subscription.ReadAsync(done.Token).CountAsync(done.Token).AsTask();
        var result = await lab.LoopAsync(callers, async _ => await Session.Topics.PublishAsync(topic, lab.Small));
        await done.CancelAsync();
        await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return result;
    }

    private async ValueTask RunProgramAsync()
    {
        using var process = await Session.Processes.StartAsync(EmptyProgram, new ProcessRequest(), lab.Stop);
        WideLab.Require((await process.WaitAsync(lab.Stop)).Ending == ProcessEnding.Exited, "the program exits");
    }

    /// <summary>With as many requests in flight as a crawl has for one host.</summary>
    private async Task<WideResult> FetchAsync()
    {
        using var site = new GeneratedHost(lab.Scaled(Pages), TimeSpan.Zero);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        return await lab.TimeAsync(site.Pages, () =>
            lab.RepeatAsync(site.Pages, 16, async page => await http.GetByteArrayAsync(new Uri(site.Root + page), lab.Stop))
        );
    }

    private async Task<WideResult> CrawlAsync()
    {
        using var site = new GeneratedHost(lab.Scaled(Pages), TimeSpan.Zero);
        var request = new CrawlRequest([site.Root + "0"]) { Fetch = new() { AllowedNetworks = ["loopback"] } };
        var id = 0UL;
        var result = await lab.TimeAsync(site.Pages, async () =>
        {
            id = await Session.Crawls.StartAsync(request, lab.Stop);
            while (!(await Session.Crawls.StatusAsync(id, lab.Stop)).HasEnded)
            {
                await Task.Delay(20, lab.Stop);
            }
        });
        WideLab.Require(await Session.Crawls.ResultsAsync(id, 0, lab.Stop).CountAsync(lab.Stop) == site.Pages, "each page has a result");
        await Session.Crawls.DeleteAsync(id, lab.Stop);
        return result;
    }
}
