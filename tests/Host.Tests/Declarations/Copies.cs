using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Wetware.Client;

namespace Wetware.Host.Tests.Declarations;

/// <summary>The hosts of a test. The first has the node, and the others are its clients.</summary>
internal sealed class Copies : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-declare-").FullName;
    private readonly List<IHost> _hosts = [];

    public static CancellationToken Stop => TestContext.Current.CancellationToken;

    public bool IsStrict { get; set; }

    public WetwareNode Node => _hosts[0].Services.GetRequiredService<WetwareNode>();

    public QueueClient Queues => Node.Session.Queues;

    public static async Task<HealthReportEntry> CheckAsync(IHost host, string tag = "ready") =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Tags.Contains(tag), Stop))
            .Entries.Single()
            .Value;

    /// <summary>Waits until the readiness check has a status, and mentions a text.</summary>
    public static Task UntilAsync(IHost host, HealthStatus status, string text = "")
    {
        HealthReportEntry last = default;
        return Eventually.TrueAsync(
            async () =>
                (last = await CheckAsync(host)).Status == status && (last.Description ?? "").Contains(text, StringComparison.Ordinal),
            () => $"{last.Status}: {last.Description}"
        );
    }

    public async Task<IHost> StartAsync(Action<WetwareBuilder>? declare = null, string? application = null)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(new() { ApplicationName = application });
        var isFirst = _hosts.Count == 0;
        builder.Configuration.AddInMemoryCollection([
            isFirst ? new("Wetware:DataFolder", _folder) : new("Wetware:Join", Node.Addresses[0].ToString()),
            new("Wetware:Strict", $"{IsStrict}"),
        ]);
        var wetware = isFirst ? builder.AddWetware() : builder.AddWetwareClient();
        declare?.Invoke(wetware);
        var host = builder.Build();
        try
        {
            await host.StartAsync(Stop);
        }
        catch
        {
            await ((IAsyncDisposable)host).DisposeAsync();
            throw;
        }

        _hosts.Add(host);
        return host;
    }

    public async Task<IHost> StartReadyAsync(Action<WetwareBuilder>? declare = null)
    {
        var host = await StartAsync(declare);
        await UntilAsync(host, HealthStatus.Healthy);
        return host;
    }

    public async Task StopAsync(IHost host)
    {
        _hosts.Remove(host);
        await host.StopAsync(new CancellationToken(canceled: true));
        await ((IAsyncDisposable)host).DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        while (_hosts.Count > 0)
        {
            await StopAsync(_hosts[^1]);
        }

        Directory.Delete(_folder, recursive: true);
    }
}

/// <summary>This type is public, because this build emits nullability annotations only for public types.</summary>
public sealed record Parcel(string Item, int Count = 1);

/// <summary>Calls the function that the test has registered.</summary>
internal sealed class ParcelHandler(Func<QueueMessage<Parcel>, ValueTask> handle) : IMessageHandler<Parcel>
{
    public ValueTask HandleAsync(QueueMessage<Parcel> message, CancellationToken cancellationToken) => handle(message);
}
