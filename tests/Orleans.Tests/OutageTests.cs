using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Serialization;
using Wetware.Client;
using Wetware.Fuzz.Processes;
using Wetware.Host;
using Wetware.Host.Backup;
using Wetware.Testing;

namespace Wetware.Orleans.Tests;

/// <summary>Silos whose Wetware cluster is lost or restored.</summary>
public sealed class OutageTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-silos-").FullName;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    [Long]
    public async Task A_silo_without_a_quorum_does_not_wait_for_the_retries_of_Orleans()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        using var host = new HostBuilder()
            .UseOrleans(silo =>
                silo.ConfigureEndpoints(IPAddress.Loopback, Ports.Take(), 0).UseWetware().Services.AddSingleton(cluster.Session)
            )
            .Build();
        await host.StartAsync(Stop);
        await Task.WhenAll(cluster.Nodes.Select(cluster.KillAsync));

        // If the silo waited for the retries of Orleans, a single one would use up this timeout.
        await host.StopAsync(Stop).WaitAsync(TimeSpan.FromMinutes(1), Stop);
    }

    [Fact]
    [Long]
    public async Task Orleans_can_serialize_the_timeout_of_a_call_without_a_quorum()
    {
        // The node has no cluster, and refuses each attempt before the call times out.
        var options = new WetwareOptions
        {
            DataFolder = Path.Combine(_folder, "data"),
            Listen = [$"/ip4/127.0.0.1/tcp/{Ports.Take()}"],
            Join = [$"/ip4/127.0.0.1/tcp/{Ports.Take()}"],
            ProposalTimeout = TimeSpan.FromSeconds(1),
        };
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.AddWetware(_ => options);
        using var host = builder.Build();
        await host.StartAsync(Stop);
        using var silo = Providers.On(host.Services.GetRequiredService<WetwareNode>().Session, static one =>
            one.Timeout = TimeSpan.FromSeconds(3)
        );

        var failure = await Assert.ThrowsAsync<TimeoutException>(() =>
            silo.Storage.ReadStateAsync("state", GrainId.Create("a", "b"), new GrainState<int>())
        );

        var serializer = silo.Services.GetRequiredService<Serializer>();
        Assert.Null(failure.InnerException);
        Assert.Equal(failure.Message, serializer.Deserialize<Exception>(serializer.SerializeToArray<Exception>(failure))!.Message);
        await host.StopAsync(Stop);
    }

    [Fact]
    [Long]
    public async Task The_silos_in_a_backup_are_dead_for_the_restored_cluster()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        using var original = Providers.On(cluster.Session);
        using var embedded = Providers.On(cluster.Nodes[0].Session);
        await JoinAsync(original, 1);
        Assert.Equal([1, 2], await JoinAsync(embedded, 2));

        var file = Path.Combine(_folder, "backup");
        using var backup = await cluster.Session.OpenBackupAsync(0, Stop);
        await File.WriteAllBytesAsync(file, await backup.ReadAsync(0, (int)backup.Bytes, Stop), Stop);
        var options = new WetwareOptions { DataFolder = Path.Combine(_folder, "data") };
        Restorer.Restore(file, options);
        await using var node = await WetwareNode.StartAsync(options, null, Stop);
        using var restored = Providers.On(node.Session);

        Assert.Equal([3], await JoinAsync(restored, 3));
        Assert.Equal([1, 2, 4], await JoinAsync(original, 4));
    }

    /// <summary>Returns the numbers of the active silos.</summary>
    private static async Task<IEnumerable<int>> JoinAsync(Providers silo, int number)
    {
        var table = await silo.Members.ReadAllAsync(Stop);
        Assert.True(await silo.Members.InsertRowAsync(Providers.Silo(number), table.Version.Next(), Stop));
        table = await silo.Members.ReadAllAsync(Stop);
        return table.Members.Where(static one => one.Item1.Status == SiloStatus.Active).Select(static one => one.Item1.ProxyPort).Order();
    }
}
