using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Demo;

/// <summary>Kills the leader after half of the crawl, and restarts it a little later.</summary>
internal sealed class Saboteur(DemoCluster cluster, ulong expected, Action<string> say)
{
    private Task? _work;

    public void Look(CrawlStatus status, CancellationToken cancellationToken)
    {
        if (_work is null && status.Results * 2 >= expected)
        {
            _work = Task.Run(() => StrikeAsync(cancellationToken), cancellationToken);
        }
    }

    /// <summary>Waits until the killed node runs again.</summary>
    public Task FinishAsync(CancellationToken cancellationToken) => (_work ??= StrikeAsync(cancellationToken)).WaitAsync(cancellationToken);

    private async Task StrikeAsync(CancellationToken cancellationToken)
    {
        var victim = await cluster.LeaderAsync(cancellationToken).ConfigureAwait(false);
        await victim.KillAsync(cancellationToken).ConfigureAwait(false);
        say($"killed    {victim.Name}, the leader, without warning");
        var leader = await cluster.LeaderAsync(cancellationToken).ConfigureAwait(false);
        say($"elected   {leader.Name}");
        await victim.StartAsync(cancellationToken).ConfigureAwait(false);
        say($"restarted {victim.Name} from its log");
    }
}
