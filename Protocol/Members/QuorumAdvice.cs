namespace Wetware.Protocol.Members;

/// <summary>Advice for an operator about missing voters. Every text is valid for any number of voters.</summary>
internal static class QuorumAdvice
{
    /// <summary>Why a node whose log belongs to another cluster is not admitted.</summary>
    public const string OtherHistory =
        "it has the data of another cluster, which cannot be merged. Stop it, keep its data folder, and start it again with --join and a "
        + "new, empty one";

    /// <summary>Why a group has no leader.</summary>
    /// <param name="voters">The number of voters.</param>
    public static string NoLeader(int voters) =>
        voters < 2 ? "no leader yet" : $"no leader: {Majority(voters)} of {voters} voters must be up to elect one";

    /// <summary>Why a group has no leader, and what to do.</summary>
    /// <param name="voters">The number of voters.</param>
    public static string WithoutLeader(int voters) =>
        voters < 2
            ? NoLeader(voters)
            : $"{NoLeader(voters)}; start them again with the data folders that they had, and a node that others "
                + "have replaced meanwhile with --join and the address of a member (option Join). Only if "
                + $"{voters - Majority(voters) + 1} or more of them are gone for good: 'ww recover --help'";

    /// <summary>What to do with a data folder whose log is so damaged that its node cannot start.</summary>
    public static string LostLog =>
        "keep the folder. If the other voters have a leader, start this node with --join (option Join): it then fetches all data by itself. If they "
        + "cannot elect one, use 'ww recover' on the folder of one of them. If there are none, try it on this one, or use 'ww restore'";

    private static int Majority(int voters) => (voters / 2) + 1;
}
