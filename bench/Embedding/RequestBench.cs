using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;
using Wetware.Bench.Start;

namespace Wetware.Bench.Embedding;

/// <summary>What a recorded span, or opening the queue for each request, costs an application. The variants take turns on one cluster.</summary>
internal static class RequestBench
{
    private static readonly Operation[] s_variants = [Operation.Publish, Operation.TracedPublish, Operation.OpenAndPublish];

    /// <summary>
    /// Sends HTTP requests to an <see cref="OrderHost"/> if <c>isWebHost</c> is set. Otherwise it calls a client directly, so that the cost
    /// of HTTP does not hide the differences between the variants.
    /// </summary>
    public static async Task RunAsync(bool isWebHost, WwBuild[] builds, Schedule schedule, CancellationToken stop)
    {
        using var folder = new TemporaryFolder();
        await using var owner = new Resources();
        var cells = new List<Comparison.Cell>();
        foreach (var build in builds)
        {
            var nodes = owner.Add(
                await new WwBroker(folder, build) { Founder = isWebHost ? data => OrderHost.Start(build, data) : null }.StartAsync(stop)
            );
            IBroker target = isWebHost
                ? new HttpBroker(nodes.Name, nodes, owner.Add(await nodes.ConnectAsync(0, stop)), nodes.Urls, OrderHost.Request)
                : nodes;
            foreach (var variant in s_variants)
            {
                cells.Add(await (Load.Standard with { Operation = variant }).ConnectAsync(target, owner, stop));
            }
        }

        var comparison = new Comparison(schedule) { HasVariants = true };
        await comparison.MeasureAsync(cells);
        Console.WriteLine(
            isWebHost
                ? "HTTP requests to an ASP.NET Core host with dependency injection, typed JSON and OpenTelemetry, which embeds one of three nodes."
                : "Calls of a client of three nodes. The application records only its own spans."
        );
        comparison.Print();
    }
}
