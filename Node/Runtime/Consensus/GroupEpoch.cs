using Wetware.Core;

namespace Wetware.Host.Consensus;

/// <summary>
/// The number of recoveries of a placement group. It is in the upper bits of the group's terms and indexes. So the logs before and after a
/// recovery cannot be mixed up, and every index after it is later.
/// </summary>
internal static class GroupEpoch
{
    /// <summary>Terms and indexes stay below 2^53, which JSON can carry. A further recovery is refused.</summary>
    public const int Max = 255;

    private const int Shift = 44;

    public static int Of(Term term) => (int)(term.Value >> Shift);

    public static int Of(LogIndex index) => (int)(index.Value >> Shift);

    /// <summary>The first term and the first index of an epoch.</summary>
    public static ulong Start(int epoch) => ((ulong)epoch << Shift) + 1;

    /// <summary>Whether a replica must ignore a message. Only an empty one can enter a later epoch.</summary>
    public static bool Separates(Term sent, Term own, LogIndex last) =>
        sent != Term.Zero && (Of(sent) < Of(own) || (last != LogIndex.Zero && Of(sent) != Of(last)));
}
