using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Core;

namespace Wetware.Client.Hosting;

/// <summary>A client that connects and closes with the host.</summary>
/// <param name="client">A client that has not dialed yet. This service disposes of it.</param>
/// <param name="logger">The log.</param>
/// <param name="lifetime">Tells when the host begins to stop.</param>
/// <param name="application">The health conditions of the host's consumers, singletons and queues.</param>
/// <param name="isStrict">Whether the host has the strict option.</param>
internal sealed partial class HostedClient(
    WetwareClient client,
    ILogger logger,
    IHostApplicationLifetime lifetime,
    ApplicationConditions application,
    bool isStrict
) : HostedConnection(lifetime)
{
    /// <summary>How long the host's start waits for nodes that neither answer nor refuse.</summary>
    private static readonly TimeSpan s_startMax = TimeSpan.FromSeconds(3);

    public WetwareClient Client => client;

    protected override bool IsStrict => isStrict;

    protected override string? EndReason => client.IsDisposed ? client.Outage?.Message : null;

    /// <summary>Lets a call that comes before the start of the host connect the client.</summary>
    public HostedClient ConnectOnDemand()
    {
        client.Owner.OnWait = StartSoon;
        return this;
    }

    public override Task StoppedAsync(CancellationToken cancellationToken) => DisposeAsync().AsTask();

    public override ValueTask DisposeAsync() => client.DisposeAsync();

    /// <exception cref="WetwareException">A node has refused this client. Retrying would not help.</exception>
    protected override async Task OpenAsync(CancellationToken cancellationToken)
    {
        client.Owner.Log = SessionLog.For(logger);

        // A watch that throws in a BackgroundService would end the host.
        client.Owner.OutagesEndWatches = false;
        try
        {
            if (await client.KeepDialing().WaitAsync(s_startMax, cancellationToken).ConfigureAwait(false) is not { } failure)
            {
                return;
            }

            if (failure.Reason is FailureReason.Denied or FailureReason.Invalid or FailureReason.Unsupported)
            {
                throw failure;
            }

            NotConnected(logger, failure.Message);
        }
        catch (TimeoutException)
        {
            NotConnected(logger, client.Outage?.Message);
        }
    }

    protected override HealthCheckResult CheckTraffic() => Check(isRollout: false);

    protected override HealthCheckResult CheckRollout() => Check(isRollout: true);

    private HealthCheckResult Check(bool isRollout)
    {
        if (client.Outage is { } outage)
        {
            return HealthCheckResult.Unhealthy(outage.Message);
        }

        var conditions = application.Read().ToList();
        return conditions.Count == 0
            ? HealthCheckResult.Healthy()
            : new(
                isRollout && conditions.Exists(static one => one.StopsRollout) ? HealthStatus.Unhealthy : HealthStatus.Degraded,
                string.Join("; ", conditions.Select(static one => one.Message)),
                data: conditions
                    .DistinctBy(static one => one.Kind)
                    .ToDictionary(static one => one.Kind.ToString(), static one => (object)one.Remedy, StringComparer.Ordinal)
            );
    }

    [LoggerMessage(3100, LogLevel.Warning, "the host starts without the cluster, and the client keeps dialing: {Reason}")]
    private static partial void NotConnected(ILogger logger, string? reason);
}
