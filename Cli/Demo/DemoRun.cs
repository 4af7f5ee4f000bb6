using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Crawling;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Demo;

/// <summary>
/// Runs the demo: serves a site, starts three nodes, crawls the site, kills and restarts the leader, and checks the results.
/// </summary>
internal sealed class DemoRun(ulong pages, uint delay, bool isInsecure, bool json)
{
    private const int Nodes = 3;

    public async Task<int> RunAsync(string? site, string? data, CancellationToken cancellationToken)
    {
        Say("demo      three nodes crawl a site, their leader is killed half-way, and no page may be lost");
        var isUrl = site is not null && UrlListLayout.HasScheme(site);
        await using var server = isUrl ? null : await SiteServer.StartAsync(site ?? DefaultSite(), cancellationToken).ConfigureAwait(false);
        var root = server?.Root ?? ParseUrl(site!);
        Say($"site      {root}");
        var expected = await SiteWalk.WalkAsync(root, pages, cancellationToken).ConfigureAwait(false);
        server?.StartOver();
        Say($"reachable {expected.Count} URLs, by walking the site without a cluster");

        var folder = data ?? Directory.CreateTempSubdirectory("ww-demo-").FullName;
        var cluster = new DemoCluster(Nodes, folder, isInsecure);
        try
        {
            var report = await CrawlAsync(cluster, root, expected, cancellationToken).ConfigureAwait(false);
            report.Print(json);
            if (!report.IsComplete)
            {
                Console.Error.WriteLine($"ww: the crawl is not complete; the nodes' logs are in {folder}");
                return ExitCode.Failure;
            }
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            Console.Error.WriteLine($"ww: the nodes' logs are in {folder}");
            throw;
        }
        finally
        {
            cluster.Dispose();
        }

        if (data is null)
        {
            Directory.Delete(folder, recursive: true);
        }

        return ExitCode.Success;
    }

    private async Task<DemoReport> CrawlAsync(
        DemoCluster cluster,
        Uri root,
        IReadOnlySet<string> expected,
        CancellationToken cancellationToken
    )
    {
        await cluster.StartAsync(cancellationToken).ConfigureAwait(false);
        foreach (var node in cluster.Nodes)
        {
            Say($"{node.Name, -9} {node.Address}");
        }

        await cluster.FormAsync(cancellationToken).ConfigureAwait(false);
        Say($"cluster   {Nodes} voters, leader {(await cluster.LeaderAsync(cancellationToken).ConfigureAwait(false)).Name}");

        var started = TimeProvider.System.GetTimestamp();
        var id = await StartCrawlAsync(cluster, root, cancellationToken).ConfigureAwait(false);
        using var progress = new ProgressLine();
        var saboteur = new Saboteur(cluster, (ulong)expected.Count, text =>
        {
            progress.Clear();
            Say(text);
        });
        var status = await CrawlFollower
            .FollowAsync(
                cluster.NewConnector(),
                id,
                hosts: 0,
                progress,
                current => saboteur.Look(current, cancellationToken),
                cancellationToken
            )
            .ConfigureAwait(false);
        var elapsed = TimeProvider.System.GetElapsedTime(started);
        await saboteur.FinishAsync(cancellationToken).ConfigureAwait(false);
        progress.Clear();
        return await DemoReport.MakeAsync(cluster, id, status, expected, pages, elapsed, cancellationToken).ConfigureAwait(false);
    }

    private async Task<ulong> StartCrawlAsync(DemoCluster cluster, Uri root, CancellationToken cancellationToken)
    {
        await using var client = await cluster.ConnectAsync(cancellationToken).ConfigureAwait(false);
        var request = new CrawlRequest([root.AbsoluteUri])
        {
            Fetch = SiteWalk.Settings,
            PagesMax = pages,
            WorkersPerNode = 4,
            AllowTraps = true,
            Delay = TimeSpan.FromMilliseconds(delay),
        };
        return await client.Session.Crawls.StartAsync(request, cancellationToken).ConfigureAwait(false);
    }

    private static Uri ParseUrl(string site) =>
        Uri.TryCreate(site, UriKind.Absolute, out var url)
            ? url
            : throw new WetwareOptionsException($"--site: '{site}' is not a valid URL");

    /// <summary>The site that is installed with the program.</summary>
    private static string DefaultSite()
    {
        var folder = Path.Combine(AppContext.BaseDirectory, "site");
        return Directory.Exists(folder)
            ? folder
            : throw new CommandException($"the demo site is missing in {folder}; specify another one with --site");
    }

    private void Say(string text)
    {
        if (!json)
        {
            Console.WriteLine(text);
        }
    }
}
