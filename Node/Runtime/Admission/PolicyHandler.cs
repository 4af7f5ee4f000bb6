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
    /// <param name="open">Whether the change may open the cluster.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="WetwareException">It is invalid, has no effect in this cluster, or would open it.</exception>
    public async Task SetAsync(string text, bool open, CancellationToken cancellationToken)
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
        var policy = watch.Check(text, level());
        if (!open)
        {
            var current = await ReadCurrentAsync(cancellationToken).ConfigureAwait(false);
            if (PolicyOpening.Find(current, policy, rules.Listed) is { } opening)
            {
                throw new WetwareException(
                    FailureReason.Conflict,
                    $"this change would open the cluster: {opening}. If you intend that, confirm it with --open, or with open: true in C#"
                );
            }

            if (policy is null)
            {
                // There is no policy to remove. Storing the removal could remove one that another operator sets at this moment.
                return;
            }
        }

        await book.SetAsync(text, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Asks the leader, because the policy of this node can be a second behind, or come from a file.</summary>
    private async Task<ClusterPolicy?> ReadCurrentAsync(CancellationToken cancellationToken)
    {
        var (text, _) = await book.ReadAsync(0, isLinear: true).WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            return watch.Read(text ?? "");
        }
        catch (WetwareOptionsException failure)
        {
            throw new WetwareException(
                FailureReason.Conflict,
                $"this node cannot tell whether the change would open the cluster, because it cannot read {failure.Message}. "
                    + "Ask another node, or confirm it with --open, or with open: true in C#"
            );
        }
    }
}
