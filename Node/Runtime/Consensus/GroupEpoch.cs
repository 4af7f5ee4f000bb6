using Wetware.Core;

namespace Wetware.Host.Consensus;

/// <summary>
/// The epoch of a Raft group other than group 1 counts how often an operator has recovered it after a lost majority. It is stored in the
/// upper bits of the group's terms and indexes. So the logs before and after a recovery cannot be mixed up, and every index after it is
/// higher.
/// </summary>
internal static class GroupEpoch
{
    /// <summary>The highest epoch. It keeps terms and indexes below 2^53, which JSON can carry. A further recovery is refused.</summary>
    public const int Max = 255;

    private const int Shift = 44;

    public static int Of(Term term) => (int)(term.Value >> Shift);

    public static int Of(LogIndex index) => (int)(index.Value >> Shift);

    /// <summary>The first term and the first index of an epoch.</summary>
    public static ulong Start(int epoch) => ((ulong)epoch << Shift) + 1;

    /// <summary>
    /// Whether a replica must ignore a message from another epoch. A message from a later epoch is accepted only if the replica's log is
    /// empty.
    /// </summary>
    public static bool Separates(Term sent, Term own, LogIndex last) =>
        sent != Term.Zero && (Of(sent) < Of(own) || (last != LogIndex.Zero && Of(sent) != Of(last)));
}
