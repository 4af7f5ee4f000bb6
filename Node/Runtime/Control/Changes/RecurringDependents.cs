using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Services.Queues.Recurring;
using Wetware.Host.Sessions;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;

namespace Wetware.Host.Control.Changes;

/// <summary>
/// Finds the recurring publishes whose owners lose the right to publish. The loss of a node affects none, because the leader runs them.
/// </summary>
internal sealed class RecurringDependents(RecurringStore store) : IDependents
{
    public Task<IEnumerable<Effect>> AssessAsync(NodeLoss loss, CancellationToken stop) => Task.FromResult<IEnumerable<Effect>>([]);

    public async Task<IEnumerable<Effect>> AssessAsync(AccessChange change, CancellationToken stop)
    {
        List<Effect> effects = [];
        var after = "";
        while (await store.ListAsync(after, stop).ConfigureAwait(false) is [_, ..] page)
        {
            effects.AddRange(page.Where(status => LosesRight(status, change)).Select(Describe));
            after = page[^1].Definition.Name;
        }

        return effects;
    }

    public Task DrainAsync(PeerId node, CancellationToken stop) => Task.CompletedTask;

    private static bool LosesRight(RecurringStatus status, AccessChange change)
    {
        var (before, after) = change.RightsOf(status.Owner, default);
        var queue = status.Definition.Queue;
        return before.Allows(ServiceNames.Queues, GrantText.Publish, queue) && !after.Allows(ServiceNames.Queues, GrantText.Publish, queue);
    }

    private static Effect Describe(RecurringStatus status)
    {
        var name = status.Definition.Name;
        var state = status.IsPaused ? "stays paused" : "continues";
        return new(
            EffectKind.Dependent,
            status.IsPaused ? ConditionSeverity.Info : ConditionSeverity.Warning,
            $"recurring {name}",
            $"recurring publish '{name}' {state}, although peer {status.Owner} may no longer publish to '{status.Definition.Queue}'"
        )
        {
            Remedy = $"'ww recurring rm {name}' ends it",
        };
    }
}
