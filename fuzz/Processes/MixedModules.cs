using System.CommandLine;
using System.Diagnostics;
using System.Security.Cryptography;
using Wetware.Client;
using Wetware.Core.Multiformats;
using Wetware.Protocol.Crawls;

namespace Wetware.Fuzz.Processes;

/// <summary>
/// Nodes of an older build and of this one understand what the other leaves behind: the name of a detached program's instance, the last copy
/// of a blob, and a crawl's intents. Each is tried in both directions.
/// </summary>
internal sealed class MixedModules(Cluster cluster, string[] old, CancellationToken end)
{
    private const string Name = "service";
    private const int BlobBytes = 1 << 20;

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    public static Command Command(Func<Cluster, string, Func<Task>, Task<int>> report)
    {
        var old = new Option<FileInfo>("--old") { Description = "The ww of 0.8.0 or later.", Required = true }.AcceptExistingOnly();
        var command = new Command("modules", "Programs, blobs and crawls on nodes of an older build and of this one.") { old };
        command.SetAction(
            async (parsed, stop) =>
            {
                var ww = parsed.GetValue(old)!.FullName;
                using var cluster = new Cluster([], hasSmallDisks: false, hasLan: false) { Program = WwCommand.ProgramAt(ww) };
                return await report(cluster, $"modules --old {ww}", new MixedModules(cluster, cluster.Program, stop).RunAsync);
            }
        );
        return command;
    }

