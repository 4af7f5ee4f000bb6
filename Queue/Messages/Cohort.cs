using System.Numerics;

namespace Wetware.Queue.Messages;

/// <summary>
/// The size of a cohort: suspects that one consumer leases together, and without other messages. A cohort that is acked was innocent. One
/// that expires is leased again in halves, until the poison message is alone.
/// </summary>
/// <remarks>
/// Messages 1 to 8 are suspects, and 7 kills its consumers. The first cohort is half of them, 8 to 5, and gets 2
/// <see cref="DeliveryCount.Halvings"/>. It expires, which leaves 1, so the next cohorts are 8 and 7, and 6 and 5. The second is acked, as
/// are 4 to 1. The first expires, which leaves 0. So 7 is leased alone, and only from then on do its expiries count as attempts. Suspects
/// with halvings wait at the front of their list, or new messages would separate them, and each would be a cohort of its own.
/// </remarks>
internal static class Cohort
{
    /// <summary>The largest cohort that a ready suspect can join.</summary>
    /// <param name="tries">The suspect's count.</param>
    /// <param name="adjacent">The result of <see cref="CountAdjacent"/> for the cohort's first member.</param>
    public static int SizeMax(DeliveryCount tries, int adjacent) =>
        tries.Halvings == DeliveryCount.Unhalved ? Math.Max(1, adjacent / 2) : 1 << tries.Halvings;

    /// <summary>Counts the suspects with halvings from a slot of a ready list on, as far as that matters for a cohort of <c>most</c>.</summary>
    public static int CountAdjacent(MessageStore messages, int slot, int most)
    {
        var count = 0;
        for (; count < 2 * most && slot != 0 && messages.TriesOf(slot).Halvings > 0; count++)
        {
            slot = messages.Read(slot).Next;
        }

        return count;
    }

    /// <summary>How often a cohort must be halved until each member is alone.</summary>
    public static byte HalvingsOf(int size) => (byte)BitOperations.Log2(BitOperations.RoundUpToPowerOf2((uint)size));
}
