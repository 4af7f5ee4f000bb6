using Wetware.Protocol;

namespace Wetware.Host.Consensus.Transport;

/// <summary>
/// Converts between a <see cref="Departure"/>, which says how a member is stopping, and its two bits in <see cref="MemberHints"/>.
/// </summary>
internal static class DepartureHints
{
    private const int Shift = 2;

    public static MemberHints ToHints(this Departure departure) => (MemberHints)((int)departure << Shift);

    public static Departure ToDeparture(this MemberHints hints) =>
        (Departure)((int)(hints & (MemberHints.Stopping | MemberHints.Leaving)) >> Shift);
}