    private static void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new ProcessFailure(otherwise);
        }
    }

    private async Task RunAsync()
    {
        while (cluster.Hosts.Count < 3)
        {
            cluster.Add();
            await cluster.SettledAsync(end);
        }

        // The first host runs one build, and the two others the second one.
        foreach (var (first, second) in new[] { (old, WwCommand.Program), (WwCommand.Program, old) })
        {
            var direction = first == old ? "from the older build to this one" : "from this build to the older one";
            Console.WriteLine($"{await FollowIntentsAsync(first, second)} intents were followed {direction}");
            await RestartAllAsync(first, second, second);
            await ReuseNameAsync();
            Console.WriteLine($"a program's name has passed {direction}");
            await HandOverBlobAsync();
            Console.WriteLine($"a blob was handed over {direction}");
        }

        await cluster.AgreedAsync(end);
    }

    /// <summary>
    /// The cluster dies while some visits are between the claim of a redirect's target and its result. The other build must then fetch
    /// these targets.
    /// </summary>
    private async Task<int> FollowIntentsAsync(string[] first, string[] second)
    {
        await using var site = new RedirectSite();
        await site.StartAsync(end);
        string[] seeds = [.. Enumerable.Range(0, 200).SelectMany(i => site.Roots.Select(root => $"{root}/go/{i}"))];
        var request = new CrawlRequest([.. seeds]) { Fetch = new() { AllowedNetworks = ["loopback"] } };
        await RestartAllAsync(first, first, first);
        var id = await AskAsync(0, session => session.Crawls.StartAsync(request, end));
        await UntilAsync("the crawl fetches nothing", () => Task.FromResult(site.Served >= 300));
        cluster.Hosts.ForEach(static host => host.Kill());

        // Requests that were on their way must not count as those of the other build.
        await Task.Delay(500, end);
        site.Change();
        await RestartAllAsync(second, second, second);
        await UntilAsync("the crawl has not ended", () =>
            AskAsync(0, async session => (await session.Crawls.StatusAsync(id, end)).HasEnded)
        );
        var results = await AskAsync(0, session => session.Crawls.ResultsAsync(id, 0, end).ToListAsync(end).AsTask());
        var pages = results.Select(static result => result.Item).Where(static item => item.Outcome == PageOutcome.Page).ToList();
        Require(
            pages.Count == seeds.Length && pages.DistinctBy(static page => page.Url).Count() == seeds.Length,
            $"{pages.Count} pages have a result"
        );
        Require(!site.Recalled.Except(pages.Select(static page => page.FinalUrl)).Any(), "a claimed page has no result");
        Require(site.Recalled.Count > 0, "the other build has followed no intent");
        return site.Recalled.Count;
    }

    /// <summary>A program dies with the first node, and is removed. Its name is still leased, but a new program must get it.</summary>
    private async Task ReuseNameAsync()
    {
        using var module = new MemoryStream();
        await typeof(MixedModules).Assembly.GetManifestResourceStream("service.wasm")!.CopyToAsync(module, end);
        var former = await AskAsync(0, StartAsync);
        cluster.Hosts[0].Kill();
        await AskAsync(1, async session =>
        {
            await session.Programs.RemoveAsync(Name, end);
            Require(await session.Names.GetAsync(Name, "", end) == former, "the name has expired before it was needed");
            var successor = await StartAsync(session);
            Require(successor != former && await session.Names.GetAsync(Name, "", end) == successor, "the new program lacks the name");
            return await session.Programs.RemoveAsync(Name, end);
        });
        cluster.Start(cluster.Hosts[0]);
        await cluster.SettledAsync(end);

        async Task<ProcessAddress> StartAsync(WetwareSession session)
        {
            await session.Programs.StartAsync(new(Name) { Node = session.Peer.ToString() }, module.ToArray(), end);
            return (await session.Programs.WhenStartedAsync(Name, end)).Instances[0].Process;
        }
    }

    /// <summary>The first node has the only copy of a pinned blob, and stops.</summary>
    private async Task HandOverBlobAsync()
    {
        var (blob, content) = await PinOnFirstAsync();
        await cluster.Hosts[0].TerminateAsync(end);
        using var copy = new MemoryStream();
        await AskAsync(1, async session =>
        {
            await session.Blobs.GetAsync(blob, copy, end);
            return true;
        });
        Require(copy.ToArray().AsSpan().SequenceEqual(content), "the blob has changed");
        cluster.Start(cluster.Hosts[0]);
        await cluster.SettledAsync(end);
    }

    /// <summary>The content of a blob decides which node keeps its copy, so this tries some.</summary>
    private async Task<(Cid Blob, byte[] Content)> PinOnFirstAsync()
    {
        for (var tries = 0; tries < 50; tries++)
        {
            var (content, before) = (RandomNumberGenerator.GetBytes(BlobBytes), BytesOfOthers());
            var blob = await AskAsync(0, async session =>
            {
                var stored = await session.Blobs.CacheAsync(new MemoryStream(content), cancellationToken: end);
                await session.Blobs.PinAsync(stored, replicas: 1, end);
                return stored;
            });
            if (BytesOfOthers() - before < BlobBytes)
            {
                return (blob, content);
            }
        }

        throw new ProcessFailure("each blob is also on another node");

        long BytesOfOthers() =>
            cluster
                .Hosts[1..]
                .Select(static host => new DirectoryInfo(Path.Combine(host.Data, "blobs")))
                .Sum(static folder =>
                    folder.Exists ? folder.EnumerateFiles("*", SearchOption.AllDirectories).Sum(static file => file.Length) : 0
                );
    }

    private async Task RestartAllAsync(params string[][] builds)
    {
        cluster.Hosts.FindAll(static host => host.IsUp).ForEach(static host => host.Kill());
        foreach (var (host, build) in cluster.Hosts.Zip(builds))
        {
            host.Program = build;
            cluster.Start(host);
        }

        await cluster.SettledAsync(end);
    }

    private async Task<T> AskAsync<T>(int host, Func<WetwareSession, Task<T>> ask)
    {
        try
        {
            await using var client = await WetwareClient.ConnectAsync([cluster.Hosts[host].Address], WetwareClientOptions.Default, end);
            return await ask(client.Session).WaitAsync(s_patience, end);
        }
        catch (Exception failure) when (failure is Core.WetwareException or TimeoutException)
        {
            throw new ProcessFailure($"a call of node {host} has failed: {failure}");
        }
    }

    private async Task UntilAsync(string otherwise, Func<Task<bool>> holds)
    {
        for (var clock = Stopwatch.StartNew(); !await holds(); await Task.Delay(20, end))
        {
            Require(clock.Elapsed < s_patience, $"after {s_patience.TotalSeconds} s, {otherwise}");
        }
    }
}
