using Microsoft.Extensions.Diagnostics.HealthChecks;
using Wetware.Core;

namespace Wetware.Host.Hosting;

/// <summary>
/// Reports a node as healthy while it takes commands and every Raft group knows its leader. Otherwise it is degraded: gossip and programs
/// still work.
/// </summary>
internal sealed class WetwareHealthCheck(WetwareHostedService service) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var node = service.Node;
        var result =
            node.Completion.IsCompleted ? HealthCheckResult.Unhealthy("the node has stopped")
            : node.Groups.Any(static group => group.DigestState >= Protocol.DigestState.Disputed) ? HealthCheckResult.Unhealthy(node.Note)
            : node.Note is { Length: > 0 } note ? HealthCheckResult.Degraded(note)
            : node.Groups.All(group => group.Leader != NodeId.None) ? HealthCheckResult.Healthy()
            : HealthCheckResult.Degraded("no leader is known");
        return Task.FromResult(result);
    }
}
