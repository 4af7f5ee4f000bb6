namespace Wetware.Raft.Quorums;

/// <summary>
/// Computes majorities of voters. A joint configuration needs a majority of both the old and the new voters. An empty set of voters counts
/// as having a majority for everything, so the same calculation works when there are no old voters.
/// </summary>
internal static class QuorumMath
{
    /// <summary>
    /// Returns the highest value that a majority of the voters have reached: 7 for the values 5, 7 and 9. A voter that has not answered
    /// counts as 0. Reorders its argument.
    /// </summary>
    public static ulong Reached(Span<ulong> values)
    {
        if (values.Length == 0)
        {
            return ulong.MaxValue;
        }

        // Insertion sort, because groups are small and the order rarely changes much between calls.
        for (var i = 1; i < values.Length; i++)
        {
            var value = values[i];
            var j = i - 1;
            for (; j >= 0 && values[j] > value; j--)
            {
                values[j + 1] = values[j];
            }

            values[j + 1] = value;
        }

        return values[^((values.Length / 2) + 1)];
    }

    /// <summary>The result of a vote among <paramref name="voters"/> after the given numbers of answers.</summary>
    public static VoteResult Tally(int voters, int granted, int refused)
    {
        var quorum = (voters / 2) + 1;
        if (voters == 0 || granted >= quorum)
        {
            return VoteResult.Won;
        }

        return voters - refused >= quorum ? VoteResult.Pending : VoteResult.Lost;
    }

    /// <summary>The combined result of both halves of a joint configuration. Both must win.</summary>
    public static VoteResult Both(VoteResult incoming, VoteResult outgoing)
    {
        if (incoming == outgoing)
        {
            return incoming;
        }

        return incoming == VoteResult.Lost || outgoing == VoteResult.Lost ? VoteResult.Lost : VoteResult.Pending;
    }
}
