using Microsoft.Extensions.DependencyInjection;
using Wetware.AspNetCore;
using Wetware.Cli.Tests.Http;
using Wetware.Client;
using Wetware.Host;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Contract;

/// <summary>
/// A cluster with four entry points: the embedded session, a client, HTTP and ww. All use the same node, a follower if there is one.
/// </summary>
public sealed class Entries : IAsyncLifetime
{
    /// <summary>
    /// The time limit of a scenario. It must outlast a stream's check of the quorum, and the minute after which a client gives up.
    /// </summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    private ApiApp _web = null!;
    private WetwareClient _client = null!;

    /// <summary>The folder of a single node; null for three nodes.</summary>
    internal string? Folder { get; init; }

    internal TestCluster Cluster { get; private set; } = null!;

    internal WetwareNode Node { get; private set; } = null!;

    internal Dictionary<string, Entry> All { get; } = [with(StringComparer.Ordinal)];

    internal ProgramEntry Embedded => (ProgramEntry)All["embedded"];

    public async ValueTask InitializeAsync()
    {
        Cluster = await TestCluster.StartAsync(Folder is null ? 3 : 1, (options, _) =>
            options with
            {
                Machines = [ApiCluster.Machine],
                DataFolder = Folder ?? options.DataFolder,
            }
        );
        var leader = await Cluster.GetLeaderAsync();
        Node = Cluster.Nodes.FirstOrDefault(node => node != leader, leader);
        _web = await ApiApp.StartAsync(
            services => services.AddSingleton(Node),
            static app => app.MapWetware(new() { AllowAnonymous = true })
        );
        _client = await WetwareClient.ConnectAsync([$"{Node.Addresses[0]}"], Cluster.ClientOptions);
        All["embedded"] = new SessionEntry(Node.Session);
        All["client"] = new SessionEntry(_client.Session);
        All["http"] = new HttpEntry(_web);
        All["ww"] = new WwEntry($"{Node.Addresses[0]}", Cluster.ClientOptions.Namespace);
    }

    /// <summary>
    /// Runs a scenario concurrently through each entry point that supports its operations. Each run gets a new queue, whose name is also an
    /// unused key.
    /// </summary>
    internal Task EachAsync<T>(Func<T, string, Task> story, QueueOptions options = default)
        where T : Entry =>
        Task.WhenAll(
            All.Where(static one => one.Value is T)
                .Select(async one =>
                {
                    try
                    {
                        await story((T)one.Value, await NewQueueAsync(options)).WaitAsync(s_patience);
                    }
                    catch (Exception failure)
                    {
                        throw new InvalidOperationException($"the entry '{one.Key}' breaks the contract", failure);
                    }
                })
        );

    /// <summary>
    /// Returns a barrier for the concurrent scenarios. When all have reached it, the fault is injected, and then all continue.
    /// </summary>
    internal Func<Task> Together(Func<Task> fault)
    {
        var (arrived, done) = (0, new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously));
        return () =>
        {
            if (Interlocked.Increment(ref arrived) == All.Count)
            {
                done.SetResult(fault());
            }

            return done.Task.Unwrap();
        };
    }

    internal async Task<string> NewQueueAsync(QueueOptions options = default) =>
        (await Cluster.Session.Queues.OpenAsync($"{Guid.NewGuid()}", options)).Name;

    internal async Task<QueueStats> StatsAsync(string queue) => (await Cluster.Session.Queues.DescribeAsync(queue)).Stats;

    public async ValueTask DisposeAsync()
    {
        await _web.DisposeAsync();
        await _client.DisposeAsync();
        await Cluster.DisposeAsync();
    }
}
