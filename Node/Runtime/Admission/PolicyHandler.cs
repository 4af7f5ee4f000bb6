using Wetware.Core;

namespace Wetware.Host.Admission;

/// <summary>Shows and replaces the policy of the cluster, for operators.</summary>
/// <param name="rules">The rules of this node.</param>
/// <param name="watch">Reads policies.</param>
/// <param name="book">The policy of the cluster.</param>
/// <param name="level">Returns the level of the cluster.</param>
internal sealed class PolicyHandler(GrantRules rules, PolicyWatch watch, PolicyBook book, Func<int> level)
{
    /// <summary>The policy that applies on this node.</summary>
    public ClusterPolicy? Current => rules.Policy;

    /// <summary>Replaces the policy of the cluster.</summary>
    /// <param name="text">The new policy; empty for none.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="WetwareException">It is invalid, or has no effect in this cluster.</exception>
    public async Task SetAsync(string text, CancellationToken cancellationToken)
    {
        if (rules.IsOpen || rules.IsCustom)
        {
            throw new WetwareException(
                FailureReason.Conflict,
                rules.IsOpen
                    ? "an open cluster has no policy, because every peer can be a node; start the nodes with --authority or --allow"
                    : "the application that embeds this node decides about the rights of clients"
            );
        }

        // Checked here, so that the operator learns of an error, and not only the logs of the nodes.
        watch.Check(text, level());
        await book.SetAsync(text, cancellationToken).ConfigureAwait(false);
    }
}
