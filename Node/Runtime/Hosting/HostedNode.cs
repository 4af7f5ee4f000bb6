using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Client.Hosting;
using Wetware.Host.Health;
using Wetware.Host.Services.Queues.Recurring;
using Wetware.Host.Startup;
using Wetware.Protocol.Health;

namespace Wetware.Host.Hosting;

/// <summary>A node that starts and stops with the .NET generic host. If the node fails for good, it stops the host.</summary>
internal sealed class HostedNode : HostedConnection
{
    private static readonly TimeSpan s_readinessPoll = TimeSpan.FromMilliseconds(250);

    private readonly Func<RuntimeOptions> _options;
    private readonly ILogger _logger;
    private readonly IHostApplicationLifetime _lifetime;
    private readonly NodeSupervisor _supervisor;

    /// <param name="create">Creates the node that the application sees.</param>
    /// <param name="options">Creates the options. Called once, when the host starts.</param>
    /// <param name="logger">The logger of the node.</param>
    /// <param name="lifetime">Stops the host.</param>
    /// <param name="application">The health conditions of the application's consumers, singletons and queues.</param>
    private HostedNode(
        Func<NodeSupervisor, WetwareRuntime> create,
        Func<RuntimeOptions> options,
        ILogger logger,
        IHostApplicationLifetime lifetime,
        ApplicationConditions application
    )
        : base(lifetime)
    {
        _options = options;
        _logger = logger;
        _lifetime = lifetime;
        _supervisor = new NodeSupervisor(isHosted: true, logger);
        _supervisor.Session.Owner.Conditions = application.Read;
        _supervisor.Session.Owner.OnWait = StartSoon;
        Node = create(_supervisor);
    }

    public WetwareRuntime Node { get; }

    protected override bool IsStrict => Options.Strict;

    protected override string? EndReason => _supervisor.Completion.IsCompleted ? _supervisor.Session.Reason : null;

    private RuntimeOptions Options => field ??= _options();

    /// <summary>Adds a node, its session and its health checks to a host.</summary>
    public static IServiceCollection Add(
        IServiceCollection services,
        Func<NodeSupervisor, WetwareRuntime> create,
        Func<IServiceProvider, RuntimeOptions> options
    )
    {
        Register(services, isNode: true, "wetware", provider => new HostedNode(
            create,
            provider.GetService<OptionsOverride>() is { } replace
                ? () => replace(options(provider)).WithMachinesOf(provider)
                : () => SectionCheck.Run(options(provider), provider).WithMachinesOf(provider),
            provider.GetRequiredService<ILoggerFactory>().CreateLogger("Wetware"),
            provider.GetRequiredService<IHostApplicationLifetime>(),
            provider.GetRequiredService<ApplicationConditions>()
        ));
        services.AddSingleton<RecurringDeclaration.ScheduleCheck>(static definition => _ = new Schedule(definition));
        services.TryAddSingleton(static provider => provider.GetRequiredService<HostedNode>().Node);
        services.TryAddSingleton(static provider => provider.GetRequiredService<WetwareRuntime>().Session);
        return services;
    }

    /// <summary>
    /// Throws the failure of a node that has ended by itself. So the host's <c>Run</c> throws, and the process ends with a non-zero exit
    /// code unless the application decides otherwise.
    /// </summary>
    public override async Task StoppedAsync(CancellationToken cancellationToken)
    {
        await _supervisor.StopAsync(cancellationToken).ConfigureAwait(false);
        await _supervisor.Completion.ConfigureAwait(false);
    }

    public override Task StartedAsync(CancellationToken cancellationToken)
    {
        _ = _logger.IsEnabled(LogLevel.Information) ? AnnounceAsync(_lifetime.ApplicationStopping) : null;
        return Task.CompletedTask;
    }

    public override Task StoppingAsync(CancellationToken cancellationToken)
    {
        _supervisor.Running?.AnnounceStop();
        return Task.CompletedTask;
    }

    public override ValueTask DisposeAsync() => Node.DisposeAsync();

    protected override async Task OpenAsync(CancellationToken cancellationToken)
    {
        try
        {
            _ = Options;
        }
        catch (Exception failure)
        {
            // Calls that already wait for the node must learn why it does not come.
            _supervisor.Session.End($"the node could not start: {failure.Message}");
            throw;
        }

        await _supervisor.StartAsync(Options, cancellationToken).ConfigureAwait(false);
        _ = StopHostAtEndAsync();
    }

    protected override HealthCheckResult CheckTraffic() => Check(static report => report.TrafficFaults);

    protected override HealthCheckResult CheckRollout() => Check(static report => report.RolloutFaults);

    private HealthCheckResult Check(Func<Health.HealthReport, IEnumerable<HealthCondition>> findFaults)
    {
        var report = Node.CheckHealth();
        var faults = findFaults(report).ToList();
        var status =
            faults.Count > 0 ? HealthStatus.Unhealthy
            : report.Conditions.Any(static one => one.Severity > ConditionSeverity.Info) ? HealthStatus.Degraded
            : HealthStatus.Healthy;
        var data = new Dictionary<string, object>(StringComparer.Ordinal);
        foreach (var kind in report.Conditions.GroupBy(static one => one.Kind))
        {
            data[kind.Key.ToString()] = kind.First().Remedy;
        }

        if (_supervisor.Running?.Layers.Access.Mode.Exposure is { } address)
        {
            data["open"] = address;
        }

        var shown = faults.Concat(report.Conditions).DistinctBy(static one => one.Kind);
        return new(status, ConditionText.Join(shown.Select(static one => ConditionText.Reason(one, []))), data: data);
    }

    /// <summary>Logs one line when this copy has become ready, which says where the node and its dashboard are.</summary>
    private async Task AnnounceAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested && EndReason is null)
        {
            if (Node.IsReady)
            {
                var dashboard = Node.Owner.FindDashboard?.Invoke() is { } url ? $", and its dashboard at {url}" : "";
                var addresses = string.Join(", ", Node.Addresses.Select(static one => one.ToString().Split("/p2p/")[0]));
                Startup.Log.HostReady(_logger, addresses, dashboard);
                return;
            }

            await Task.Delay(s_readinessPoll, Options.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task StopHostAtEndAsync()
    {
        // Failures of RPC cleanups are process-wide and belong to no single node, so the hosted service logs them.
        using var ended = new CancellationTokenSource();
        _ = Rpc.CleanupFailures.WatchAsync(failure => Startup.Log.CleanupFailed(_logger, failure), ended.Token);
        await _supervisor.Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ended.CancelAsync().ConfigureAwait(false);
        if (_supervisor.Completion.Exception?.InnerException is { } failure)
        {
            Startup.Log.Failed(_logger, failure);
        }

        _lifetime.StopApplication();
    }
}
