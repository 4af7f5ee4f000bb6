using Wetware.Core;

namespace Wetware.Host.Control.Founding;

/// <summary>
/// Advice for an operator about separate clusters that have the same name, and about lost voters. Following the advice must never destroy
/// the last copy of any data. So the advice never asks to empty a folder, only to use a new one.
/// </summary>
internal static class ClusterAdvice
{
    private const string Leave = "stop it, keep its data folder, and start it again with --join and a new, empty one (option Join)";

    /// <summary>
    /// The advice for when another cluster has the same name. An empty cluster "gives way": its nodes restart and join the other one.
    /// </summary>
    /// <param name="kinship">How this cluster is related to the other one.</param>
    /// <param name="own">The id of this cluster.</param>
    /// <param name="other">The id of the other one.</param>
    /// <param name="nodes">The nodes of the other one.</param>
    public static string OtherCluster(Kinship kinship, string own, string other, string nodes) =>
        kinship switch
        {
            Kinship.Yields => $"this cluster ({own}) has no data, and gives way to the one of {nodes} ({other})",
            Kinship.Successor =>
                $"not part of this cluster ({own}), but with data from before 'ww recover' ({other}): {nodes}. To add such a node, {Leave}",
            Kinship.Predecessor =>
                $"this node has data from before 'ww recover' ({own}). The cluster continues without it ({other}): {nodes}. To add it, "
                    + Leave,
            _ => $"two clusters have the same name, and their data cannot be merged: this one ({own}) and {other}: {nodes}. Choose one. "
                + $"For each node of the other one: {Leave}",
        };

    /// <summary>The advice for a node whose cluster has stopped, because it runs at the address of a voter of an older one.</summary>
    public static string Younger(string own, string older, string address) =>
        $"this cluster ({own}) runs at {address}, where an older cluster with the same name ({older}) has a voter. "
        + $"Their data cannot be merged. To add this node to the older one, {Leave}";

    /// <summary>What to do when a majority of the voters has lost their data.</summary>
    /// <param name="lost">How many have lost their data.</param>
    /// <param name="voters">How many voters there are.</param>
    /// <param name="hosts">The hosts of the lost voters.</param>
    /// <param name="survivor">A node that still has its data.</param>
    /// <param name="folder">Its data folder.</param>
    public static string LostMajority(int lost, int voters, string hosts, string survivor, string folder) =>
        $"no leader can be elected: {lost} of {voters} voters came back with empty data folders ({hosts}). Node {survivor} may have "
        + "the last copy of the data: keep its data folder. To continue with it, stop the node"
        + (voters - lost > 1 ? " and the other voters with data (choose the one with the highest commit index in 'ww status')" : "")
        + $", run 'ww recover --data {folder}' and start it again. The empty nodes then join it by themselves";
}
