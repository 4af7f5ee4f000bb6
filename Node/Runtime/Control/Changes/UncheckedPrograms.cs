using Wetware.Core;
using Wetware.Host.Services.Queues;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;

namespace Wetware.Host.Control.Changes;

/// <summary>
/// Stands in for the programs module on a node that lacks it. Such a node sees that there are programs, but cannot read them.
/// </summary>
/// <param name="keys">
/// Returns the internal keys that store the detached programs. They are read linearizably if the argument is true.
/// </param>
internal sealed class UncheckedPrograms(Func<bool, ReservedKeys> keys) : IDependents
{
    public Task<IEnumerable<Effect>> AssessAsync(NodeLoss loss, CancellationToken stop) =>
        FindAsync(loss.IsLinear, loss.Kind == LossKind.Removal ? ConditionSeverity.Critical : ConditionSeverity.Warning, stop);

    public Task<IEnumerable<Effect>> AssessAsync(AccessChange change, CancellationToken stop) =>
        FindAsync(isLinear: true, ConditionSeverity.Warning, stop);

    public Task DrainAsync(PeerId node, CancellationToken stop) => Task.CompletedTask;

    private async Task<IEnumerable<Effect>> FindAsync(bool isLinear, ConditionSeverity severity, CancellationToken stop)
    {
        var count = (await keys(isLinear).ListAsync("spec/").WaitAsync(stop).ConfigureAwait(false)).Count;
        var message = $"this node lacks the programs module, so it has not checked {count} detached programs and their private folders";
        return count == 0 ? [] : [new(EffectKind.Unchecked, severity, "programs", message) { Remedy = "ask a node that has the module" }];
    }
}
