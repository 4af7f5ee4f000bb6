using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Platform.Settings;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;

namespace Wetware.Host.Access;

/// <summary>Shows, compares and replaces the policy of the cluster, for operators.</summary>
/// <param name="rules">Holds the policy that applies on this node.</param>
/// <param name="watch">Parses and validates the text of a policy.</param>
/// <param name="book">The policy of the cluster.</param>
/// <param name="listedMembers">Returns the members that only the allow list admits; none if there is a single member.</param>
internal sealed class PolicyHandler(GrantRules rules, PolicyWatch watch, PolicyBook book, Func<IEnumerable<PeerId>> listedMembers)
{
    /// <summary>The policy that applies on this node.</summary>
    public ClusterPolicy? Current => rules.Policy;

    /// <summary>
    /// Compares a new policy with the stored one. The read is linearizable, because this node's copy can be a second out of date.
    /// </summary>
    /// <param name="text">The new policy; empty for none.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="WetwareException">
    /// The new policy is invalid, or would have no effect because the cluster is open or the application decides the rights.
    /// </exception>
    public async Task<PolicyChange> CompareAsync(string text, CancellationToken cancellationToken)
    {
        var after = Check(text);
        var before = await ReadStoredAsync(cancellationToken).ConfigureAwait(false);
        List<Effect> effects = [];
        if (watch.OwnFile is { } file)
        {
            var message = $"this node keeps using {file}, like every node with --policy (option PolicyFile)";
            effects.Add(new(EffectKind.Unchecked, ConditionSeverity.Info, "policy", message));
        }

        if (after is not null && !FileMarkers.AreIn(text))
        {
            var message = "the new policy cannot be checked for truncation";
            effects.Add(new(EffectKind.Unchecked, ConditionSeverity.Info, "policy", message) { Remedy = FileMarkers.Advice });
        }

        try
        {
            var current = watch.Read(before);
            return new(current, after, [.. effects, .. PolicyEffects.Find(current, after, rules.Listed, watch.Services)]);
        }
        catch (WetwareOptionsException failure)
        {
            var message = $"this node cannot tell whether the change would open the cluster, because it cannot read {failure.Message}";
            effects.Add(new(EffectKind.Unchecked, ConditionSeverity.Critical, "policy", message) { Remedy = "ask another node" });
            return new(null, after, effects);
        }
    }

    /// <summary>
    /// Replaces the policy of the cluster, without checking who gains or loses rights. It applies to the next login at this node.
    /// </summary>
    /// <inheritdoc cref="CompareAsync" path="/param|/exception"/>
    public async Task SetAsync(string text, CancellationToken cancellationToken)
    {
        Check(text);
        watch.Advance(await book.SetAsync(text, cancellationToken).ConfigureAwait(false));
    }

    private async Task<string> ReadStoredAsync(CancellationToken cancellationToken) =>
        (await book.ReadAsync(0, isLinear: true).WaitAsync(cancellationToken).ConfigureAwait(false)).Text ?? "";

    /// <summary>
    /// Validates a policy before it is stored. Otherwise an error would appear only in the logs of the nodes, and not reach the operator.
    /// </summary>
    private ClusterPolicy? Check(string text)
    {
        if (rules.IsOpen || rules.IsCustom)
        {
            throw new WetwareException(
                FailureReason.Conflict,
                rules.IsOpen
                    ? "an open cluster has no policy, because every peer can be a node; start the nodes with a secret, --authority or --allow, "
                        + "and without --open (options Secret, Authority, Allow, Open)"
                    : "the application that embeds this node decides about the rights of clients"
            );
        }

        var policy = watch.Check(text);
        foreach (var member in listedMembers())
        {
            // The other members would refuse it. Without a majority, nobody could correct the policy.
            if (policy?.Names(member) == false && !policy.OfAnyone.Includes(ServiceNames.Peering))
            {
                throw new WetwareException(
                    FailureReason.Conflict,
                    $"the new policy would shut out member {NodeName.Of(member)}; each node of the allow list needs {GrantRules.SectionOfNode(member)}"
                );
            }
        }

        return policy;
    }
}
