using Wetware.Protocol;

namespace Wetware.Host.Consensus.Transport;

/// <summary>The two bits of <see cref="MemberHints"/> that carry a departure.</summary>
internal static class DepartureHints
{
    private const int Shift = 2;

    public static MemberHints ToHints(this Departure departure) => (MemberHints)((int)departure << Shift);

    public static Departure ToDeparture(this MemberHints hints) =>
        (Departure)((int)(hints & (MemberHints.Stopping | MemberHints.Leaving)) >> Shift);
}
