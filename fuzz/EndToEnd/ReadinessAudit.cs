using Microsoft.Extensions.Hosting;
using Wetware.Host;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>
/// Runs in each instance of the simulated web application, and fails if its node stays ready while it cannot serve a read.
/// </summary>
internal sealed class ReadinessAudit(WetwareNode node) : BackgroundService
{
    /// <summary>The limit is a number of probes and not a time, so that a pause of the process does not count against it.</summary>
    private const int ProbesMax = 25;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var read = Task.CompletedTask;
        for (var probes = 0; probes < ProbesMax; probes = node.IsReady && !read.IsCompletedSuccessfully ? probes + 1 : 0)
        {
            read = read.IsCompleted ? Task.Run(() => node.Session.Keys.GetAsync("probe", stoppingToken), stoppingToken) : read;
            await Task.Delay(s_interval, stoppingToken);
        }

        throw new Violation($"{Environment.MachineName} was ready for {ProbesMax * s_interval}, and served no read");
    }
}
