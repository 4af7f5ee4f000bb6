using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Client.Hosting;
using Wetware.Host.Admission;
using Wetware.Protocol;

namespace Wetware.Host.Hosting;

/// <summary>A node that starts and stops with the host. If it ends by itself, the host stops.</summary>
internal sealed class HostedNode : HostedConnection
{
    private readonly Func<WetwareOptions> _options;
    private readonly ILogger _logger;
    private readonly IHostApplicationLifetime _lifetime;
    private readonly NodeSupervisor _supervisor;
    private readonly Func<IEnumerable<GroupStatus>, string?> _whyNotReady = Readiness.NewProbe();

    /// <param name="options">Creates the options. Called once, when the host starts.</param>
    /// <param name="logger">The logger of the node.</param>
    /// <param name="lifetime">Stops the host.</param>
    public HostedNode(Func<WetwareOptions> options, ILogger logger, IHostApplicationLifetime lifetime)
        : base(lifetime)
    {
        (_options, _logger, _lifetime) = (options, logger, lifetime);
        _supervisor = new NodeSupervisor(isHosted: true, logger);
        Node = new WetwareNode(_supervisor);
    }

    public WetwareNode Node { get; }

    protected override string? EndReason => _supervisor.Completion.IsCompleted ? _supervisor.Session.Trouble : null;

    /// <summary>
    /// Throws the failure of a node that has ended by itself. So the host's <c>Run</c> throws, and the process ends with a non-zero exit
    /// code unless the application decides otherwise.
    /// </summary>
    public override async Task StoppedAsync(CancellationToken cancellationToken)
    {
        await _supervisor.StopAsync(cancellationToken).ConfigureAwait(false);
        await _supervisor.Completion.ConfigureAwait(false);
    }

    public override ValueTask DisposeAsync() => Node.DisposeAsync();

    protected override async Task OpenAsync(CancellationToken cancellationToken)
    {
        await _supervisor.StartAsync(_options(), cancellationToken).ConfigureAwait(false);
        _ = StopHostAtEndAsync();
    }

    /// <remarks>
    /// An open listener leaves the status healthy. Many hosts count a degraded instance as not ready, and all instances have the same
    /// options.
    /// </remarks>
    protected override HealthCheckResult CheckWrites()
    {
        if (_supervisor.Running is not { } run)
        {
            return HealthCheckResult.Unhealthy(_supervisor.Session.Trouble);
        }

        var (note, groups) = (run.Consensus.Note, run.Groups);
        var why =
            run.Consensus.IsBlocked || groups.Any(static group => group.DigestState >= DigestState.Disputed) ? note : _whyNotReady(groups);
        var warning = note.Length > 0 ? note : Readiness.WhyNot(groups);
        var status =
            why is not null ? HealthStatus.Unhealthy
            : warning is not null ? HealthStatus.Degraded
            : HealthStatus.Healthy;
        if (Exposure.FindPublic(run.Options) is not { } address)
        {
            return new HealthCheckResult(status, why ?? warning);
        }

        var description = string.Join("; ", new[] { why ?? warning, Exposure.Describe(address) }.OfType<string>());
        return new HealthCheckResult(
            status,
            description,
            data: new Dictionary<string, object>(StringComparer.Ordinal) { ["open"] = address }
        );
    }

    private async Task StopHostAtEndAsync()
    {
        // Failed cleanups belong to no node, so the host logs them.
        using var ended = new CancellationTokenSource();
        _ = Rpc.CleanupFailures.WatchAsync(failure => Log.CleanupFailed(_logger, failure), ended.Token);
        await _supervisor.Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ended.CancelAsync().ConfigureAwait(false);
        if (_supervisor.Completion.Exception?.InnerException is { } failure)
        {
            Log.Failed(_logger, failure);
        }

        _lifetime.StopApplication();
    }
}
