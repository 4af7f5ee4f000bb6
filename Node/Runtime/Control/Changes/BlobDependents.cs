using Wetware.Core;
using Wetware.Host.Membership;
using Wetware.Host.Services.Blobs;
using Wetware.Host.Services.Queues;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;

namespace Wetware.Host.Control.Changes;

/// <summary>
/// Finds the pinned blobs that a change affects: blobs whose last copy is on a leaving node, and blobs whose owner loses access.
/// </summary>
/// <param name="pins">Returns the internal keys that store the pins. They are read linearizably if the argument is true.</param>
/// <param name="blobs">Copies blobs.</param>
/// <param name="holdings">Asks the nodes what they hold.</param>
/// <param name="hosts">The running nodes.</param>
internal sealed class BlobDependents(Func<bool, ReservedKeys> pins, BlobService blobs, HoldingsReader holdings, IHosts hosts) : IDependents
{
    public async Task<IEnumerable<Effect>> AssessAsync(NodeLoss loss, CancellationToken stop)
    {
        if (loss.Kind == LossKind.Stop)
        {
            return [];
        }

        var copies = await FindLastCopiesAsync(loss.Peer, loss.IsLinear, stop).ConfigureAwait(false);
        return copies.Pins.Select(pin => Describe(pin, loss, copies));
    }

    public async Task<IEnumerable<Effect>> AssessAsync(AccessChange change, CancellationToken stop)
    {
        var all = change.Excluded.Count == 0 ? [] : await ListAsync(isLinear: true, stop).ConfigureAwait(false);
        return from account in change.Excluded
            let owner = Pin.OwnerOf(account)
            let count = all.Count(pin => pin.Owners.ContainsKey(owner))
            where count > 0
            select new Effect(
                EffectKind.Dependent,
                ConditionSeverity.Info,
                $"peer {account}",
                $"{count} blobs stay pinned for peer {account}"
            )
            {
                Remedy = "an operator can delete them with 'ww blob rm'",
            };
    }

    /// <summary>
    /// Copies the blobs of which a node has the last copy to other nodes, without waiting for the periodic check that restores missing
    /// copies.
    /// </summary>
    public async Task DrainAsync(PeerId node, CancellationToken stop)
    {
        var copies = await FindLastCopiesAsync(node, isLinear: true, stop).ConfigureAwait(false);
        foreach (var pin in copies is { IsHeld: true, HasOtherNodes: true } ? copies.Pins : [])
        {
            var (holders, failure) = await blobs.Keeper.SpreadAsync(pin.Cid, pin.Replicas, stop).ConfigureAwait(false);
            if (failure is not null && holders.TrueForAll(holder => holder == node))
            {
                throw new WetwareException(FailureReason.Unavailable, $"no other node takes blob {pin.Cid}: {failure.Message}");
            }
        }
    }

    private static Effect Describe(Pin pin, NodeLoss loss, LastCopies copies)
    {
        var subject = $"blob {pin.Cid}";
        var fact = copies.IsHeld
            ? $"member {loss.Name} has the only copy of blob {pin.Cid}"
            : $"no running node has blob {pin.Cid}, so member {loss.Name} may have its last copy";
        var remedy = copies.IsHeld ? $"run 'ww member drain {loss.Name}' first" : "start the member, or give the blob up with 'ww blob rm'";
        return loss.Kind switch
        {
            _ when !copies.IsHeld && !copies.IsComplete => new(
                EffectKind.Unchecked,
                loss.Kind == LossKind.Removal ? ConditionSeverity.Critical : ConditionSeverity.Warning,
                subject,
                $"the copies of blob {pin.Cid} are unknown, because member {loss.Name} and other nodes do not say what they hold"
            ),
            LossKind.Removal => new(EffectKind.DataLost, ConditionSeverity.Critical, subject, fact) { Remedy = remedy },
            _ when !copies.IsHeld => new(EffectKind.NotMoved, ConditionSeverity.Warning, subject, fact) { Remedy = remedy },
            _ when !copies.HasOtherNodes => new(EffectKind.NotMoved, ConditionSeverity.Warning, subject, fact) { Remedy = "add a node" },
            _ => new(EffectKind.Moved, ConditionSeverity.Info, subject, $"the only copy of blob {pin.Cid} moves to another node"),
        };
    }

    private async Task<List<Pin>> ListAsync(bool isLinear, CancellationToken stop) =>
        (await pins(isLinear).ListAsync("").WaitAsync(stop).ConfigureAwait(false)).ConvertAll(Pin.Read);

    private async Task<LastCopies> FindLastCopiesAsync(PeerId node, bool isLinear, CancellationToken stop)
    {
        var all = await ListAsync(isLinear, stop).ConfigureAwait(false);
        if (all.Count == 0)
        {
            return new([], IsHeld: true, IsComplete: true, HasOtherNodes: false);
        }

        // A copy on another node that is leaving does not count.
        var leaving = hosts.ListLeaving();
        var staying = hosts.List().Where(other => other != node && !leaving.Contains(NodeName.Of(other)));
        var answers = await Task.WhenAll(staying.Prepend(node).Select(one => holdings.AskAsync(one, stop))).ConfigureAwait(false);
        var own = answers[0];
        var others = answers[1..];
        all.RemoveAll(pin => own?.Blobs.Contains(pin.Cid) == false || others.Any(other => other?.Blobs.Contains(pin.Cid) == true));
        return new(all, own is not null, others.All(static other => other is not null), others.Any(static other => other is not null));
    }

    /// <param name="Pins">The blobs that the node has or may have, and that no remaining node is known to have.</param>
    /// <param name="IsHeld">Whether the node itself has answered.</param>
    /// <param name="IsComplete">Whether all other running nodes have answered.</param>
    /// <param name="HasOtherNodes">Whether at least one other node has answered.</param>
    private sealed record LastCopies(List<Pin> Pins, bool IsHeld, bool IsComplete, bool HasOtherNodes);
}
